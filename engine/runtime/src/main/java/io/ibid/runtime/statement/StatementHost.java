package io.ibid.runtime.statement;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The services that statements need from a host with threads. Any thread may call them. */
public interface StatementHost {
    /** Runs the preparation of a statement on a stack that is large enough for the nesting of its text. */
    default <T> T prepare(String text, Supplier<T> preparation) {
        return preparation.get();
    }

    /** Returns the option that enlarges the heap, for error messages, or null if the platform has none. */
    default @Nullable String heapOption() {
        return null;
    }

    /**
     * Keeps the database open until the matching {@link #endRead}.
     *
     * @throws IbidException {@code store/closed}
     */
    default void beginRead() {}

    default void endRead() {}
}
