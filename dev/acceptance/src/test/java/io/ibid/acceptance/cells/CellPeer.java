package io.ibid.acceptance.cells;

import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.sync.status.SyncStatus;
import io.ibid.core.sync.status.SyncTotals;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import io.ibid.testkit.Wait;
import java.io.ByteArrayInputStream;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A server or a till of a {@link CellRig}. */
final class CellPeer implements AutoCloseable {
    private static final int PHOTO_BYTES = 300_000;

    final OpenDatabase database;
    private Server server;

    CellPeer(OpenDatabase database) {
        this.database = database;
    }

    void serve(ServerOptions options) {
        server = Server.start(database, options);
    }

    String url() {
        return "http://127.0.0.1:" + server.port();
    }

    void subscribe(String collection) {
        database.subscribe("SELECT * FROM " + collection, Value.Struct.EMPTY);
    }

    List<String> run(String statement) {
        try (Execution result = database.execute(statement, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
            return result.rest().stream().map(row -> Json.write(row.value())).toList();
        }
    }

    /** @param source a collection, and perhaps a condition */
    List<String> select(String source) {
        return run("SELECT * FROM " + source);
    }

    void awaitCount(String source, int count) {
        Wait.explained(() -> source + ": " + select(source + " LIMIT 5") + select("system:sync_diagnosis"))
                .everyMs(200)
                .untilValue(() -> run("SELECT COUNT(*) AS n FROM " + source), List.of("{\"n\":" + count + "}")::equals);
    }

    /** Waits until this peer's server has acknowledged all its commits. */
    void awaitDelivery() {
        long commit = database.publishedCommit();
        Wait.explained(() -> select("system:undelivered LIMIT 5") + " " + select("system:sync_peers"))
                .untilTrue(() -> database.sync().hasArrived(commit, null));
    }

    /** Inserts orders with consecutive numbers, in one commit. */
    void sell(String shop, int first, int count) {
        run(IntStream.range(first, first + count)
                .mapToObj(number -> "({'_id': {'shop': '%s', 'number': %d}, 'dish': 'soup'})".formatted(shop, number))
                .collect(Collectors.joining(", ", "INSERT INTO orders DOCUMENTS ", "")));
    }

    AttachmentId insertWithPhoto(String collection, String id) {
        byte[] photo = new byte[PHOTO_BYTES];
        new Random(id.hashCode()).nextBytes(photo);
        try (HeldBlob blob = database.attachments().add(new ByteArrayInputStream(photo))) {
            run(
                    "INSERT INTO COLLECTION %s (photo ATTACHMENT) DOCUMENTS ({'_id': %s, 'photo': {'id': '%s', 'len': %d, 'metadata': {}}})"
                            .formatted(collection, id, blob.id(), PHOTO_BYTES));
            return blob.id();
        }
    }

    boolean has(AttachmentId photo) {
        Optional<HeldBlob> found = database.attachments().find(photo);
        found.ifPresent(HeldBlob::close);
        return found.isPresent();
    }

    void await(AttachmentId photo) {
        Wait.explained(() -> select("system:sync_diagnosis")).untilTrue(() -> has(photo));
    }

    /** Returns the counters as they are now; the status itself follows them with a delay. */
    SyncTotals totals() {
        SyncStatus status = database.engine().database().sync().status();
        CompletableFuture.runAsync(status::refresh, database.engine().loop()).join();
        return status.totals();
    }

    @Override
    public void close() {
        if (server != null) {
            server.close();
            server = null;
        }
        database.close();
    }
}
