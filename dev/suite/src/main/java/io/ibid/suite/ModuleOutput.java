package io.ibid.suite;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The compiled classes of a module, with stamps that name their inputs. Maven compares dates, so by itself it overlooks
 * a restored file, a deleted resource, another option of the compiler, and a dependency that an earlier Maven has built.
 */
record ModuleOutput(Path target) {
    /** Maven's profile {@code up-to-date} skips a module that has this file. */
    private static final String BUILT = "built.stamp";

    /**
     * Deletes the classes in a folder, unless Maven may keep them. It may if it has compiled them from these inputs, and
     * has then checked these sources.
     *
     * @param checked a pattern for the sources that Error Prone must read, which is empty if there are none
     */
    void prepare(String folder, String inputs, String checked) throws IOException {
        Path stamp = target.resolve(folder + ".stamp");
        String before = LocalSystem.read(stamp);
        String now = inputs + " " + checked;
        if (checked.isEmpty() ? !before.startsWith(now) : !before.equals(now)) {
            LocalSystem.delete(List.of(target.resolve(BUILT), target.resolve(folder)));
        }
        Files.createDirectories(target);
        Files.writeString(stamp, now);
    }

    /** Returns whether a build of these inputs has succeeded, and nothing has touched its outputs since. */
    boolean isBuiltFrom(String inputs) throws IOException {
        return LocalSystem.read(target.resolve(BUILT)).equals(inputs + listing());
    }

    void markStale() throws IOException {
        Files.deleteIfExists(target.resolve(BUILT));
    }

    void markBuiltFrom(String inputs) throws IOException {
        Files.writeString(target.resolve(BUILT), inputs + listing());
    }

    /** Makes the next build compile the module again. */
    void invalidate() throws IOException {
        LocalSystem.delete(LocalSystem.list(target, ".*\\.stamp"));
        Files.writeString(Files.createDirectories(target).resolve("classes.stamp"), "");
    }

    /** Accepts the main classes that the launcher has compiled, if no run of the tests has stamped them yet. */
    void adopt(String inputs) throws IOException {
        if (Files.exists(target) && !Files.exists(target.resolve("classes.stamp"))) {
            Files.writeString(target.resolve("classes.stamp"), inputs + " ");
        }
    }

    private String listing() throws IOException {
        List<String> lines = new ArrayList<>();
        for (Path output : LocalSystem.list(target, "(test-)?classes|wasm|.*classpath|.*\\.(jar|aar|zip|gz)")) {
            for (Path file : LocalSystem.walk(output)) {
                lines.add(file + " " + Files.getLastModifiedTime(file));
            }
        }
        return InputHash.of(lines.stream());
    }
}
