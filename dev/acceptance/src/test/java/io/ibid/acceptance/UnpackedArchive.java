package io.ibid.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Checkout;
import io.ibid.testkit.Reads;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.spi.ToolProvider;

/** The archive's launcher over the classes of this build, for tests that run before the archive is made. */
@Reads("dev/distribution/src/archive")
public final class UnpackedArchive {
    private static final Path SOURCES = Checkout.ROOT.resolve("dev/distribution/src/archive");

    private UnpackedArchive() {}

    /** Fills the empty folder, and returns its {@code bin}. */
    public static Path layOut(Path home) throws IOException {
        Path bin = Files.createDirectories(home.resolve("bin"));
        Path launcher = Files.copy(SOURCES.resolve("bin/ibid"), bin.resolve("ibid"));
        Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.copy(
                SOURCES.resolve("libexec/java.sh"),
                Files.createDirectory(home.resolve("libexec")).resolve("java.sh"));
        Path lib = Files.createDirectory(home.resolve("lib"));
        String[] entries = Launched.CLASS_PATH.split(File.pathSeparator, -1);
        for (int i = 0; i < entries.length; i++) {
            Path entry = Path.of(entries[i]);
            String name = Files.isDirectory(entry)
                    ? "ibid-" + moduleOf(entry) + "-" + i + ".jar"
                    : entry.getFileName().toString();
            // With the benchmarks on its class path, the command line would assume that it runs in a checkout.
            if (!name.matches("ibid-(bench|simulation|acceptance)-.*")) {
                add(entry, lib.resolve(name));
            }
        }
        return bin;
    }

    private static String moduleOf(Path classes) {
        return Checkout.modules().stream()
                .filter(module -> classes.startsWith(Checkout.ROOT.resolve(module)))
                .map(module -> module.getFileName().toString())
                .findFirst()
                .orElse("other");
    }

    private static void add(Path entry, Path jar) throws IOException {
        if (Files.isDirectory(entry)) {
            ToolProvider tool = ToolProvider.findFirst("jar").orElseThrow();
            assertThat(tool.run(System.out, System.err, "-c0f", jar.toString(), "-C", entry.toString(), "."))
                    .isZero();
        } else if (!Files.exists(jar)) {
            Files.createSymbolicLink(jar, entry);
        }
    }
}
