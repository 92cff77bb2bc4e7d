package io.ibid.core.sync.subscription;

import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.record.DocumentKey;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * The entries of the change index that a lane must examine of some collections, up to a position and in the order of
 * its scan. A document may have changed since, and then has another entry after that position.
 *
 * @param document the list ends with this document of the commit; null if it covers the whole commit
 */
public record Shortlist(
        SortedSet<String> collections,
        long commit,
        @Nullable DocumentKey document,
        List<ChangeEntry> entries) {

    /** Returns whether a scan at this position has passed the end of the list. */
    public boolean endsBefore(long otherCommit, @Nullable DocumentKey otherDocument) {
        if (otherCommit != commit) {
            return commit < otherCommit;
        }
        return document != null && (otherDocument == null || document.compareTo(otherDocument) < 0);
    }
}
