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
            "../../hosts/wasm/target/wasm");

    private NpmPackage() {}

    /** Builds the package unless it is newer than its sources and the Wasm, and returns its unpacked folder. */
    public static synchronized Path build() throws IOException, InterruptedException {
        Path node = Programs.requireNode22();
        Path target = Files.createDirectories(SOURCES.resolve("target"));
        Path stamp = target.resolve("built");
        try (FileChannel file = FileChannel.open(target.resolve("build.lock"), CREATE, WRITE);
                FileLock lock = file.lock()) {
            if (!isCurrent(stamp)) {
                Files.deleteIfExists(stamp);
                command(node, Programs.require("npm"), "ci").output();
                command(node, node, "build.mjs").output();
                Files.createFile(stamp);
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

    private static boolean isCurrent(Path stamp) throws IOException {
        if (!Files.exists(stamp) || !Files.isDirectory(SOURCES.resolve("node_modules"))) {
            return false;
        }
        long builtMs = stamp.toFile().lastModified();
        for (String input : INPUTS) {
            try (Stream<Path> files = Files.walk(SOURCES.resolve(input))) {
                if (files.anyMatch(each -> each.toFile().lastModified() >= builtMs)) {
                    return false;
                }
            }
        }
        return true;
    }
}
