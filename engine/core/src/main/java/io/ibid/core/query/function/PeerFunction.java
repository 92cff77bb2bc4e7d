package io.ibid.core.query.function;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The functions that read a peer's login or subscriptions. Their results can change without a commit. */
public enum PeerFunction {
    MAY_WRITE,
    SUBSCRIBED;

    /** Returns the function with this name, whose case does not matter, or null. */
    public static @Nullable PeerFunction find(String name) {
        for (PeerFunction function : values()) {
            if (function.name().equalsIgnoreCase(name)) {
                return function;
            }
        }
        return null;
    }

    /** Returns the name in lower case. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
