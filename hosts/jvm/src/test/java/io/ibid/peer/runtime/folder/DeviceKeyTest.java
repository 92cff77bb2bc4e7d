package io.ibid.peer.runtime.folder;

import static io.ibid.peer.runtime.folder.DeviceKey.IfLost.REFUSE;
import static io.ibid.peer.runtime.folder.DeviceKey.IfLost.RENEW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.env.PeerKey;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.runtime.encryption.DataCipher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeviceKeyTest {
    @TempDir
    private Path folder;

    private String open(DeviceKey.IfLost ifLost) {
        DeviceKey key = DeviceKey.open(folder, DataCipher.NONE, ifLost);
        byte[] message = {1, 2, 3};
        assertThat(key.isSigned(PeerKey.parse(key.peerKey()), message, key.sign(message)))
                .isTrue();
        return key.peerKey();
    }

    private void flip(String name, int index) throws IOException {
        byte[] content = Files.readAllBytes(folder.resolve(name));
        content[index] ^= (byte) (1 << index % Byte.SIZE);
        Files.write(folder.resolve(name), content);
    }

    @ParameterizedTest
    @Tag("long")
    @ValueSource(strings = {"device_key", "device_key.pub", "device_key.copy"})
    void a_flipped_bit_in_any_byte_of_one_file_is_repaired(String name) throws IOException {
        String key = open(REFUSE);
        byte[] intact = Files.readAllBytes(folder.resolve(name));
        for (int i = 0; i < intact.length; i++) {
            flip(name, i);
            assertThat(open(REFUSE)).as("byte " + i).isEqualTo(key);
            assertThat(folder.resolve(name)).as("byte " + i).hasBinaryContent(intact);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"device_key", "device_key.pub", "device_key.copy"})
    void a_device_restores_a_file_that_is_missing_or_of_an_earlier_key(String name) throws IOException {
        open(RENEW);
        byte[] earlier = Files.readAllBytes(folder.resolve(name));
        FileTree.delete(folder);
        String key = open(RENEW);
        Files.delete(folder.resolve(name));
        assertThat(open(RENEW)).isEqualTo(key);
        Files.write(folder.resolve(name), earlier);
        assertThat(open(RENEW)).isEqualTo(key);
    }

    @Test
    void without_the_copy_the_public_key_is_derived_again() throws IOException {
        String key = open(REFUSE);
        Files.delete(folder.resolve("device_key.copy"));
        flip("device_key.pub", 90);
        assertThat(open(REFUSE)).isEqualTo(key);
        assertThat(folder.resolve("device_key.copy")).exists();
    }

    @Test
    void a_server_replaces_a_lost_key_only_when_it_is_asked_to() throws IOException {
        String key = open(REFUSE);
        Files.delete(folder.resolve("device_key.copy"));
        flip("device_key", 50);
        assertThatThrownBy(() -> open(REFUSE))
                .isInstanceOfSatisfying(
                        IbidException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.STORE_CORRUPT))
                .hasMessageContainingAll(folder.resolve("device_key") + " is damaged", "delete that file");
        Files.delete(folder.resolve("device_key"));
        assertThat(open(REFUSE)).isNotEqualTo(key);
    }

    @Test
    void a_device_replaces_a_lost_key() throws IOException {
        String key = open(RENEW);
        Files.delete(folder.resolve("device_key.copy"));
        flip("device_key", 50);
        assertThat(open(RENEW)).isNotEqualTo(key).isEqualTo(open(RENEW));
    }
}
