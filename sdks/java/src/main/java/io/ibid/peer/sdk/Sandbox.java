package io.ibid.peer.sdk;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a database away from real data, whatever its configuration says. A test framework chooses it for the databases
 * that the tested application opens.
 *
 * @param directory replaces the configured one
 * @param whyOffline why the database neither syncs nor logs in, with the remedy; null if it may
 */
public record Sandbox(Path directory, @Nullable String whyOffline) {
    /** The newest comes first. */
    private static final List<Chooser> CHOOSERS = new CopyOnWriteArrayList<>();

    /** Is asked on the thread that opens, deletes or encrypts a database. */
    public interface Chooser {
        /** Returns the sandbox for a configured directory or for its replacement, or null to leave the database alone. */
        @Nullable
        Sandbox choose(Path directory);
    }

    public static void add(Chooser chooser) {
        CHOOSERS.add(0, chooser);
    }

    public static void remove(Chooser chooser) {
        CHOOSERS.remove(chooser);
    }

    /** Returns the sandbox of the database in this directory. Outside a test it changes nothing. */
    public static Sandbox of(Path directory) {
        for (Chooser chooser : CHOOSERS) {
            Sandbox chosen = chooser.choose(directory);
            if (chosen != null) {
                return chosen;
            }
        }
        return new Sandbox(directory, null);
    }
}
