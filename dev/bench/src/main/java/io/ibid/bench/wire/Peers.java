package io.ibid.bench.wire;

import io.ibid.bench.BenchmarkFailure;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Small peers in this process that all subscribe to the collection {@code c}, on loopback sockets. Confined to one
 * thread.
 */
final class Peers implements AutoCloseable {
    private static final String DATABASE = "wire";
    private static final long LIMIT_NS = 120_000_000_000L;
    private static final int BATCH = 1_000;
    private static final List<String> ANY_PORT = List.of("127.0.0.1:0");

    private final List<OpenDatabase> opened = new ArrayList<>();

    /** Opens an in-memory peer that listens, and keeps connections to the given peers. */
    OpenDatabase open(OpenDatabase... remotes) {
        return wanting("SELECT * FROM c", remotes);
    }

    /** Like {@link #open}, with another subscription. */
    OpenDatabase wanting(String query, OpenDatabase... remotes) {
        OpenDatabase peer = start(DatabaseOptions.peer(null, DATABASE));
        peer.subscribe(query, Value.Struct.EMPTY, StatementOptions.FLEXIBLE);
        peer.sync().start(ANY_PORT, addresses(remotes));
        return peer;
    }

    /** Opens a server, which writes to disk and accepts every document. */
    OpenDatabase server(Path folder) {
        OpenDatabase server = start(DatabaseOptions.server(folder, DATABASE));
        server.sync().start(ANY_PORT, List.of());
        return server;
    }

    private OpenDatabase start(DatabaseOptions options) {
        OpenDatabase peer = OpenDatabase.open(options);
        opened.add(peer);
        return peer;
    }

    /** Makes the peer keep connections to the given peers only. */
    static void connect(OpenDatabase peer, OpenDatabase... remotes) {
        peer.sync().change(ANY_PORT, addresses(remotes), failure -> {
            throw failure;
        });
    }

    private static List<String> addresses(OpenDatabase... remotes) {
        return Arrays.stream(remotes)
                .map(remote -> remote.sync().listening().getFirst())
                .toList();
    }

    static void execute(OpenDatabase peer, String statement, Value.Struct arguments) {
        peer.execute(statement, arguments, ExecuteOptions.FLEXIBLE).close();
    }

    /** Returns the integer in the first column of the first row, or a negative number if there is none. */
    static long number(OpenDatabase peer, String query) {
        try (Execution execution = peer.execute(query, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
            var row = execution.next();
            return row != null && row.value().get("n") instanceof Value.Int(long number) ? number : -1;
        }
    }

    static long count(OpenDatabase peer) {
        return number(peer, "SELECT COUNT(*) AS n FROM c");
    }

    /** Returns the bytes that a peer has received on its links. */
    static long received(OpenDatabase peer) {
        return number(peer, "SELECT SUM(received) AS n FROM system:sync_peers");
    }

    static long received(List<OpenDatabase> peers) {
        return peers.stream().mapToLong(Peers::received).sum();
    }

    /** Returns the bytes that a peer has sent and received on its links. */
    static long carried(OpenDatabase peer) {
        return number(peer, "SELECT SUM(sent + received) AS n FROM system:sync_peers");
    }

    /** Inserts documents of a few small fields. */
    static void fill(OpenDatabase peer, int from, int count) {
        for (int at = from; at < from + count; at += BATCH) {
            List<Value> documents = new ArrayList<>();
            for (int i = at; i < Math.min(at + BATCH, from + count); i++) {
                documents.add(Value.Struct.builder()
                        .put("_id", Value.of("document-" + i))
                        .put("number", Value.of(i))
                        .put("name", Value.of("the name of " + i))
                        .build());
            }
            Value.Struct arguments = Value.Struct.builder()
                    .put("documents", new Value.Array(documents))
                    .build();
            execute(peer, "INSERT INTO c DOCUMENTS (:documents)", arguments);
        }
    }

    /** Waits for the condition, and returns the nanoseconds waited. */
    static long await(String what, BooleanSupplier condition) throws InterruptedException {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - start > LIMIT_NS) {
                throw new BenchmarkFailure("not within two minutes: " + what);
            }
            Thread.sleep(1);
        }
        return System.nanoTime() - start;
    }

    /** Waits until the peers' links have been silent for a while. */
    static void awaitQuiet(List<OpenDatabase> peers) throws InterruptedException {
        long before = -1;
        long now = total(peers);
        while (now != before) {
            Thread.sleep(1_500);
            before = now;
            now = total(peers);
        }
    }

    private static long total(List<OpenDatabase> peers) {
        return peers.stream().mapToLong(Peers::carried).sum();
    }

    @Override
    public void close() {
        opened.reversed().forEach(OpenDatabase::close);
    }
}
