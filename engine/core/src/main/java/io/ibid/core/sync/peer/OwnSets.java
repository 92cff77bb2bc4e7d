package io.ibid.core.sync.peer;

import io.ibid.core.auth.HeldSets;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the complete sets of this device's present login. While a session follows them, only that session changes them.
 * At other times a newer credential does, by {@link HeldSets#adopt}. Loop only.
 */
public interface OwnSets {

    /** Returns the newest sets, which may not be stored yet; {@link HeldSets#NONE} if the login has none. */
    HeldSets held();

    /** Called when a session starts to follow the sets, and when it ends. At most one session does so. */
    void setFollowed(boolean isFollowed);

    /** Changes {@link Access#ownPermissions} at once, and then brings the store in line. */
    void update(HeldSets next);

    /**
     * Calls back once the present sets, or later ones, are written and the documents of their losses are evicted. That
     * may be at once. Later updates do not postpone it.
     *
     * @param done gets null, or why the storage has rejected a step, which is then retried
     */
    void whenApplied(Consumer<@Nullable Throwable> done);

    /** Returns whether {@link #whenApplied} would report success at once. */
    boolean isApplied();
}
