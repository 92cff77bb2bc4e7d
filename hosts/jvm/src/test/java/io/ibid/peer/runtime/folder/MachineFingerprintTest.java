package io.ibid.peer.runtime.folder;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class MachineFingerprintTest {
    @Test
    @EnabledOnOs(
            value = {OS.WINDOWS, OS.MAC},
            disabledReason = "A Linux container may have no machine id.")
    void the_machine_has_one() {
        assertThat(MachineFingerprint.get()).matches("[0-9a-f]{16}");
    }

    @Test
    void a_mac_is_known_by_the_uuid_of_its_hardware() {
        String serial = "  \"IOPlatformSerialNumber\" = \"C02\"\n";
        assertThat(MachineFingerprint.platformUuid(serial + "  \"IOPlatformUUID\" = \"0A-1B\"\n"))
                .isEqualTo("0A-1B");
        assertThat(MachineFingerprint.platformUuid(serial)).isEmpty();
    }
}
