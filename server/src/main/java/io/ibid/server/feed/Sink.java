package io.ibid.server.feed;

import io.ibid.core.store.image.FeedEvent;
import java.util.List;

/**
 * Where one feed's events go. Confined to the feed's thread, which is interrupted when the feed stops. A call that
 * failed is repeated later.
 */
public interface Sink extends AutoCloseable {

    /** Prepares the destination, so that a wrong one shows before the first event. Called again after each failure. */
    default void connect() throws SinkException, InterruptedException {}

    /** After {@link #connect}: each {@code HOST:PORT} to which the configured host has referred this sink. */
    default List<String> referredHosts() throws SinkException, InterruptedException {
        return List.of();
    }

    /**
     * Delivers a prefix of the events. An event must not arrive unless the earlier ones of its document have.
     *
     * @return how many events the destination has confirmed, at least one
     * @throws SinkException only if it has not confirmed the first
     */
    int send(List<FeedEvent> events) throws SinkException, InterruptedException;

    /** Abandons what is in flight. */
    @Override
    void close();
}
