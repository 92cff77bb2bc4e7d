package io.ibid.core.sync.progress;

import io.ibid.core.store.record.DocumentKey;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * A position in the order in which a receiver reports its evictions: by its own commit, then by document.
 *
 * @param document null for the position before all evictions of the commit
 */
public record EvictionPosition(long commit, @Nullable DocumentKey document) implements Comparable<EvictionPosition> {
    private static final Comparator<EvictionPosition> ORDER = Comparator.comparingLong(EvictionPosition::commit)
            .thenComparing(EvictionPosition::document, Comparator.nullsFirst(Comparator.naturalOrder()));

    /** Returns the position behind all evictions of the commit. */
    public static EvictionPosition after(long commit) {
        return new EvictionPosition(commit + 1, null);
    }

    public EvictionPosition min(EvictionPosition other) {
        return compareTo(other) <= 0 ? this : other;
    }

    public EvictionPosition max(EvictionPosition other) {
        return compareTo(other) >= 0 ? this : other;
    }

    @Override
    public int compareTo(EvictionPosition other) {
        return ORDER.compare(this, other);
    }
}
