package io.ibid.bench.scaling;

import static io.ibid.bench.scaling.Growth.CONSTANT;
import static io.ibid.bench.scaling.Growth.LINEAR;

import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Folders;
import io.ibid.bench.server.BenchServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The commands whose work depends on the data. They run in this JVM, because its start would hide their own time. */
final class CommandFeatures implements AutoCloseable {
    /** The command line depends on this module, so only its name is known here. */
    private static final String MAIN = "io.ibid.cli.Main";

    /**
     * Each line ends with the measured command, and {@code ;} separates it from those that prepare it. {@code DEVICE}
     * and {@code SERVER} name a database that has the {@link Dataset}, and {@code OUT} is an empty folder.
     */
    record Line(String name, Growth growth, String commands) {}

    static final List<Line> LINES = List.of(
            new Line("dql", LINEAR, "dql DEVICE SELECT*FROM`orders`"),
            new Line("dql/server", LINEAR, "dql SERVER --format json SELECT*FROM`orders`"),
            new Line("export", LINEAR, "export OUT/all.ibid DEVICE"),
            new Line("export/csv", LINEAR, "export OUT/a.csv --collection orders SERVER"),
            new Line("import", LINEAR, "export OUT/all.ibid DEVICE; import OUT/all.ibid --data OUT/new"),
            new Line(
                    "import/csv",
                    LINEAR,
                    "export OUT/a.csv --collection orders DEVICE; import OUT/a.csv --types --collection a --data OUT/new"),
            new Line("schema", LINEAR, "schema propose SERVER"),
            new Line("types", LINEAR, "types SCHEMA --typescript"),
            new Line("lint", LINEAR, "lint --schema SCHEMA SOURCES"),
            new Line("subscriptions", LINEAR, "subscriptions list SERVER"),
            new Line("status", LINEAR, "status SERVER"),
            new Line("doctor", LINEAR, "doctor SERVER"),
            new Line("audit", CONSTANT, "audit SERVER --limit 20"),
            new Line("keys", CONSTANT, "keys list SERVER"),
            new Line("providers", CONSTANT, "providers list SERVER"),
            new Line("revocations", CONSTANT, "revocations list SERVER"),
            new Line("refused", CONSTANT, "refused list SERVER"),
            new Line("limits", CONSTANT, "limits show SERVER"),
            new Line("attachments", LINEAR, "attachments list SERVER"),
            new Line("feeds", CONSTANT, "feeds list SERVER"),
            new Line("authority", CONSTANT, "authority show SERVER"),
            new Line("connectors", CONSTANT, "connectors list SERVER"),
            new Line("databases", CONSTANT, "databases list SERVER"),
            new Line("hold", CONSTANT, "hold show SERVER"),
            new Line("backup", LINEAR, "backup OUT/a.backup SERVER"),
            new Line("restore", LINEAR, "backup OUT/a.backup SERVER; restore OUT/a.backup --data OUT/new"),
            new Line("check", LINEAR, "check DEVICE"),
            new Line(
                    "convert",
                    LINEAR,
                    "export OUT/all.ibid DEVICE; import OUT/all.ibid --data OUT/new; keygen --encryption OUT/key;"
                            + " convert --data OUT/new --new-encryption-key OUT/key"));

    private final Path folder;
    private final ServerClient server;

    CommandFeatures(Path folder, int size) throws IOException, InterruptedException {
        this.folder = folder;
        Dataset data = new Dataset(size);
        try (JavaClient device = new JavaClient(folder.resolve("device"))) {
            data.loadInto(device);
        }
        Files.writeString(folder.resolve("schema.dql"), data.schema());
        Files.writeString(
                Files.createDirectory(folder.resolve("src")).resolve("app.js"),
                "ditto.store.execute('SELECT a FROM c1');\n".repeat(size));
        server = new ServerClient(folder.resolve("server"));
        data.loadInto(server);
    }

    Usage measure(Line line) throws IOException, InterruptedException {
        Path out = Files.createDirectory(folder.resolve("out"));
        try {
            List<String> commands = List.of(line.commands().split("; "));
            commands.subList(0, commands.size() - 1).forEach(command -> run(command, out));
            return Usage.of(() -> run(commands.getLast(), out));
        } finally {
            Folders.delete(out);
        }
    }

    private void run(String command, Path out) {
        String[] arguments = Stream.of(command.split(" "))
                .flatMap(word -> switch (word) {
                    case "DEVICE" ->
                        Stream.of("--data", folder.resolve("device").toString());
                    case "SERVER" -> Stream.of("--url", server.url(), "--api-key", BenchServer.SECRET);
                    case "SCHEMA" -> Stream.of(folder.resolve("schema.dql").toString());
                    case "SOURCES" -> Stream.of(folder.resolve("src").toString());
                    default -> Stream.of(word.replace("OUT", out.toString()));
                })
                .toArray(String[]::new);
        StringWriter errors = new StringWriter();
        try {
            Object code = Class.forName(MAIN)
                    .getMethod("run", PrintWriter.class, PrintWriter.class, String[].class)
                    .invoke(null, new PrintWriter(Writer.nullWriter()), new PrintWriter(errors), arguments);
            boolean hasFindings = command.startsWith("doctor")
                    && code.equals(1)
                    && errors.toString().isEmpty();
            if (!code.equals(0) && !hasFindings) {
                throw new BenchmarkFailure("ibid " + command + " has ended with " + code + ": " + errors);
            }
        } catch (ReflectiveOperationException cause) {
            throw new BenchmarkFailure("cannot run ibid " + command + "; start the benchmark with ./ibid bench", cause);
        }
    }

    @Override
    public void close() {
        server.close();
    }
}
