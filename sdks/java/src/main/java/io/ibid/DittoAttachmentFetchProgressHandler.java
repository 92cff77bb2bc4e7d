package io.ibid;

/** Told how far a fetch is, at most every 100 ms and never after its end, on a thread of its own. */
@FunctionalInterface
public interface DittoAttachmentFetchProgressHandler {

    /**
     * More of the content is here.
     *
     * @param downloadedBytes what is on this device, also by an earlier fetch
     * @param totalBytes the length of the content
     */
    void onProgress(DittoULong downloadedBytes, DittoULong totalBytes) throws Exception;
}
