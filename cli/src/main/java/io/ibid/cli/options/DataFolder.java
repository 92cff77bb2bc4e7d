package io.ibid.cli.options;

import io.ibid.core.error.IbidException;
import io.ibid.peer.runtime.folder.DatabaseConfigs;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.transfer.message.CommandFailure;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/**
 * What {@code --data DIR} names: a data folder with {@code DIR/<database id>}, or the folder of one database, such as
 * an app's.
 */
public final class DataFolder {
    /** The database when none is named. */
    public static final String DATABASE = "demo";

    /** The folder of one database, which may not exist yet. */
    public record Found(Path folder, String databaseId) {}

    private DataFolder() {}

    public static boolean isDatabase(Path folder) {
        return DatabaseDirectory.hasStore(folder)
                || !DatabaseDirectory.databaseIdOf(folder).isEmpty();
    }

    /**
     * The value of {@code --database}; null if it is only the default, which yields to the id of a database's own
     * folder.
     */
    public static @Nullable String named(String databaseId, CommandSpec command) {
        ParseResult parsed = command.commandLine().getParseResult();
        boolean isNamed = !databaseId.equals(DATABASE) || (parsed != null && parsed.hasMatchedOption("--database"));
        return isNamed ? databaseId : null;
    }

    /**
     * @param databaseId null if the command names none
     * @throws CommandFailure when the text is no path, or the id none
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
     * As {@link #find}, and DIR may also be where an app keeps its default folder. A server must not take that over
     * unasked.
     */
    public static Found findAlsoOfApp(String data, @Nullable String databaseId) {
        Found found = find(data, databaseId);
        Path ofApp = path(data).resolve(DatabaseDirectory.APP_PREFIX + found.databaseId());
        return !isDatabase(found.folder()) && isDatabase(ofApp) ? new Found(ofApp, found.databaseId()) : found;
    }

    /**
     * The id in a database's marker. If that is damaged, the folder's name is the best guess, which the opening
     * verifies.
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

    /** The id becomes a part of a path. */
    public static String checked(String databaseId) {
        try {
            return DatabaseConfigs.checkedId(databaseId);
        } catch (IbidException refused) {
            throw CommandFailure.usage("--database: " + refused.getMessage());
        }
    }
}
