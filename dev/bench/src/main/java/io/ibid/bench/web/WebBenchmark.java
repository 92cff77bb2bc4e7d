package io.ibid.bench.web;

import io.ibid.bench.Benchmark;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Documents;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import io.ibid.bench.server.BenchServer;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Installs the packed npm package in a new project, and lets Chromium sync from two servers of this process. */
public final class WebBenchmark implements Benchmark {
    /** The launcher sets this property to its own folder. */
    private static final String CHECKOUT = "ibid.checkout";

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
        Path project = settings.folder().resolve("project").toAbsolutePath();
        install(project);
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
            Files.writeString(project.resolve("plan.json"), Json.write(plan));
            return new WebFigures(execute(project, "node", "main.mjs")).measurements();
        }
    }

    private static void install(Path project) throws IOException, InterruptedException {
        String checkout = System.getProperty(CHECKOUT);
        if (checkout == null) {
            throw new BenchmarkFailure(
                    "this benchmark builds the npm package; run ./ibid bench web in a checkout of Ibid");
        }
        Path scripts = Path.of(checkout, "dev/bench/web");
        try (Stream<Path> files = Files.walk(scripts)) {
            for (Path file : files.toList()) {
                Files.copy(file, project.resolve(scripts.relativize(file)));
            }
        }
        String archive =
                execute(project, checkout + "/ibid", "package", "--npm").getLast();
        execute(project, "npm", "install", "--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error", archive);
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

    private static List<String> execute(Path folder, String... command) throws IOException, InterruptedException {
        Path output = folder.resolve("output.txt");
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectOutput(output.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            if (process.waitFor() != 0) {
                throw new BenchmarkFailure(
                        String.join(" ", command) + " ended with the exit code " + process.exitValue());
            }
        } finally {
            process.destroy();
        }
        return Files.readAllLines(output);
    }
}
