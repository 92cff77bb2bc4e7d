package io.ibid.testkit;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Builds the npm package for the tests of several modules, which may run side by side. */
@Reads({"hosts/wasm/target/wasm", "LICENSE", "dev/distribution/src/archive/licenses"})
public final class NpmPackage {
    public static final Path SOURCES = Checkout.ROOT.resolve("sdks/js");

    private static final List<String> INPUTS = List.of(
            "src",
            "build.mjs",
            "package.json",
            "package-lock.json",
            "tsconfig.json",
            "README.md",
            "../../LICENSE",
            "../../dev/distribution/src/archive/licenses",
            "../../hosts/wasm/target/wasm");

    private NpmPackage() {}

    /** Builds the package unless its sources and the Wasm are unchanged, and returns its unpacked folder. */
    public static synchronized Path build() throws IOException, InterruptedException {
        Path node = Programs.requireNode();
        Path target = Files.createDirectories(SOURCES.resolve("target"));
        Path stamp = target.resolve("built");
        try (FileChannel file = FileChannel.open(target.resolve("build.lock"), CREATE, WRITE);
                FileLock lock = file.lock()) {
            String inputs = listInputs();
            if (!isCurrent(stamp, inputs)) {
                Files.deleteIfExists(stamp);
                command(node, Programs.require("npm"), "ci").output();
                command(node, node, "build.mjs").output();
                Files.writeString(stamp, inputs);
            }
        }
        return target.resolve("npm");
    }

    /** Returns a command in the package's sources, with this Node first on the PATH. */
    public static Command command(Path node, Object... words) {
        return Command.of(words)
                .in(SOURCES)
                .with("PATH", node.getParent() + File.pathSeparator + System.getenv("PATH"));
    }

    /** Lists the inputs with their dates. A restored file has another date, but not always a later one. */
    private static String listInputs() throws IOException {
        StringBuilder list = new StringBuilder();
        for (String input : INPUTS) {
            try (Stream<Path> files = Files.walk(SOURCES.resolve(input))) {
                files.sorted()
                        .forEach(file -> list.append(file + " " + file.toFile().lastModified() + "\n"));
            }
        }
        return list.toString();
    }

    private static boolean isCurrent(Path stamp, String inputs) throws IOException {
        return Files.exists(stamp)
                && Files.isDirectory(SOURCES.resolve("node_modules"))
                && Files.readString(stamp).equals(inputs);
    }
}
