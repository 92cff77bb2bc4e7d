package io.ibid.testbed;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

/** Makes one folder equal to another, and copies only the files whose size or time differs. */
final class FolderMirror {
    private FolderMirror() {}

    /** Nobody may write to either folder meanwhile. The copies keep their owners and permissions. */
    static void mirror(Path source, Path target) {
        try {
            for (Path name : names(target).reversed()) {
                if (!Files.exists(source.resolve(name))) {
                    Files.delete(target.resolve(name));
                }
            }
            for (Path name : names(source)) {
                Path original = source.resolve(name);
                Path copy = target.resolve(name);
                if (!Files.exists(copy) || (!Files.isDirectory(original) && differ(original, copy))) {
                    Files.copy(original, copy, StandardCopyOption.COPY_ATTRIBUTES, StandardCopyOption.REPLACE_EXISTING);
                }
            }
        } catch (IOException e) {
            throw new ClusterFailure("cannot copy " + source + " to " + target, e);
        }
    }

    /** Returns the relative paths in a folder, each folder before its files. */
    private static List<Path> names(Path folder) throws IOException {
        if (!Files.exists(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(folder)) {
            return files.map(folder::relativize).toList();
        }
    }

    private static boolean differ(Path one, Path other) throws IOException {
        return Files.size(one) != Files.size(other)
                || Files.getLastModifiedTime(one).toMillis()
                        != Files.getLastModifiedTime(other).toMillis();
    }
}
