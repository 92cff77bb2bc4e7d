package io.ibid.core.store.hidden;

import java.util.function.LongPredicate;

/**
 * For how long, and up to which size, a store keeps evicted documents whose changes a server has, in case that server
 * loses them.
 *
 * @param periodMs {@code evict_keep_delivered_hours}
 * @param bytesMax {@code evict_keep_delivered_bytes}
 * @param hasSpace tests whether a number of bytes fits on the disk in addition to its reserve; called by the holder of
 *     the write lock
 */
public record KeepingPolicy(long periodMs, long bytesMax, LongPredicate hasSpace) {
    /** Keeps neither copies nor versions. */
    public static final KeepingPolicy NONE = new KeepingPolicy(0, 0, bytes -> false);
}
