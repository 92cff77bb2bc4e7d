package io.ibid.cli.options;

import io.ibid.core.error.IbidException;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.runtime.DatabaseConfigs;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/**
 * Resolves {@code --data DIR}, which is a data folder with {@code DIR/<database id>}, or the folder of one database,
 * such as an app's.
 */
public final class DataFolder {
    /** The default database id. */
    public static final String DATABASE = "demo";

    /** The folder of one database, which may not exist yet. */
    public record Found(Path folder, String databaseId) {}

    private DataFolder() {}

    public static boolean isDatabase(Path folder) {
        return DatabaseDirectory.hasStore(folder)
                || !DatabaseDirectory.databaseIdOf(folder).isEmpty();
    }

    /**
     * Returns the value of {@code --database}, or null if the option has only its default. The id in a database's own
     * folder takes precedence over that default.
     */
    public static @Nullable String named(String databaseId, CommandSpec command) {
        ParseResult parsed = command.commandLine().getParseResult();
        boolean isNamed = !databaseId.equals(DATABASE) || (parsed != null && parsed.hasMatchedOption("--database"));
        return isNamed ? databaseId : null;
    }

    /**
     * Finds the folder of a database.
     *
     * @param databaseId null if the command names none
     * @throws CommandFailure if the path or the id is malformed
     */
    public static Found find(String data, @Nullable String databaseId) {
        Path root = path(data);
        String id = checked(databaseId == null ? DATABASE : databaseId);
        Path nested = root.resolve(id);
        if (isDatabase(nested)) {
            boolean namesAppFolder = id.equals(DatabaseDirectory.APP_PREFIX + DatabaseDirectory.databaseIdOf(nested));
            return new Found(nested, namesAppFolder ? idOf(nested) : id);
        }
        return isDatabase(root) ? new Found(root, databaseId == null ? idOf(root) : id) : new Found(nested, id);
    }

    /**
     * Works like {@link #find}, but also looks for an app's default folder in DIR. A server does not use this method,
     * because it must not take over an app's folder unasked.
     */
    public static Found findAlsoOfApp(String data, @Nullable String databaseId) {
        Found found = find(data, databaseId);
        Path ofApp = path(data).resolve(DatabaseDirectory.APP_PREFIX + found.databaseId());
        return !isDatabase(found.folder()) && isDatabase(ofApp) ? new Found(ofApp, found.databaseId()) : found;
    }

    /**
     * Works like {@link #findAlsoOfApp}. But if the command names no database and DIR lacks the default one, it finds the
     * only database in DIR, since an empty new one would pass for lost data.
     *
     * @throws CommandFailure if DIR has several
     */
    public static Found findOrOnly(String data, @Nullable String databaseId) {
        Found found = findAlsoOfApp(data, databaseId);
        if (databaseId != null || isDatabase(found.folder()) || !Files.isDirectory(path(data))) {
            return found;
        }
        List<Found> all = listIn(data).stream()
                .filter(each -> idOf(each.folder()).equals(each.databaseId()))
                .toList();
        if (all.size() > 1) {
            List<String> ids = all.stream().map(Found::databaseId).toList();
            throw CommandFailure.usage(
                    data + " has the databases " + String.join(", ", ids) + "; name one with --database ID");
        }
        return all.isEmpty() ? found : all.getFirst();
    }

    /** Returns the databases whose folders lie directly in DIR, in the order of their names. */
    public static List<Found> listIn(String data) {
        try (Stream<Path> folders = Files.list(path(data))) {
            return folders.sorted()
                    .filter(DatabaseDirectory::hasStore)
                    .map(folder -> find(data, String.valueOf(folder.getFileName())))
                    .toList();
        } catch (IOException e) {
            throw CommandFailure.failure("cannot read " + data + ": " + FileErrors.reason(e));
        }
    }

    /**
     * Returns the id in a database's marker. If the marker is damaged, the folder's name is the best guess, which is
     * verified when the database opens.
     */
    public static String idOf(Path folder) {
        String marked = DatabaseDirectory.databaseIdOf(folder);
        if (!marked.isEmpty()) {
            return marked;
        }
        String name = String.valueOf(folder.toAbsolutePath().normalize().getFileName());
        try {
            return DatabaseConfigs.checkedId(name.replaceFirst("^" + DatabaseDirectory.APP_PREFIX, ""));
        } catch (IbidException notAnId) {
            return DATABASE;
        }
    }

    private static Path path(String data) {
        try {
            return Path.of(data).toAbsolutePath().normalize();
        } catch (InvalidPathException malformed) {
            throw CommandFailure.usage("--data " + data + " is not a path: " + malformed.getReason());
        }
    }

    /** Validates a database id, because it becomes a part of a path. */
    public static String checked(String databaseId) {
        try {
            return DatabaseConfigs.checkedId(databaseId);
        } catch (IbidException rejected) {
            throw CommandFailure.usage("--database: " + rejected.getMessage());
        }
    }
}
