package io.ibid.cluster.objects;

import io.ibid.cluster.objects.store.SealedFiles;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.StoreCheckpoint;
import io.ibid.core.store.check.BatchedWrites;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The checkpoints of one database. A checkpoint has every entry of a store, so a replica that loads one has the same
 * hash as the others. Any number of servers may use the checkpoints concurrently.
 *
 * <p>The file is a version byte, then a zlib stream: each entry's key and value, each preceded by its 32-bit length,
 * and -1 at the end.
 */
final class ClusterCheckpoints {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterCheckpoints.class);

    /** How many checkpoints are kept: the newest one, and one to fall back to. */
    static final int KEPT = 2;

    private static final int VERSION = 1;
    private static final int END = -1;
    private static final int BUFFER_BYTES = 64 << 10;

    private final SharedStore store;
    private final String prefix;

    ClusterCheckpoints(SharedStore store, String topic) {
        this.store = store;
        this.prefix = store.prefix(topic) + "checkpoints/";
    }

    /** Returns the finished checkpoints, newest first. */
    List<CheckpointName> list() {
        return store.files().list(prefix).stream()
                .flatMap(file -> nameOf(file).stream())
                .sorted(Comparator.reverseOrder())
                .toList();
    }

    private Optional<CheckpointName> nameOf(String file) {
        return file.startsWith(prefix) ? CheckpointName.parse(file.substring(prefix.length())) : Optional.empty();
    }

    /**
     * Writes a checkpoint, and returns its size.
     *
     * @param snapshot holds only batches that the log has confirmed
     */
    long write(CheckpointName name, Snapshot snapshot) {
        SealedFiles files = store.files();
        try {
            SealedFiles.Output file = files.create(prefix + name);
            encode(snapshot, file);
            return file.finish();
        } catch (IOException e) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "cannot write the checkpoint " + name + ": " + e, e);
        } catch (IbidException e) {
            try {
                files.deleteIf(prefix + name + "/", file -> true);
            } catch (IbidException leftForPruning) {
                e.addSuppressed(leftForPruning);
            }
            throw e;
        }
    }

    private static void encode(Snapshot snapshot, OutputStream file) throws IOException {
        file.write(VERSION);
        Deflater deflater = new Deflater(Deflater.BEST_SPEED);
        try {
            DataOutputStream out = new DataOutputStream(
                    new BufferedOutputStream(new DeflaterOutputStream(file, deflater, BUFFER_BYTES), BUFFER_BYTES));
            StoreCheckpoint.forEachRawEntry(snapshot, (key, value) -> {
                out.writeInt(key.length);
                out.write(key);
                out.writeInt(value.length);
                out.write(value);
            });
            out.writeInt(END);
            out.close();
        } finally {
            deflater.end();
        }
    }

    /**
     * Loads a checkpoint into an empty storage, durably. After a failure the storage may hold a part of it.
     *
     * @throws IbidException {@code store/corrupt} if the checkpoint is damaged or was deleted, {@code store/format} if
     *     a newer version wrote it
     */
    void readInto(CheckpointName name, Storage storage) {
        BatchedWrites writes = new BatchedWrites(storage);
        read(name, (key, value) -> writes.batch().put(key, value));
        writes.flush();
    }

    private void read(CheckpointName name, BiConsumer<byte[], byte[]> visitor) {
        try (InputStream file = store.files().open(prefix + name)) {
            int version = file.read();
            if (version != VERSION) {
                throw new IbidException(
                        ErrorCode.STORE_FORMAT,
                        "the checkpoint " + prefix + name + " has the format " + version + ", and this version reads "
                                + VERSION + "; upgrade this server");
            }
            try (DataInputStream in =
                    new DataInputStream(new BufferedInputStream(new InflaterInputStream(file), BUFFER_BYTES))) {
                for (int length = in.readInt(); length != END; length = in.readInt()) {
                    visitor.accept(readBytes(in, length), readBytes(in, in.readInt()));
                }
                in.transferTo(OutputStream.nullOutputStream()); // checks zlib's checksum
            }
        } catch (IOException e) {
            throw new IbidException(
                    ErrorCode.STORE_CORRUPT, "the checkpoint " + prefix + name + " cannot be decoded: " + e, e);
        }
    }

    private static byte[] readBytes(DataInputStream in, int length) throws IOException {
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return bytes;
    }

    /**
     * Verifies the checkpoints by reading them, keeps the two newest that are intact, and deletes the damaged and the
     * older ones.
     *
     * @return the offset below which no kept checkpoint needs the log; empty unless two are intact
     */
    OptionalLong prune() {
        List<CheckpointName> kept = new ArrayList<>();
        for (CheckpointName name : list()) {
            if (kept.size() < KEPT && isIntact(name)) {
                kept.add(name);
            }
        }
        if (kept.isEmpty()) {
            return OptionalLong.empty();
        }
        // Newer checkpoints stay, because another server may still be writing one.
        deleteIf(name -> name.compareTo(kept.getFirst()) < 0 && !kept.contains(name));
        return kept.size() < KEPT
                ? OptionalLong.empty()
                : OptionalLong.of(kept.getLast().offset());
    }

    private boolean isIntact(CheckpointName name) {
        try {
            read(name, (key, value) -> {});
            return true;
        } catch (IbidException e) {
            if (e.code() != ErrorCode.STORE_CORRUPT) {
                throw e;
            }
            LOG.warn("A checkpoint is unusable, and will be deleted after the next one: {}", e.getMessage());
            return false;
        }
    }

    private void deleteIf(Predicate<CheckpointName> condition) {
        store.files().deleteIf(prefix, file -> nameOf(file).filter(condition).isPresent());
    }
}
