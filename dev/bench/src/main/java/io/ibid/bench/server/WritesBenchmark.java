package io.ibid.bench.server;

import io.ibid.bench.Benchmark;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Better;
import io.ibid.bench.Documents;
import io.ibid.bench.Documents.Document;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import io.ibid.server.tls.TlsChoice;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;

/**
 * Single inserts over HTTP. The references append the same bodies to a {@link GroupCommit}: behind bare Helidon, as
 * a user could build it, and directly.
 */
public record WritesBenchmark(String name, Duration turn) implements Benchmark {
    private static final double GOAL = 0.6;
    private static final int TEMPLATES = 1_000;

    /** Part of the response to an insert. */
    public static final String ONE_ID = "\"mutatedDocumentIds\":[\"";

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        LongFunction<String> body = insertBodies();
        try (BenchServer server = new BenchServer(settings.folder(), new TlsChoice.LoopbackOnly());
                GroupCommit log = new GroupCommit(settings.folder().resolve("group-commit"));
                BareHelidon helidon = new BareHelidon("{" + ONE_ID + "0\"]}", log::append)) {
            Load ibid = Load.overHttp(turn, server.port(), body, ONE_ID);
            Load raw =
                    new Load(turn, () -> number -> log.append(body.apply(number).getBytes(StandardCharsets.UTF_8)));
            Load rawOverHttp = Load.overHttp(turn, helidon.port(), body, ONE_ID);
            long syncsBefore = server.database().syncs();
            Rounds rounds = Rounds.takeOnServers(settings, List.of(ibid, rawOverHttp, raw));
            requireDurable(
                    ibid.requests(), server.count("orders"), server.database().syncs() - syncsBefore);
            List<Measurement> lines = new ArrayList<>();
            lines.add(rounds.compare(name, "helidon+group-commit", 1, "requests/s", Better.HIGHER, GOAL));
            lines.add(rounds.compare(name, "group-commit", 2, "requests/s", Better.HIGHER, null));
            lines.addAll(ibid.latencyBeside(rawOverHttp, name, "helidon+group-commit", settings.rounds()));
            return lines;
        }
    }

    /** Returns request bodies, each with a random id that ends in the request's number. */
    public static LongFunction<String> insertBodies() {
        List<Document> templates = new Documents(1).next(TEMPLATES);
        return number -> {
            Document template = templates.get((int) (number % TEMPLATES));
            return "{\"statement\":\"INSERT INTO orders DOCUMENTS (:order)\",\"args\":{\"order\":"
                    + template.json().replace(template.id(), template.id() + number) + "}}";
        };
    }

    /** Checks that all inserts are durable. One fsync can serve at most one request of each client. */
    private static void requireDurable(long inserts, long stored, long fsyncs) {
        if (stored != inserts || fsyncs * Load.CLIENTS < inserts) {
            throw new BenchmarkFailure(
                    inserts + " acknowledged inserts left " + stored + " documents, with " + fsyncs + " fsyncs");
        }
    }
}
