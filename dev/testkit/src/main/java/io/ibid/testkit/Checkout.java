package io.ibid.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The checkout in which the tests run. */
public final class Checkout {
    public static final Path ROOT = findRoot();

    private Checkout() {}

    /** Returns the folder of each module that has a {@code src} folder, relative to {@link #ROOT}. */
    public static List<Path> modules() {
        Stream<Path> grouped =
                Stream.of("engine", "hosts", "sdks", "server", "dev").flatMap(Checkout::children);
        return Stream.concat(grouped, Stream.of(Path.of("cli"), Path.of("examples")))
                .filter(module -> Files.isDirectory(ROOT.resolve(module).resolve("src")))
                .toList();
    }

    private static Stream<Path> children(String group) {
        try (Stream<Path> children = Files.list(ROOT.resolve(group))) {
            return children.map(ROOT::relativize).sorted().toList().stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path findRoot() {
        for (Path folder = Path.of("").toAbsolutePath(); folder != null; folder = folder.getParent()) {
            if (Files.isDirectory(folder.resolve(".mvn"))) {
                return folder;
            }
        }
        throw new AssertionError("the tests must run inside a checkout of Ibid");
    }
}
