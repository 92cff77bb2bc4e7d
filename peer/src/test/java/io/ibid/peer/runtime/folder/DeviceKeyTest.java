package io.ibid.peer.runtime.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.encryption.DataCipher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeviceKeyTest {
    @TempDir
    private Path folder;

    /** One wrong bit in each byte of the file in turn; {@code open} or {@link DeviceKey#check} must tell. */
    private void flipEach(String name) throws IOException {
        DeviceKey whole = DeviceKey.open(folder, DataCipher.NONE);
        whole.check();
        Path file = folder.resolve(name);
        byte[] content = Files.readAllBytes(file);
        for (int i = 0; i < content.length; i++) {
            byte[] damaged = content.clone();
            damaged[i] ^= (byte) (1 << i % Byte.SIZE);
            Files.write(file, damaged);
            assertThatThrownBy(() -> DeviceKey.open(folder, DataCipher.NONE).check())
                    .as("byte " + i)
                    .isInstanceOfSatisfying(
                            IbidException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.STORE_CORRUPT))
                    .hasMessageContaining(file + " is damaged");
        }
    }

    @Test
    @Tag("slow")
    void a_flipped_bit_in_the_private_key_is_found_and_named() throws IOException {
        flipEach("device_key");
    }

    @Test
    void a_flipped_bit_in_the_public_key_is_found_and_named() throws IOException {
        flipEach("device_key.pub");
    }

    @Test
    void a_public_key_file_that_calls_its_last_zero_bits_unused_is_damaged() throws IOException {
        Path file = folder.resolve("device_key.pub");
        byte[] content;
        do {
            Files.deleteIfExists(folder.resolve("device_key"));
            DeviceKey.open(folder, DataCipher.NONE);
            content = Files.readAllBytes(file);
        } while ((content[content.length - 1] & 0b11) != 0);
        content[content.length - 1 - 2 * 32 - 1] = 2; // the number of unused bits, before the uncompressed point
        Files.write(file, content);
        assertThatThrownBy(() -> DeviceKey.open(folder, DataCipher.NONE).check())
                .hasMessageContaining(file + " is damaged");
    }

    @Test
    void a_flipped_bit_in_the_name_of_the_device_is_noticed_at_once() throws IOException {
        DeviceKey.open(folder, DataCipher.NONE);
        Path file = folder.resolve("device_key.pub");
        byte[] content = Files.readAllBytes(file);
        content[content.length - 1] ^= 1;
        Files.write(file, content);
        assertThatThrownBy(() -> DeviceKey.open(folder, DataCipher.NONE)).hasMessageContaining(file + " is damaged");
    }
}
