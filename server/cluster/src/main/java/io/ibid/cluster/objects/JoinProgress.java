package io.ibid.cluster.objects;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Batch;
import io.ibid.core.store.change.PartCodec;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.MalformedException;
import io.ibid.peer.disk.DurableDirectory;
import io.ibid.peer.disk.DurableFile;
import io.ibid.peer.disk.FileOperations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A folder's progress in joining a cluster. It is stored in the file {@code ibid_joining}, so that the next start can
 * resume after a crash.
 */
sealed interface JoinProgress {
    String FILE = "ibid_joining";

    String clusterId();

    String topic();

    /** The topic exists, and may hold a part of the store. It has not been published to the cluster. */
    record Shipping(String clusterId, String topic) implements JoinProgress {}

    /**
     * The topic holds the whole store, and may have been published to the cluster.
     *
     * @param place the store's location marker at that time; a server that opens the folder renews it before its first
     *     write
     * @param adoption turns the store into a replica
     */
    record Shipped(String clusterId, String topic, String place, Batch adoption) implements JoinProgress {}

    static boolean isIn(Path folder) {
        return Files.exists(folder.resolve(FILE));
    }

    static @Nullable JoinProgress read(Path folder) {
        try {
            ByteReader in = new ByteReader(Files.readAllBytes(folder.resolve(FILE)));
            String clusterId = in.text();
            String topic = in.text();
            if (in.remaining() == 0) {
                return new Shipping(clusterId, topic);
            }
            Shipped shipped = new Shipped(clusterId, topic, in.text(), new Batch());
            PartCodec.read(in.blob()).forEach(shipped.adoption()::add);
            return shipped;
        } catch (NoSuchFileException e) {
            return null;
        } catch (IOException | MalformedException e) {
            throw failure("read", folder, e);
        }
    }

    default void save(Path folder) {
        ByteWriter out = new ByteWriter().text(clusterId()).text(topic());
        if (this instanceof Shipped shipped) {
            Batch consumed = new Batch();
            shipped.adoption().operations().forEach(consumed::add);
            out.text(shipped.place()).blob(PartCodec.write(consumed));
        }
        try {
            DurableFile.write(folder.resolve(FILE), out.toByteArray(), false);
        } catch (IOException e) {
            throw failure("write", folder, e);
        }
    }

    static void delete(Path folder) {
        try {
            FileOperations.delete(folder.resolve(FILE));
            DurableDirectory.sync(folder);
        } catch (IOException e) {
            throw failure("delete", folder, e);
        }
    }

    private static IbidException failure(String operation, Path folder, Exception cause) {
        return new IbidException(
                ErrorCode.STORE_BACKEND, "cannot " + operation + " " + folder.resolve(FILE) + ": " + cause, cause);
    }
}
