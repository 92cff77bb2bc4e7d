package io.ibid.peer.runtime.sync;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class SyncClassesTest {
    @Test
    void preloading_reaches_both_directions_of_a_session_and_the_commit_of_a_unit() {
        assertThat(SyncClasses.load())
                .extracting(Class::getSimpleName)
                .contains("SendStream", "EntryWriter", "EntryReader", "StagedBlock", "UnitApplier", "TableWriter")
                .doesNotContain("Database");
    }
}
