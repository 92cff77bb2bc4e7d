package io.ibid.peer.sdk;

import java.nio.file.Path;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a database away from real data, whatever its configuration says. A test framework uses it while the code of the
 * tested application opens the database.
 *
 * @param directory returns the directory to use in place of the configured one
 * @param whyOffline why the database neither syncs nor logs in, with the remedy; null if it may
 */
public record Sandbox(
        UnaryOperator<Path> directory, @Nullable String whyOffline) {
    public static final Sandbox NONE = new Sandbox(UnaryOperator.identity(), null);

    private static final ThreadLocal<Supplier<Sandbox>> CHOICE = new ThreadLocal<>();

    /** Lets a supplier choose the sandbox of each database that the calling thread opens, deletes or encrypts. */
    public static void chooseWith(Supplier<Sandbox> choice) {
        CHOICE.set(choice);
    }

    /** Returns the sandbox of the calling thread. */
    public static Sandbox current() {
        Supplier<Sandbox> choice = CHOICE.get();
        return choice == null ? NONE : choice.get();
    }
}
