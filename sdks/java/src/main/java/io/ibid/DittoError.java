package io.ibid;

import org.jspecify.annotations.Nullable;

/**
 * The old name of {@link DittoException}. Every instance is a {@code DittoException}.
 *
 * <p>It is unchecked, because the versions of Ditto's API disagree about which methods declare it. So a program
 * compiles whether or not it catches the exception around a call.
 */
public abstract sealed class DittoError extends RuntimeException permits DittoException {
    private static final long serialVersionUID = 1L;

    DittoError(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
