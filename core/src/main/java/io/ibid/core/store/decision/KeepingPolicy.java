package io.ibid.core.store.decision;

import java.util.function.LongPredicate;

/**
 * How long and how much a store keeps of evicted documents whose changes a server has, in case that server loses them.
 *
 * @param periodMs {@code evict_keep_delivered_hours}
 * @param bytesMax {@code evict_keep_delivered_bytes}
 * @param hasSpace whether so many bytes fit on the disk beside its reserve; asked by the holder of the write lock
 */
public record KeepingPolicy(long periodMs, long bytesMax, LongPredicate hasSpace) {
    /** Keeps neither copies nor versions. */
    public static final KeepingPolicy NONE = new KeepingPolicy(0, 0, bytes -> false);
}
