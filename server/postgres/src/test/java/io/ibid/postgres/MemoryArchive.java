package io.ibid.postgres;

import io.ibid.core.env.Blobs;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.StoreCheckpoint;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.record.Keys;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.StoreRecorder;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.server.database.ArchivedSpan;
import io.ibid.server.database.RestorePoint;
import io.ibid.server.feed.ConnectorUndo;
import io.ibid.server.undo.UndoRun;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/** Records a server's writes in memory, and runs undos from them on the calling thread. Spans are given as commits. */
public final class MemoryArchive implements StoreRecorder {
    /** The first one is the base. */
    private final List<List<Batch.Operation>> batches = Collections.synchronizedList(new ArrayList<>());

    @Override
    public Storage wrap(Storage store, Path database, Path spool, DataCipher cipher) {
        if (batches.isEmpty()) {
            Batch base = new Batch();
            try (Snapshot snapshot = store.snapshot()) {
                StoreCheckpoint.forEachRawEntry(snapshot, base::put);
            }
            batches.add(List.copyOf(base.operations()));
        }
        return new Storage() {
            @Override
            public Snapshot snapshot() {
                return store.snapshot();
            }

            @Override
            public void write(Batch batch) {
                batches.add(List.copyOf(batch.operations()));
                store.write(batch);
            }

            @Override
            public void sync() {
                store.sync();
            }

            @Override
            public long syncs() {
                return store.syncs();
            }

            @Override
            public void closeSnapshots() {
                store.closeSnapshots();
            }

            @Override
            public void close() {
                store.close();
            }
        };
    }

    /** @param body that of the route, with single quotes */
    public Value.Struct undo(
            OpenDatabase database, List<ConnectorUndo> connectors, String body, UndoRun.Patience patience) {
        return UndoRun.execute(
                database,
                (from, to) -> new Replay(commitOf(from, database), commitOf(to, database)),
                connectors,
                Json.parse(body.replace("'", "\"")),
                patience);
    }

    private static long commitOf(RestorePoint point, OpenDatabase database) {
        return point instanceof RestorePoint.Commit(long commit) ? commit : database.publishedCommit();
    }

    private final class Replay implements ArchivedSpan {
        private final MemoryStorage copy = new MemoryStorage();
        private final Iterator<List<Batch.Operation>> rest =
                List.copyOf(batches).iterator();
        private final long last;

        Replay(long before, long last) {
            this.last = last;
            while (commit() < before) {
                applyNextBatch(operation -> {});
            }
        }

        private void applyNextBatch(Consumer<Batch.Operation> visitor) {
            Batch batch = new Batch();
            rest.next().forEach(visitor.andThen(batch::add));
            copy.write(batch);
        }

        @Override
        public long commit() {
            try (Snapshot snapshot = copy.snapshot()) {
                return snapshot.get(Keys.meta(Keys.HEAD)) == null
                        ? -1
                        : Metadata.head(snapshot).commit();
            }
        }

        @Override
        public boolean applyNextCommit(Consumer<Batch.Operation> visitor) {
            long before = commit();
            while (before < last && commit() == before) {
                applyNextBatch(visitor);
            }
            return before < last;
        }

        @Override
        public Snapshot snapshot() {
            return copy.snapshot();
        }

        @Override
        public Blobs blobs() {
            throw new UnsupportedOperationException("this archive keeps no files of attachments");
        }

        @Override
        public Instant time() {
            return Instant.EPOCH;
        }

        @Override
        public void close() {
            copy.close();
        }
    }
}
