package io.ibid.core.sync.context;

import io.ibid.core.store.Commit;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.SyncThreshold;
import java.util.Arrays;

/**
 * Remembers which commits of this process have changed a document, whereas the store knows only the last one. So a
 * refused change does not keep earlier commits from counting as synced. Documents are known by a hash, and a collision
 * can only give an earlier commit. Loop only.
 */
public final class ChangeHistory {
    /** The hash of a large commit, which may have changed any document. */
    private static final int ANY = 0;

    private long[] commits = {};
    private int[] hashes = {};
    private int size;

    /** The history is complete after this commit. */
    private long from;

    void add(Commit commit) {
        if (commit.isLarge()) {
            add(commit.id(), ANY);
        } else {
            commit.touched().forEach(touch -> add(commit.id(), hash(touch.key())));
        }
    }

    /** Clears the history, because the commits up to this one are unknown. */
    void restartAfter(long commit) {
        from = commit;
        size = 0;
    }

    private void add(long commit, int hash) {
        if (size == commits.length) {
            int dropped = SyncThreshold.CHANGE_HISTORY_ENTRIES.isReachedBy(size) ? size / 2 : 0;
            // Both copies come first, so that a full heap changes nothing.
            long[] keptCommits = Arrays.copyOfRange(commits, dropped, dropped + Math.max(2, 2 * (size - dropped)));
            hashes = Arrays.copyOfRange(hashes, dropped, dropped + keptCommits.length);
            from = dropped == 0 ? from : commits[dropped - 1];
            size -= dropped;
            commits = keptCommits;
        }
        commits[size] = commit;
        hashes[size++] = hash;
    }

    private static int hash(DocumentKey key) {
        return 31 * key.collection().hashCode() + Arrays.hashCode(key.id().bytes());
    }

    /** Returns whether the commit has changed the document. Returns true if the history does not reach back to it. */
    public boolean mayHaveChanged(DocumentKey key, long commit) {
        int hash = hash(key);
        for (int i = size - 1; i >= 0 && commits[i] >= commit; i--) {
            if (commits[i] == commit && (hashes[i] == hash || hashes[i] == ANY)) {
                return true;
            }
        }
        return commit <= from || size == 0; // only the first commit of this process sets the start
    }

    /**
     * Returns the last commit before the document's first change after the given commit. Returns the given commit if
     * the history does not show that change.
     */
    public long unchangedUpTo(DocumentKey key, long commit) {
        int hash = hash(key);
        long unchanged = commit;
        for (int i = size - 1; commit >= from && i >= 0 && commits[i] > commit; i--) {
            if (hashes[i] == hash || hashes[i] == ANY) {
                unchanged = commits[i] - 1;
            }
        }
        return unchanged;
    }
}
