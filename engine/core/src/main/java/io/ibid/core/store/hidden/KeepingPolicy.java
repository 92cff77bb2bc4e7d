package io.ibid.core.store.hidden;

import io.ibid.core.auth.Permissions;
import io.ibid.core.store.record.DocumentKey;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * For how long, and up to which size, a store keeps evicted documents whose changes a server has, in case that server
 * loses them.
 *
 * @param periodMs {@code evict_keep_delivered_hours}
 * @param bytesMax {@code evict_keep_delivered_bytes}
 * @param hasSpace tests whether a number of bytes fits on the disk in addition to its reserve; called by the holder of
 *     the write lock
 * @param permits those of the device's users
 */
public record KeepingPolicy(long periodMs, long bytesMax, LongPredicate hasSpace, UserPermits permits) {
    /** Keeps neither copies nor versions. */
    public static final KeepingPolicy NONE = new KeepingPolicy(0, 0, bytes -> false, userId -> List.of());

    /** The rights under which a later login can deliver a user's work. Thread-safe. */
    public interface UserPermits {
        /** Returns the rights of the user's valid permits for this device. */
        List<Permissions> of(String userId);
    }

    /** Returns whether any login can deliver the document under this user's permit. */
    public boolean isSignable(String userId, DocumentKey key) {
        return permits.of(userId).stream().anyMatch(rights -> rights.mayWrite(key.collection(), key.id()));
    }
}
