package io.ibid.suite;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Files that Maven has built, with a stamp that names their inputs. Maven compares dates, so by itself it overlooks a
 * restored file, a deleted resource, another option of the compiler, and a dependency that an earlier Maven has built.
 *
 * @param names a regular expression for the files and folders beside the stamp that it covers
 * @param inputs a hash of what they must be built from
 */
record ModuleOutput(Path stamp, String names, String inputs) {
    static ModuleOutput folder(Path target, String name, String inputs) {
        return new ModuleOutput(target.resolve(name + ".stamp"), name, inputs);
    }

    /** Returns all outputs of a module. Maven's profile {@code up-to-date} skips a module that has their stamp. */
    static ModuleOutput whole(Path target, String inputs) {
        return new ModuleOutput(
                target.resolve("built.stamp"),
                "(test-)?classes|wasm|robolectric|.*classpath|.*\\.(jar|aar|zip|gz)",
                inputs);
    }

    /** Returns whether a build of these inputs has succeeded, and nothing has touched the files since. */
    boolean isCurrent() throws IOException {
        return LocalSystem.read(stamp).equals(stampText());
    }

    void markCurrent() throws IOException {
        Files.createDirectories(requireNonNull(stamp.getParent()));
        Files.writeString(stamp, stampText());
    }

    void markStale() throws IOException {
        Files.deleteIfExists(stamp);
    }

    void delete() throws IOException {
        LocalSystem.delete(files());
    }

    private List<Path> files() throws IOException {
        return LocalSystem.list(requireNonNull(stamp.getParent()), names);
    }

    private String stampText() throws IOException {
        List<String> lines = new ArrayList<>(List.of(inputs));
        for (Path output : files()) {
            for (Path file : LocalSystem.walk(output)) {
                lines.add(file + " " + Files.getLastModifiedTime(file));
            }
        }
        return InputHash.of(lines.stream());
    }
}
