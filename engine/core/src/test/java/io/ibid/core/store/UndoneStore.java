package io.ibid.core.store;

import io.ibid.core.crdt.Mistake;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.query.data.Row;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.change.Reception;
import io.ibid.core.store.decision.UndoDecision;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.undo.ConnectorTrail;
import io.ibid.core.store.undo.MistakeTable;
import io.ibid.core.store.undo.SpanCommit;
import io.ibid.core.store.undo.SpanScan;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** A server's store that records its batches, as an archive does, and undoes spans of them. */
final class UndoneStore {
    /** Small enough that a batch of mistakes has one or two documents. */
    private static final int BATCH_BYTES = 300;

    private final List<List<Batch.Operation>> archive = new ArrayList<>();
    final TestStore server;

    /** The commits of the last undo's span. */
    final List<SpanCommit> commits = new ArrayList<>();

    UndoneStore() {
        MemoryStorage storage = new MemoryStorage();
        server = new TestStore(1, storage, recording(storage));
    }

    private Storage recording(MemoryStorage storage) {
        return new Storage() {
            @Override
            public Snapshot snapshot() {
                return storage.snapshot();
            }

            @Override
            public void write(Batch batch) {
                archive.add(List.copyOf(batch.operations()));
                storage.write(batch);
            }

            @Override
            public void sync() {
                storage.sync();
            }

            @Override
            public long syncs() {
                return storage.syncs();
            }

            @Override
            public void close() {}
        };
    }

    static Reception settling(Reception.Settlement settlement) {
        return new Reception() {
            @Override
            public Settlement settlement() {
                return settlement;
            }

            @Override
            public Interest interest(String collection) {
                return Interest.ALL;
            }

            @Override
            public boolean selects(String collection, Row row) {
                return true;
            }

            @Override
            public boolean selectsDeleted(DocumentKey key, Value.Struct last) {
                return true;
            }
        };
    }

    /** Receives a unit as a server does, and returns the newest commit. */
    long receive(TestUnit unit) {
        unit.reception = settling(Reception.Settlement.ALL_EDITS);
        return TestUnit.pull(server, unit);
    }

    List<UndoDecision.Outcome> undo(long first, long last) {
        return undo(first, last, origin -> true);
    }

    /** Undoes the commits from the first to the last, and returns the outcome for each document. */
    List<UndoDecision.Outcome> undo(long first, long last, Predicate<String> origins) {
        List<UndoDecision.Outcome> outcomes = new ArrayList<>();
        commits.clear();
        try (MemoryStorage scratch = new MemoryStorage();
                Replay copy = new Replay(first - 1, last);
                MistakeTable mistakes = new MistakeTable(scratch, 1, BATCH_BYTES);
                SpanScan scan = new SpanScan(copy, client(origins), mistakes, unconnected(mistakes))) {
            for (SpanCommit commit = scan.next(); commit != null; commit = scan.next()) {
                commits.add(commit);
            }
            if (mistakes.hasRestartedCounter()) {
                follow(last, mistakes);
            }
            for (String collection : mistakes.collections()) {
                for (SortedMap<DocumentKey, Mistake> batch = mistakes.batchAfter(collection, null);
                        !batch.isEmpty();
                        batch = mistakes.batchAfter(collection, batch.lastKey())) {
                    server.write(UndoDecision.decide(
                            server.store.head(), batch, token -> true, plan -> outcomes.add(plan.outcome())));
                }
            }
        }
        return outcomes;
    }

    private void follow(long last, MistakeTable mistakes) {
        try (Replay copy = new Replay(last, server.store.head().commitId());
                SpanScan scan = new SpanScan(copy, client(origin -> false), mistakes, unconnected(mistakes))) {
            while (scan.next() != null) {
                // The scan adds to the mistakes.
            }
        }
    }

    private static ConnectorTrail unconnected(MistakeTable mistakes) {
        return new ConnectorTrail(mistakes, Set.of(), List.of(), List.of());
    }

    private SpanScan.Client client(Predicate<String> origins) {
        return new SpanScan.Client() {
            @Override
            public boolean selectsCollection(String name) {
                return true;
            }

            @Override
            public boolean selectsOrigin(String origin) {
                return origins.test(origin);
            }

            @Override
            public VersionVector present(DocumentKey document) {
                return server.store.head().vv(document);
            }

            @Override
            public void onDocument() {}
        };
    }

    private final class Replay implements SpanScan.Copy, AutoCloseable {
        private final MemoryStorage copy = new MemoryStorage();
        private final Iterator<List<Batch.Operation>> batches =
                List.copyOf(archive).iterator();
        private final long last;

        Replay(long before, long last) {
            this.last = last;
            do {
                applyNextBatch(operation -> {});
            } while (commit() < before);
        }

        private long commit() {
            try (Snapshot snapshot = copy.snapshot()) {
                return Metadata.head(snapshot).commit();
            }
        }

        private void applyNextBatch(Consumer<Batch.Operation> visitor) {
            Batch batch = new Batch();
            batches.next().forEach(visitor.andThen(batch::add));
            copy.write(batch);
        }

        @Override
        public Snapshot snapshot() {
            return copy.snapshot();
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
        public void close() {
            copy.close();
        }
    }
}
