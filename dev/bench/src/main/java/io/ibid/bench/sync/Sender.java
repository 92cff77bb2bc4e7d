package io.ibid.bench.sync;

import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Documents;
import io.ibid.bench.Documents.Document;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The sending end, in this process: a server with documents, which listens for peers. Confined to one thread. */
final class Sender implements AutoCloseable {

    static final String DATABASE = "bench";

    private static final String INSERT = "INSERT INTO orders DOCUMENTS (:documents)";

    private final OpenDatabase database;
    private final List<String> ids = new ArrayList<>();
    private final long syncsBefore;
    private long jsonBytes;
    private long commits;
    private long lastCommit;

    Sender(Path folder, int documents) {
        database = OpenDatabase.open(DatabaseOptions.server(folder, DATABASE));
        syncsBefore = database.syncs();
        Documents.load(documents, this::insert);
        database.sync().start(List.of("127.0.0.1:0"), List.of());
    }

    private void insert(List<Document> documents) {
        for (Document document : documents) {
            ids.add(document.id());
            jsonBytes += document.json().length();
        }
        write(
                INSERT,
                Value.Struct.builder(1)
                        .put(
                                "documents",
                                new Value.Array(documents.stream()
                                        .<Value>map(Document::struct)
                                        .toList()))
                        .build(),
                documents.size());
    }

    /** Sets one field of one document; returns when that is durable. */
    void update(String id, String field, Value value) {
        write(
                "UPDATE orders SET " + field + " = :value WHERE _id = :id",
                Value.Struct.builder(2)
                        .put("id", Value.of(id))
                        .put("value", value)
                        .build(),
                1);
    }

    void write(String statement, Value.Struct arguments, int documents) {
        try (Execution execution = database.execute(statement, arguments, ExecuteOptions.FLEXIBLE)) {
            if (execution.mutatedIds().size() != documents) {
                throw new BenchmarkFailure(
                        "the sender wrote " + execution.mutatedIds().size() + " documents of " + documents);
            }
            lastCommit = execution.commitId();
        }
        commits++;
    }

    /** Waits until the receiver has acknowledged all writes. A silent link does not show that, if the receiver is slow. */
    void awaitAcknowledgement() throws InterruptedException {
        long startNs = System.nanoTime();
        while (!isAcknowledged()) {
            if (System.nanoTime() - startNs > TimeUnit.MINUTES.toNanos(1)) {
                throw new BenchmarkFailure("the receiver has not acknowledged a write within a minute");
            }
            Thread.sleep(10);
        }
    }

    private boolean isAcknowledged() {
        String query =
                "SELECT _id FROM system:data_sync_info WHERE documents.synced_up_to_local_commit_id >= " + lastCommit;
        try (Execution execution = database.execute(query, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
            return execution.next() != null;
        }
    }

    /** Returns the ids of all documents, in the order of their creation. */
    List<String> ids() {
        return ids;
    }

    /** Returns the size of all documents as JSON. */
    long jsonBytes() {
        return jsonBytes;
    }

    /** Returns the {@code host:port} for peers. */
    String address() {
        return database.sync().listening().getFirst();
    }

    /** @throws BenchmarkFailure when a commit was acknowledged without an fsync of its own */
    void checkDurability() {
        long syncs = database.syncs() - syncsBefore;
        if (syncs < commits) {
            throw new BenchmarkFailure("the sender acknowledged " + commits + " commits with " + syncs + " fsyncs");
        }
    }

    @Override
    public void close() {
        database.close();
    }
}
