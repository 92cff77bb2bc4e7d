package io.ibid.bridge.calls;

import io.ibid.peer.app.AppDirectory;
import io.ibid.peer.platform.Host;
import io.ibid.runtime.calls.Fields;
import io.ibid.runtime.calls.OpenOptions;
import java.io.File;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Places the directories of this process's databases. Thread-safe. */
public final class Folders {
    /** The root directory that the application has set; null until then. */
    private static volatile @Nullable File chosenRoot;

    private Folders() {}

    /** Returns the absolute directory of a database. */
    public static Path of(OpenOptions options) {
        Fields fields = options::fields;
        File configured =
                fields.has("directory") ? Arguments.path(fields, "directory").toFile() : null;
        return AppDirectory.resolve(rootIfKnown(), options.databaseId(), configured);
    }

    /** Returns the parent of default and relative directories. */
    static File root() {
        return Objects.requireNonNullElse(rootIfKnown(), new File("/"));
    }

    static void setRoot(Path root) {
        chosenRoot = root.normalize().toFile();
    }

    private static @Nullable File rootIfKnown() {
        File chosen = chosenRoot;
        return chosen == null ? Host.current().rootDirectory() : chosen;
    }
}
