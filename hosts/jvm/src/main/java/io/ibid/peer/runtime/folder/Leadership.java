package io.ibid.peer.runtime.folder;

import io.ibid.core.env.Blobs;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Storage;

/**
 * One term as the leader of a replicated database. The database is opened on this in place of its folder's own store.
 * The provider holds the folder's lock. Thread-safe.
 */
public interface Leadership {

    /**
     * Returns the storage whose {@code sync} waits for the log. Once the term has ended, {@code write} fails with
     * {@code cluster/unavailable}, and {@code sync} with {@code cluster/outcome-unknown}.
     */
    Storage storage();

    /** Returns the store of the attachments' blobs, given the folder's own files. */
    Blobs blobs(Blobs local);

    /** Returns the number of the next entry that this leader sends to the log. Does not block. */
    long mark();

    /**
     * Returns once the log has confirmed an entry from the mark on, and with it every batch that was written before the
     * mark was taken. At that time, no other server had acknowledged a write that this one lacks. If no such entry is
     * in flight, all callers share an empty one.
     *
     * @throws IbidException {@code cluster/unavailable} if the term ends first, or the log does not respond
     */
    void await(long mark);

    /** Waits for an entry that is sent after this call began; see {@link #await}. */
    default void barrier() {
        await(mark());
    }

    /**
     * Checks that the leader can write. Call it before a write begins, so that the write is rejected while its outcome
     * is still certain. Does not block.
     *
     * @throws IbidException {@code cluster/unavailable} if the term has ended, or the log has stopped responding
     */
    void checkAvailable();
}
