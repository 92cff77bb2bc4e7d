package io.ibid.bench.web;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Documents;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import io.ibid.bench.server.BenchServer;
import io.ibid.core.value.Value;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Installs the packed npm package in a new project, and lets Chromium sync from two servers of this process. */
public final class WebBenchmark implements Benchmark {
    @Override
    public String name() {
        return "web/chromium";
    }

    @Override
    public boolean runsByDefault() {
        return false;
    }

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        NpmProject project = NpmProject.install(settings.folder());
        try (BenchServer small = BenchServer.forBrowsers(settings.folder().resolve("small"));
                BenchServer large = BenchServer.forBrowsers(settings.folder().resolve("large"))) {
            List<Value> orders = new ArrayList<>();
            Documents.load(WebFigures.SMALL, batch -> batch.forEach(order -> orders.add(order.struct())));
            Value plan = Value.Struct.builder()
                    .put("rounds", Value.of(settings.rounds()))
                    .put("small", fill(small, WebFigures.SMALL))
                    .put("large", fill(large, WebFigures.LARGE))
                    .put("orders", new Value.Array(orders))
                    .build();
            return new WebFigures(project.run("main.mjs", plan)).measurements();
        }
    }

    /** Fills the server, and returns the settings with which a page syncs from it. */
    private static Value fill(BenchServer server, int documents) {
        Documents.load(
                documents,
                batch -> server.insertOrders(
                        batch.stream().map(Documents.Document::struct).toList()));
        return Value.Struct.builder()
                .put("url", Value.of("http://" + BenchServer.HOST + ":" + server.port()))
                .put("database", Value.of(BenchServer.DATABASE))
                .put("token", Value.of(BenchServer.SECRET))
                .put("documents", Value.of(documents))
                .build();
    }
}
