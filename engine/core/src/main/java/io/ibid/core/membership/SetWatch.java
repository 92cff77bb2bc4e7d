package io.ibid.core.membership;

import io.ibid.core.auth.Permissions;
import io.ibid.core.store.read.Published;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Follows one login's sets through the commits, for as long as they {@linkplain Membership#admits admit} its permissions. Loop only. */
public final class SetWatch {

    /** Called on the loop. The watch is closed before {@link #onChanged} and {@link #onFailed}. */
    public interface Listener {
        /** Called when {@link SetWatch#seenCommit} may have grown after it was behind. */
        default void onAdvanced() {}

        /** Called when the sets no longer admit the permissions. */
        default void onChanged() {}

        /** Called when the sets cannot be evaluated. */
        void onFailed(Throwable cause);
    }

    private final SetWatcher watcher;
    private final Membership membership;
    private final @Nullable Permissions permissions;
    private final Listener listener;
    private final @Nullable RemainingRights remaining;

    /** Null until the first evaluation has given the expected permissions. */
    private Membership.@Nullable Verified verified;

    /** Whether the sets are in the watcher's index, so that they hold wherever the watcher has got to. */
    private boolean isIndexed;

    SetWatch(
            SetWatcher watcher,
            Membership membership,
            @Nullable Permissions permissions,
            Listener listener,
            @Nullable RemainingRights remaining) {
        this.watcher = watcher;
        this.membership = membership;
        this.permissions = permissions;
        this.listener = listener;
        this.remaining = remaining;
    }

    /** Returns the newest commit at which the sets are known to admit the permissions, or -1 if there is none yet. */
    public long seenCommit() {
        return verified == null ? -1 : seenSince(verified.position()).commit();
    }

    private Published.Position seenSince(Published.Position own) {
        return isIndexed && watcher.examined().isAfter(own) ? watcher.examined() : own;
    }

    /** Returns the membership, which then needs to read only the changes after {@link #seenCommit}. */
    public Membership membership() {
        if (verified != null) {
            membership.remember(new Membership.Verified(verified.sets(), seenSince(verified.position())));
        }
        return membership;
    }

    public Permissions permissions() {
        return Objects.requireNonNull(permissions);
    }

    boolean admits(FilledSets sets) {
        return permissions == null || membership.admits(permissions, sets);
    }

    /** Returns the sets at the newest published commit, or null while the watch is behind. */
    public @Nullable FilledSets current() {
        return verified != null && seenCommit() >= watcher.head() ? verified.sets() : null;
    }

    void reportAdvance() {
        if (permissions != null || current() != null) {
            listener.onAdvanced();
        }
    }

    /** Returns null unless a loss narrows the rights, instead of ending the watch. */
    public @Nullable RemainingRights remaining() {
        return remaining;
    }

    /** Returns whether the sets give other permissions by now. */
    public boolean isOutdated() {
        return verified != null && !verified.sets().permissions().equals(permissions);
    }

    /** Idempotent. */
    public void close() {
        watcher.remove(this);
    }

    Listener listener() {
        return listener;
    }

    void onVerified(Membership.Verified newest, boolean hasEnteredIndex) {
        verified = newest;
        isIndexed = hasEnteredIndex;
    }

    boolean isIndexed() {
        return isIndexed;
    }

    /** Stops {@link #seenCommit} where it is. */
    void onLeftIndex() {
        if (verified != null) {
            onVerified(new Membership.Verified(verified.sets(), seenSince(verified.position())), false);
        }
    }
}
