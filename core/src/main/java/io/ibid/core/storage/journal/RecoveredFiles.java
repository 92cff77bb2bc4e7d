package io.ibid.core.storage.journal;

import io.ibid.core.storage.file.Folder;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;

/**
 * The journal files of an earlier process, for a home that lacks the space to take all their entries at once. One
 * thread at a time.
 */
public final class RecoveredFiles {
    private final Folder folder;
    private final Journal.Home home;

    /** The position behind the last block of each file, by its name. */
    private final SortedMap<String, Long> ends;

    RecoveredFiles(Folder folder, Journal.Home home, SortedMap<String, Long> ends) {
        this.folder = folder;
        this.home = home;
        this.ends = ends;
    }

    /**
     * The position that the home must reach before another file can be deleted; {@link Long#MAX_VALUE} if none is left.
     */
    public long firstEnd() {
        return ends.values().stream().reduce(Long.MAX_VALUE, Math::min);
    }

    /** Deletes the files whose entries are all at home. */
    public void deleteSettled() throws IOException {
        long settled = home.settled();
        for (String file : List.copyOf(ends.keySet())) {
            if (ends.getOrDefault(file, Long.MAX_VALUE) <= settled) {
                home.lengths().forget(List.of(file));
                folder.delete(file);
                ends.remove(file);
            }
        }
    }
}
