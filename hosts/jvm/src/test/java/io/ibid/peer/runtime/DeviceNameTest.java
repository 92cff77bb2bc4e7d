package io.ibid.peer.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class DeviceNameTest {
    @Test
    @EnabledOnOs(OS.LINUX)
    void without_a_hostname_file_the_system_is_asked(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("hostname");
        assertThat(Files.readString(Path.of("/proc/sys/kernel/hostname"))).startsWith(JvmMachine.systemName(file));
        assertThat(JvmMachine.systemName(Files.writeString(file, "till-1\n"))).isEqualTo("till-1");
    }
}
