package io.ibid.core.attachment.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.attachment.store.ChunkLayout;
import io.ibid.core.attachment.store.TreeHash;
import io.ibid.core.env.Blobs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.record.AttachmentId;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A download of five chunks, the last one short, resumes from a checkpoint that lists all of them. */
class PartialDownloadTest {
    private static final int CHUNK = ChunkLayout.CHUNK_BYTES;
    private static final int LENGTH = 4 * CHUNK + 100;
    private static final AttachmentId ID = AttachmentId.parse("RUEWofWhqPb9rdPj9MSKP8iiYZRyVSWZx3lQnzIqYv368Q");

    private final MemoryStorage storage = new MemoryStorage();
    private final MemoryFile file = new MemoryFile();

    @BeforeEach
    void saveCheckpoint() {
        file.bytes = new byte[LENGTH];
        new Random(1).nextBytes(file.bytes);
        PartialDownload download = open();
        byte[] hashes = new byte[5 * TreeHash.BYTES];
        for (int chunk = 0; chunk < 5; chunk++) {
            byte[] leaf = new TreeHash().leaf(file.bytes, chunk * CHUNK, download.layout.chunkBytes(chunk));
            System.arraycopy(leaf, 0, hashes, chunk * TreeHash.BYTES, TreeHash.BYTES);
        }
        download.leaves.put(0, hashes);
        for (int chunk = 0; chunk < 5; chunk++) {
            download.arrived(chunk);
        }
        Batch batch = new Batch();
        for (var row : download.checkpoint()) {
            byte[] withCommit = new byte[1 + row.value().length];
            System.arraycopy(row.value(), 0, withCommit, 1, row.value().length);
            batch.put(row.key(), withCommit);
        }
        storage.write(batch);
    }

    private PartialDownload open() {
        Blobs blobs = (Blobs) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Blobs.class}, (proxy, method, arguments) -> file);
        return PartialDownload.open(new BlobTable(storage), blobs, ID, LENGTH, new byte[TreeHash.BYTES]);
    }

    @Test
    void an_intact_file_keeps_all_chunks() {
        assertThat(open().isComplete()).isTrue();
    }

    @Test
    void a_shortened_file_keeps_its_whole_chunks() {
        file.bytes = Arrays.copyOf(file.bytes, 2 * CHUNK + 1);
        assertThat(open().present.stream()).containsExactly(0, 1);
    }

    /** The file was lost, and the next fetch wrote the last chunk and died before its first checkpoint. */
    @Test
    void holes_before_a_late_chunk_are_fetched_again() {
        Arrays.fill(file.bytes, 0, 4 * CHUNK, (byte) 0);
        assertThat(open().present.stream()).containsExactly(4);
    }

    @Test
    void a_chunk_with_a_flipped_bit_is_fetched_again() {
        file.bytes[CHUNK + 7] ^= 1;
        assertThat(open().present.stream()).containsExactly(0, 2, 3, 4);
    }

    @Test
    void a_chunk_that_does_not_decrypt_is_fetched_again() {
        file.brokenSealAt = CHUNK;
        assertThat(open().present.stream()).containsExactly(0, 2, 3, 4);
    }

    private static final class MemoryFile implements Blobs.Partial {
        byte[] bytes;
        long brokenSealAt = -1;

        @Override
        public long length() {
            return bytes.length;
        }

        @Override
        public int read(long position, byte[] into, int at, int length) {
            if (position == brokenSealAt) {
                throw new IbidException(ErrorCode.STORE_CORRUPT, "altered");
            }
            System.arraycopy(bytes, (int) position, into, at, length);
            return length;
        }

        @Override
        public void write(long position, byte[] from, int offset, int length) {
            throw new AssertionError("resuming writes nothing");
        }

        @Override
        public void sync() {
            throw new AssertionError("resuming writes nothing");
        }

        @Override
        public void finish() {
            throw new AssertionError("resuming finishes nothing");
        }

        @Override
        public void close() {
            // Nothing is held.
        }
    }
}
