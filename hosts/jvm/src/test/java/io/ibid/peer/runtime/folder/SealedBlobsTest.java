package io.ibid.peer.runtime.folder;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.env.Blobs;
import io.ibid.peer.encryption.JcaProvider;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.runtime.encryption.FolderBlobs;
import io.ibid.runtime.encryption.SealedBlobs;
import io.ibid.testkit.Planted;
import io.ibid.testkit.WindowsRules;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(WindowsRules.class)
final class SealedBlobsTest {
    private static final int CHUNK = SealedBlobs.CHUNK_BYTES;

    private final DataCipher cipher = DataCipher.random(JcaProvider.INSTANCE);
    private final byte[] content = new byte[2 * CHUNK + 5];

    @TempDir
    Path folder;

    private FolderBlobs blobs;

    @BeforeEach
    void create() {
        new Random(1).nextBytes(content);
        blobs = FileBlobs.in(folder, cipher);
    }

    private Path add(String name, int length) {
        try (Blobs.Writing file = blobs.append()) {
            for (int at = 0; at < length; at += 1000) {
                file.write(content, at, Math.min(1000, length - at));
            }
            file.finish(name);
        }
        return folder.resolve(cipher.sealName(name));
    }

    private byte[] read(String name, int from) {
        try (Blobs.Reading file = blobs.open(name)) {
            byte[] bytes = new byte[3 * CHUNK];
            return Arrays.copyOf(bytes, file.read(from, bytes, 0, bytes.length));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, CHUNK - 1, CHUNK, CHUNK + 1, 2 * CHUNK})
    void a_file_is_read_from_any_position(int length) {
        add("photo", length);
        assertThat(blobs.length("photo")).isEqualTo(length);
        for (int from : List.of(0, length / 3, length)) {
            assertThat(read("photo", from)).isEqualTo(Arrays.copyOfRange(content, from, length));
        }
    }

    @Test
    void a_sealed_partial_download_can_be_resumed() {
        byte[] planted = "planted-content".getBytes(UTF_8);
        System.arraycopy(planted, 0, content, CHUNK, planted.length);
        try (Blobs.Partial partial = blobs.partial("planted-name")) {
            partial.write(2L * CHUNK, content, 2 * CHUNK, 5);
            partial.write(CHUNK, content, CHUNK, CHUNK);
        }
        assertThat(Planted.filesWith(folder, "planted")).isEmpty();
        add("other", 1);
        blobs.retain(name -> false, "planted-name"::equals);
        assertThat(blobs.names()).containsExactly("planted-name");
        try (Blobs.Partial partial = blobs.partial("planted-name")) {
            assertThat(partial.length()).isEqualTo(content.length);
            assertThatThrownBy(() -> partial.read(0, new byte[1], 0, 1)).hasMessageContaining("damaged");
            partial.write(0, content, 0, CHUNK);
            partial.finish();
        }
        assertThat(read("planted-name", 0)).isEqualTo(content);
    }

    @Test
    void a_file_or_a_chunk_from_elsewhere_is_detected() throws IOException {
        Path file = add("a", 2 * CHUNK);
        byte[] own = Files.readAllBytes(file);
        byte[] other = Files.readAllBytes(add("b", 2 * CHUNK));
        int slot = CHUNK + DataCipher.OVERHEAD_BYTES;
        int last = own.length - slot;
        byte[] foreignChunk =
                ByteBuffer.wrap(own.clone()).put(last, other, last, slot).array();
        byte[] repeatedChunk =
                ByteBuffer.wrap(own.clone()).put(last, own, last - slot, slot).array();
        for (byte[] altered : List.of(other, foreignChunk, repeatedChunk)) {
            Files.write(file, altered);
            assertThatThrownBy(() -> read("a", 0)).hasMessageContainingAll(file.toString(), "altered");
        }
    }
}
