package io.ibid.cli.data;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.ibid.cli.terminal.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.stream.Stream;

/**
 * Restores the owner of files that a command of another user, such as root, has written. A server runs as the owner of
 * its folder, and could not open such files.
 */
final class FolderOwner {
    private FolderOwner() {}

    /**
     * Gives Ibid's files in an existing database to the user who created its keys. The folder itself may belong to
     * another user.
     */
    static void restore(Path database, PrintWriter err) {
        Path keys = database.resolve("ditto_auth");
        String[] names = database.toFile().list((folder, name) -> name.matches("(__ditto|ditto|ibid)_.*"));
        if (names != null && Files.exists(keys)) {
            Stream.of(names).forEach(name -> give(database.resolve(name), keys, err));
        }
    }

    /** Gives the files of a database to the owner of the folder {@code model}, or prints a warning. */
    static void give(Path database, Path model, PrintWriter err) {
        if (Files.getFileAttributeView(model, PosixFileAttributeView.class) == null) {
            return; // on Windows, files inherit the folder's rights
        }
        try (Stream<Path> files = Files.walk(database)) {
            PosixFileAttributes wanted = Files.readAttributes(model, PosixFileAttributes.class);
            // Each folder changes after its files, so that the new owner cannot replace them meanwhile.
            for (Path file : files.toList().reversed()) {
                var view = Files.getFileAttributeView(file, PosixFileAttributeView.class, NOFOLLOW_LINKS);
                if (!view.getOwner().equals(wanted.owner())) {
                    view.setOwner(wanted.owner());
                    view.setGroup(wanted.group());
                }
            }
        } catch (IOException | UncheckedIOException e) {
            Console.warning(
                    err,
                    "cannot give " + database + " to the owner of " + model + ", so only this user can serve it;"
                            + " for another user, run chown -R USER: " + database + " (" + e.getMessage() + ")");
        }
    }
}
