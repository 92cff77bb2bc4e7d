package io.ibid.core.storage.journal;

import io.ibid.core.storage.file.Folder;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;

/**
 * The journal files of an earlier process, for an owner that lacks the space to flush all their entries at once.
 * Confined to one thread at a time.
 */
public final class RecoveredFiles {
    private final Folder folder;
    private final Journal.Owner owner;

    /** The position after the last block of each file, by its name. */
    private final SortedMap<String, Long> ends;

    RecoveredFiles(Folder folder, Journal.Owner owner, SortedMap<String, Long> ends) {
        this.folder = folder;
        this.owner = owner;
        this.ends = ends;
    }

    /**
     * Returns the position up to which entries must be flushed before another file can be deleted, or
     * {@link Long#MAX_VALUE} if no file is left.
     */
    public long firstEnd() {
        return ends.values().stream().reduce(Long.MAX_VALUE, Math::min);
    }

    /** Deletes the files whose entries are all flushed. */
    public void deleteFlushed() throws IOException {
        long flushed = owner.flushedPosition();
        for (String file : List.copyOf(ends.keySet())) {
            if (ends.getOrDefault(file, Long.MAX_VALUE) <= flushed) {
                owner.lengths().remove(List.of(file));
                folder.deleteOrEmpty(file);
                ends.remove(file);
            }
        }
    }
}
