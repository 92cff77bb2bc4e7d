package io.ibid.peer.app;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.runtime.DatabaseConfigs;
import java.io.File;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Places the directory of an application's database. */
public final class AppDirectory {
    private AppDirectory() {}

    /**
     * Returns the absolute directory.
     *
     * @param root the parent of default and relative directories; null if the platform has not supplied it
     * @param configured null for the default
     */
    public static Path resolve(@Nullable File root, String databaseId, @Nullable File configured) {
        String id = DatabaseConfigs.checkedId(databaseId);
        File directory = configured == null ? new File(DatabaseDirectory.APP_PREFIX + id) : configured;
        Path path = pathOf(directory);
        // On Windows, /data and D:data have a root without being absolute. The system completes them.
        if (path.getRoot() == null) {
            if (root == null) {
                throw new IbidException(
                        ErrorCode.VALIDATION,
                        "Cannot place the directory " + directory
                                + " without Android's Context. Depend on io.ibid:ibid-android, and in a second"
                                + " process call DittoInitializer.initialize(context) first");
            }
            path = pathOf(new File(root, directory.getPath()));
        }
        return path.toAbsolutePath().normalize();
    }

    private static Path pathOf(File directory) {
        try {
            return directory.toPath();
        } catch (InvalidPathException e) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "The directory \"" + directory + "\" is not a valid path on this system: " + e.getReason(),
                    e);
        }
    }
}
