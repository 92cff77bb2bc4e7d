package io.ibid;

import org.jspecify.annotations.Nullable;

/**
 * The old name of {@link DittoException}; everything thrown is one of those.
 *
 * <p>It is unchecked. The versions of Ditto's API disagree about which calls declare it, so programs catch it around
 * calls that declare nothing here, and leave it out around others; both compile.
 */
public abstract sealed class DittoError extends RuntimeException permits DittoException {
    private static final long serialVersionUID = 1L;

    DittoError(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
