package io.ibid;

/** Receives the progress of a fetch on a separate thread, at most every 100 ms, and never after the fetch has ended. */
@FunctionalInterface
public interface DittoAttachmentFetchProgressHandler {

    /**
     * Called when more of the content has arrived.
     *
     * @param downloadedBytes the bytes that are on this device, including those of an earlier fetch
     * @param totalBytes the length of the content
     */
    void onProgress(DittoULong downloadedBytes, DittoULong totalBytes) throws Exception;
}
