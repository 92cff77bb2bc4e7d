package io.ibid;

/**
 * Receives the events of a fetch on a separate thread: any number of progress events, and then at most one event for
 * its completion or deletion.
 */
@FunctionalInterface
public interface DittoAttachmentFetchEventHandler {

    void onFetchEvent(DittoAttachmentFetchEvent event) throws Exception;
}
