package io.ibid.server.feed;

import io.ibid.core.store.image.FeedEvent;
import java.util.List;

/**
 * The destination of one feed's events. Confined to the feed's thread, which is interrupted when the feed stops. A
 * failed call is repeated later.
 */
public interface Sink extends AutoCloseable {

    /**
     * Prepares the destination, so that a wrong configuration is reported before the first event. Called again after
     * each failure.
     */
    default void connect() throws SinkException, InterruptedException {}

    /**
     * Returns each {@code HOST:PORT} to which the configured host has referred this sink. Valid after {@link #connect}.
     */
    default List<String> referredHosts() throws SinkException, InterruptedException {
        return List.of();
    }

    /**
     * Delivers a prefix of the events. An event must not arrive before the earlier events of its document.
     *
     * @return how many events the destination has confirmed, at least one
     * @throws SinkException only if the destination has not confirmed the first event
     */
    int send(List<FeedEvent> events) throws SinkException, InterruptedException;

    /** Closes the sink, and abandons the events in flight. */
    @Override
    void close();
}
