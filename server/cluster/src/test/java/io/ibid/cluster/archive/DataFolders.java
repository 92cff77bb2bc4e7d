package io.ibid.cluster.archive;

import io.ibid.peer.runtime.folder.FileTree;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Copies a server's data folder as it was at one instant, also while the server runs. */
final class DataFolders {
    enum Copy {
        /** The stores notice that they were copied, and take new ids. */
        FILES,
        /** As the snapshot of a volume, in which the stores keep their ids. */
        VOLUME
    }

    private DataFolders() {}

    static void copy(Path from, Path to, Copy kind) {
        Wait.until("a pause in the writes to " + from, () -> tryCopy(from, to, kind));
    }

    private static boolean tryCopy(Path from, Path to, Copy kind) throws IOException {
        FileTree.delete(to);
        try {
            Map<Path, String> before = versions(from);
            for (Path file : before.keySet()) {
                Path target = to.resolve(from.relativize(file));
                if (kind == Copy.VOLUME && file.getFileName().toString().startsWith("place-")) {
                    Files.createLink(target, file);
                } else {
                    Files.copy(file, target);
                }
            }
            return versions(from).equals(before);
        } catch (NoSuchFileException deletedMeanwhile) {
            return false;
        }
    }

    private static Map<Path, String> versions(Path folder) throws IOException {
        Map<Path, String> versions = new TreeMap<>();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.toList()) {
                BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
                versions.put(file, found.size() + " " + found.lastModifiedTime() + " " + found.fileKey());
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        return versions;
    }
}
