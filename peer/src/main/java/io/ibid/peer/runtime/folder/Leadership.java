package io.ibid.peer.runtime.folder;

import io.ibid.core.env.Blobs;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Storage;

/**
 * One term as the leader of a replicated database: what the database is opened on in place of its folder's own store. The provider holds
 * the folder's lock. Thread-safe.
 */
public interface Leadership {

    /**
     * The storage whose {@code sync} waits for the log. Once the term has ended, {@code write} fails with {@code cluster/unavailable}, and
     * {@code sync} with {@code cluster/outcome-unknown}.
     */
    Storage storage();

    /** Where the contents of attachments are kept, given the folder's own files. */
    Blobs blobs(Blobs local);

    /**
     * Returns once the log has confirmed this term, and every batch written so far, with a record that was sent after this call began. No
     * other server had then acknowledged a write that this one lacks. Concurrent calls share a record.
     *
     * @throws IbidException {@code cluster/unavailable} if the term has ended, or the log does not respond
     */
    void barrier();

    /**
     * To be called before a write begins, so that it is rejected while its outcome is still certain. Does not block.
     *
     * @throws IbidException {@code cluster/unavailable} if the term has ended, or the log has stopped responding
     */
    void checkAvailable();
}
