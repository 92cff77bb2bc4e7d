package io.ibid.core.store.undo;

import java.util.SortedSet;

/**
 * The numbers of documents that one commit has changed in the selected collections.
 *
 * @param origin {@link #SERVER}, {@link #CONNECTOR}, or the name of the store that has sent the commit
 * @param collections those with a changed document
 */
public record SpanCommit(
        long commit,
        String origin,
        SortedSet<String> collections,
        long inserted,
        long updated,
        long deleted,
        long evicted) {

    /** The origin of the server's own statements. */
    public static final String SERVER = "server";

    public static final String CONNECTOR = "connector";

    /** Returns the number of documents whose change an undo can take back. */
    public long undoable() {
        return updated + deleted;
    }
}
