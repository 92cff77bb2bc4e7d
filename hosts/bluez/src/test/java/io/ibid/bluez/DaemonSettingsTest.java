package io.ibid.bluez;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DaemonSettingsTest {
    private static final String GOOD = "[General]\nPrivacy=device\n TemporaryTimeout = 0 \n";

    @TempDir
    private Path root;

    @Test
    void comments_and_other_sections_do_not_count() throws IOException {
        write("etc/bluetooth/main.conf", "[General]\n#Privacy = device\n[Policy]\nTemporaryTimeout = 0\n");
        assertThat(problems("bluetoothd", "BlueZ"))
                .hasLineCount(3)
                .contains("midi", "TemporaryTimeout cuts a link 30 s", "Privacy is off");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-P * -f /my.conf",
                "--noplugin=asha,ba*,c*,m*,tmap,vc? --configfile=/my.conf",
                "--plugin gap -nf /my.conf"
            })
    void the_command_line_names_the_plugins_and_the_file(String options) throws IOException {
        write("my.conf", GOOD);
        assertThat(problems("/usr/sbin/bluetoothd " + options, "BlueZ")).isEmpty();
    }

    @Test
    void only_the_remaining_plugins_are_named() throws IOException {
        write("etc/bluetooth/main.conf", GOOD);
        assertThat(problems("bluetoothd -p gap,midi,battery,bap -P bap", "BlueZ"))
                .hasLineCount(1)
                .contains("(battery, midi)");
    }

    @Test
    void of_a_daemon_outside_the_container_only_the_name_is_known() throws IOException {
        write("proc/sys/kernel/hostname", "anns-laptop.local\n");
        assertThat(problems("java", "Linux")).isEmpty();
        assertThat(problems("java", "Ann's Laptop #2")).startsWith("TRACKABLE The adapter hci0 has the host's name");
    }

    @Test
    void the_controller_mode_matters_only_without_sockets() throws IOException {
        write("etc/bluetooth/main.conf", GOOD);
        assertThat(problems("bluetoothd -P *", "BlueZ", true)).isEmpty();
        assertThat(problems("bluetoothd -P *", "BlueZ", false)).contains("ControllerMode is dual");
        write("etc/bluetooth/main.conf", GOOD + "ControllerMode = le");
        assertThat(problems("bluetoothd -P *", "BlueZ", false)).isEmpty();
    }

    @Test
    void reverse_service_discovery_must_stay_on() throws IOException {
        write("etc/bluetooth/main.conf", GOOD + "ReverseServiceDiscovery = false");
        assertThat(problems("bluetoothd -P *", "BlueZ")).contains("ReverseServiceDiscovery is off");
    }

    private String problems(String commandLine, String alias) throws IOException {
        return problems(commandLine, alias, true);
    }

    private String problems(String commandLine, String alias, boolean canChooseLe) throws IOException {
        write("proc/7/cmdline", commandLine.replace(' ', '\0'));
        return Probe.describe(
                new DaemonSettings(new Machine("Linux", root, ""), "7").problems("hci0", alias, canChooseLe));
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text);
    }
}
