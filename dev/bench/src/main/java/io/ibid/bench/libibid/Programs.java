package io.ibid.bench.libibid;

import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Folders;
import io.ibid.peer.transport.tls.SharedKey;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the programs in {@code dev/bench/native} at their first use. All output stays in the user's cache, so a later
 * run builds only what has changed. Confined to one thread.
 */
public final class Programs {
    /** The launcher sets this property to its own folder. */
    private static final String CHECKOUT = "ibid.checkout";

    /** Names an unpacked native archive to measure in place of the checkout's. */
    private static final String ARCHIVE = "IBID_NATIVE";

    private static final String RUNTIME_OPTIONS = "IBID_RUNTIME_OPTIONS";

    private static final int COMMAND_NOT_FOUND = 127;

    private @Nullable Path library;
    private @Nullable Path app;
    private @Nullable Path peers;
    private @Nullable String sharedKey;

    /**
     * Returns the command of an {@link App}. Ibid encrypts its store and its links, and logs its collector's pauses.
     *
     * @param folder the database, unless the product keeps its data in memory
     */
    ProcessBuilder app(Product product, Path folder) throws IOException, InterruptedException {
        if (product != Product.IBID) {
            return new ProcessBuilder(
                    "node",
                    "--max-old-space-size=4096",
                    peers().resolve(product + ".mjs").toString(),
                    folder.toAbsolutePath().toString());
        }
        if (sharedKey == null) {
            sharedKey = SharedKey.generatePem().replaceAll("-----[A-Z ]+-----|\\s", "");
        }
        ProcessBuilder builder = appWithoutKeys(folder);
        builder.command().add(sharedKey);
        builder.environment().merge(RUNTIME_OPTIONS, "-XX:+PrintGC", (given, ours) -> given + " " + ours);
        return builder;
    }

    ProcessBuilder appWithoutKeys(Path folder) throws IOException, InterruptedException {
        if (app == null) {
            Path built = cache("app").resolve("app");
            String compile = "cc -std=c23 -O2 -o \"$0\" app.c $(pkg-config --cflags --libs ibid)";
            run(withLibrary("sh", "-c", compile, built.toString())
                    .directory(sources().toFile()));
            app = built;
        }
        return withLibrary(app.toString(), folder.toAbsolutePath().toString());
    }

    /** Builds the program in each folder of {@code reads} whose toolchain is installed, and returns them by language. */
    SortedMap<String, Path> readers() throws IOException, InterruptedException {
        SortedMap<String, Path> readers = new TreeMap<>();
        for (Path folder : list(sources().resolve("reads"))) {
            String language = folder.getFileName().toString();
            Path output = cache("reads-" + language);
            ProcessBuilder build =
                    withLibrary("sh", "build.sh", output.toString()).directory(folder.toFile());
            Ended ended = Ended.of(build);
            if (ended.code() == COMMAND_NOT_FOUND) {
                System.err.println("  " + language + " is left out, because its toolchain is not installed");
            } else {
                ended.requireSuccess();
                readers.put(language, output.resolve("reads"));
            }
        }
        return readers;
    }

    /** Returns a command that finds the library, and keeps off the LAN and the radios. */
    ProcessBuilder withLibrary(String... command) throws IOException, InterruptedException {
        Path lib = library().resolve("lib");
        ProcessBuilder builder = new ProcessBuilder(command);
        Map<String, String> environment = builder.environment();
        prepend(environment, "PKG_CONFIG_PATH", lib.resolve("pkgconfig"));
        prepend(environment, "LD_LIBRARY_PATH", lib);
        environment.put("IBID_LAN_INTERFACES", "none");
        environment.put("IBID_BLUETOOTH_ADAPTER", "none");
        return builder;
    }

    /** Returns the command of a Python script that can import the checkout's SDK. */
    public ProcessBuilder python(Path script, String argument) throws IOException, InterruptedException {
        Path packages = cache("python");
        if (Files.notExists(packages.resolve("cbor2"))) {
            run(new ProcessBuilder("python3", "-m", "pip", "install", "--quiet", "--target", packages + "", "cbor2"));
        }
        ProcessBuilder builder = withLibrary("python3", script.toString(), argument);
        prepend(builder.environment(), "PYTHONPATH", packages);
        prepend(builder.environment(), "PYTHONPATH", checkout().resolve("sdks/python/src"));
        return builder;
    }

    private static void prepend(Map<String, String> environment, String variable, Path folder) {
        environment.merge(variable, folder.toString(), (given, ours) -> ours + File.pathSeparator + given);
    }

    private Path library() throws IOException, InterruptedException {
        if (library == null) {
            String given = System.getenv(ARCHIVE);
            library = given != null ? Path.of(given).toAbsolutePath() : packageLibrary();
        }
        return library;
    }

    private static Path packageLibrary() throws IOException, InterruptedException {
        String launcher = checkout().resolve("ibid").toString();
        String archive = run(new ProcessBuilder(launcher, "package", "--native", "--out", cache("archive") + ""))
                .getLast();
        Folders.delete(cache("library"));
        Path unpacked = cache("library");
        run(new ProcessBuilder("tar", "-xzf", archive, "--strip-components=1", "-C", unpacked.toString()));
        return unpacked;
    }

    private Path peers() throws IOException, InterruptedException {
        if (peers == null) {
            Path project = cache("peers");
            for (Path file : list(sources().resolve("peers"))) {
                Files.copy(file, project.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
            }
            List<String> install = new ArrayList<>(List.of("npm", "install", "--prefer-offline", "--omit=optional"));
            install.addAll(List.of("--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error"));
            run(new ProcessBuilder(install).directory(project.toFile()));
            peers = project;
        }
        return peers;
    }

    public static Path checkout() {
        String checkout = System.getProperty(CHECKOUT);
        if (checkout == null) {
            throw new BenchmarkFailure(
                    "this benchmark builds the native library; run ./ibid bench native in a checkout of Ibid");
        }
        return Path.of(checkout);
    }

    private static Path sources() {
        return checkout().resolve("dev/bench/native");
    }

    private static Path cache(String name) throws IOException {
        String home = System.getenv("XDG_CACHE_HOME");
        Path caches =
                home == null || home.isEmpty() ? Path.of(System.getProperty("user.home"), ".cache") : Path.of(home);
        return Files.createDirectories(
                caches.resolve("ibid/bench").resolve(name).toAbsolutePath());
    }

    private static List<Path> list(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.sorted().toList();
        }
    }

    private static List<String> run(ProcessBuilder command) throws IOException, InterruptedException {
        return Ended.of(command).requireSuccess();
    }

    /** A program that has run to its end, with its errors on this JVM's stderr. */
    record Ended(List<String> command, int code, List<String> output) {
        static Ended of(ProcessBuilder builder) throws IOException, InterruptedException {
            Process process =
                    builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
            try {
                List<String> output = process.inputReader().lines().toList();
                return new Ended(builder.command(), process.waitFor(), output);
            } finally {
                process.destroy();
            }
        }

        /** Returns the lines of the output. */
        List<String> requireSuccess() {
            if (code != 0) {
                throw new BenchmarkFailure(String.join(" ", command) + " has ended with the exit code " + code + "\n"
                        + String.join("\n", output));
            }
            return output;
        }
    }
}
