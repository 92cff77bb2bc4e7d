package io.ibid.cluster.archive;

import io.ibid.core.env.Blobs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.image.Metadata;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.FileTree;
import io.ibid.runtime.encryption.EncryptionKey;
import io.ibid.server.backup.Restore;
import io.ibid.server.database.ArchivedSpan;
import io.ibid.server.database.RestorePoint;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A database that is restored into a temporary folder, and that the later segments then advance. */
final class SpanCopy implements ArchivedSpan {
    /** A larger write is applied in several batches. */
    private static final long BATCH_BYTES = 4 << 20;

    private final Path folder;
    private final DatabaseDirectory directory;
    private final WriteCursor writes;

    private Batch batch = new Batch();

    private SpanCopy(Path folder, DatabaseDirectory directory, ReplayPath span, Stamp start) {
        this.folder = folder;
        this.directory = directory;
        this.writes = new WriteCursor(span, start, directory.blobs());
    }

    /**
     * @param branch the path to the newest state of the database
     * @param folder does not exist yet, and is deleted with the copy
     */
    static SpanCopy open(
            ReplayPath branch, RestorePoint from, RestorePoint to, Path folder, @Nullable EncryptionKey key) {
        ReplayPath before = pathTo(branch, from, "beginning");
        ReplayPath after = pathTo(branch, to, "end");
        ReplayPath span = after.from(after.chainStart(after.stretches().size() - 1));
        Stamp start = before.last().end();
        if (start.write() > after.last().end().write()) {
            throw new IbidException(ErrorCode.VALIDATION, "the span ends before it begins");
        }
        if (start.write() < span.generation(0).start().write()) {
            throw new IbidException(
                    ErrorCode.IO_NOT_FOUND,
                    "the archive has a gap within the span, before "
                            + Micros.toInstant(span.generation(0).start().timeUs()));
        }
        String id = branch.files().id();
        Path copy = folder.resolve(id);
        try {
            new DatabaseBuild(
                            ArchiveClock.newRunId(),
                            folder.resolve(".base"),
                            key,
                            Restore.OnDamage.REFUSE,
                            Restore.Amendment.NONE,
                            RestoreListener.NONE,
                            new ArrayList<>())
                    .into(copy, before, SegmentReplay.OnDamage.FAIL);
            return new SpanCopy(
                    folder, new DatabaseDirectory(DatabaseOptions.peer(copy, id).encryptedWith(key)), span, start);
        } catch (IOException e) {
            FileTree.discard(folder);
            throw new IbidException(ErrorCode.STORE_BACKEND, "cannot restore a copy into " + folder + ": " + e, e);
        } catch (RuntimeException e) {
            FileTree.discard(folder);
            throw e;
        }
    }

    private static ReplayPath pathTo(ReplayPath branch, RestorePoint point, String bound) {
        ReplayPath.Location location = branch.locate(point);
        if (location.restorable() == null || location.shortfall() != null) {
            throw new IbidException(
                    ErrorCode.IO_NOT_FOUND,
                    "cannot find the " + bound + " of the span in the database "
                            + branch.files().id() + ": " + location.shortfall() + ". Give a span within the archive");
        }
        return location.restorable();
    }

    @Override
    public Snapshot snapshot() {
        return directory.durable().snapshot();
    }

    @Override
    public Blobs blobs() {
        return directory.blobs();
    }

    @Override
    public long commit() {
        try (Snapshot store = snapshot()) {
            return Metadata.head(store).commit();
        }
    }

    @Override
    public Instant time() {
        return Micros.toInstant(writes.stamp().timeUs());
    }

    @Override
    public boolean applyNextCommit(Consumer<Batch.Operation> visitor) {
        long before = commit();
        while (writes.hasNext()) {
            writes.next(operation -> {
                visitor.accept(operation);
                batch.add(operation);
                if (batch.bytes() >= BATCH_BYTES) {
                    writeBatch();
                }
            });
            writeBatch();
            try (Snapshot store = snapshot()) {
                if (Metadata.head(store).commit() > before && Metadata.applying(store) == null) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Writes without an fsync, because no crash needs the copy. */
    private void writeBatch() {
        directory.durable().write(batch);
        batch = new Batch();
    }

    @Override
    public void close() {
        try (directory) {
            writes.close();
        } finally {
            FileTree.discard(folder);
        }
    }
}
