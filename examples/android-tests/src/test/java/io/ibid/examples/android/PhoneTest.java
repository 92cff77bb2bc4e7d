package io.ibid.examples.android;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The example below its screen, at the oldest and the newest API level. Its own {@code ScreenTest} covers the screen. */
@Tag("long")
class PhoneTest {
    @TempDir
    private Path folder;

    @Test
    void the_oldest_android_syncs_with_a_jvm_peer_once_it_has_the_permission() throws Exception {
        new Scenarios(folder, 26, Phone.classPath()).syncWithTerminal();
    }

    @Test
    void the_newest_android_syncs_with_a_jvm_peer_once_it_has_the_permission() throws Exception {
        new Scenarios(folder, 37, Phone.classPath()).syncWithTerminal();
    }

    @ParameterizedTest
    @ValueSource(ints = {26, 37})
    void tasks_reach_the_server_through_a_lost_network_and_a_kill(int api) throws Exception {
        new Scenarios(folder, api, Phone.classPath()).syncWithServer();
    }
}
