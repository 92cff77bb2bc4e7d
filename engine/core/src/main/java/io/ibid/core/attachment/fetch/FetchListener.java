package io.ibid.core.attachment.fetch;

import io.ibid.core.attachment.store.Blob;

/** Receives the events of a fetch on the loop: any number of {@link #progress}, and then at most one of the others. */
public interface FetchListener {

    /** Reports how many bytes of the blob are here. */
    void progress(long bytes, long length);

    /** The blob is complete. It is pinned for the listener, which must release that pin. */
    void completed(Blob blob);

    /** No document refers to the blob any more. */
    void deleted();

    /** The fetch has failed. */
    void failed(Throwable cause);
}
