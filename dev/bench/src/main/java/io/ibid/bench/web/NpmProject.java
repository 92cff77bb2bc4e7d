package io.ibid.bench.web;

import io.ibid.bench.BenchmarkFailure;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A copy of the scripts in {@code dev/bench/web}, with the packed npm package installed. */
public final class NpmProject {
    /** The launcher sets this property to its own folder. */
    private static final String CHECKOUT = "ibid.checkout";

    /** Names a packed npm package to measure in place of the checkout's. */
    private static final String ARCHIVE = "IBID_NPM";

    private final Path folder;

    private NpmProject(Path folder) {
        this.folder = folder;
    }

    /** @param options further options of {@code npm install} */
    public static NpmProject install(Path parent, String... options) throws IOException, InterruptedException {
        String checkout = System.getProperty(CHECKOUT);
        if (checkout == null) {
            throw new BenchmarkFailure(
                    "this benchmark builds the npm package; run it with ./ibid bench in a checkout of Ibid");
        }
        NpmProject project = new NpmProject(parent.resolve("project").toAbsolutePath());
        Path scripts = Path.of(checkout, "dev/bench/web");
        try (Stream<Path> files = Files.walk(scripts)) {
            for (Path file : files.toList()) {
                Files.copy(file, project.folder.resolve(scripts.relativize(file)));
            }
        }
        String given = System.getenv(ARCHIVE);
        String archive = given != null
                ? Path.of(given).toAbsolutePath().toString()
                : project.execute(List.of(checkout + "/ibid", "package", "--npm"))
                        .getLast();
        List<String> command = new ArrayList<>(
                List.of("npm", "install", "--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error", archive));
        command.addAll(List.of(options));
        project.execute(command);
        return project;
    }

    public Path file(String name) {
        return folder.resolve(name);
    }

    /** Runs a script that reads the plan from {@code plan.json}, and returns the lines that it prints. */
    public List<String> run(String script, Value plan) throws IOException, InterruptedException {
        Files.writeString(folder.resolve("plan.json"), Json.write(plan));
        return execute(List.of("node", script));
    }

    private List<String> execute(List<String> command) throws IOException, InterruptedException {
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
