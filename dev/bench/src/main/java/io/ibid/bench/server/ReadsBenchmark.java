package io.ibid.bench.server;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Documents;
import io.ibid.bench.Documents.Document;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import io.ibid.server.tls.TlsChoice;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;

/**
 * Reads by id over HTTP. The reference is bare Helidon, which gets the same requests and repeats one of Ibid's
 * responses.
 */
record ReadsBenchmark(String name, int documents, Duration turn) implements Benchmark {
    private static final double GOAL = 0.5;
    private static final String ONE_ITEM = "\"items\":[{";

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        List<String> bodies = Documents.loadedIds(documents).stream()
                .map(id -> "{\"statement\":\"SELECT * FROM orders WHERE _id = :id\",\"args\":{\"id\":\"" + id + "\"}}")
                .toList();
        LongFunction<String> body = number -> bodies.get((int) (number % documents));
        try (BenchServer server = new BenchServer(settings.folder(), new TlsChoice.LoopbackOnly())) {
            Documents.load(
                    documents,
                    batch -> server.insertOrders(
                            batch.stream().map(Document::struct).toList()));
            try (BareHelidon helidon = new BareHelidon(responseTo(bodies.getFirst(), server), ignored -> {})) {
                Load ibid = Load.overHttp(turn, server.port(), body, ONE_ITEM);
                Load bare = Load.overHttp(turn, helidon.port(), body, ONE_ITEM);
                Rounds rounds = Rounds.takeOnServers(settings, List.of(ibid, bare));
                List<Measurement> lines = new ArrayList<>();
                lines.add(rounds.compare(name, "helidon", 1, "requests/s", Better.HIGHER, GOAL));
                lines.addAll(ibid.latencyBeside(bare, name, "helidon", settings.rounds()));
                return lines;
            }
        }
    }

    private static String responseTo(String body, BenchServer server) throws IOException {
        try (HttpConnection connection = new HttpConnection(server.port(), HttpConnection.Kind.SOCKET)) {
            return connection.post(BenchServer.EXECUTE_PATH, body);
        }
    }
}
