package io.ibid.server.feed;

import io.ibid.server.http.Fields;

/**
 * A kind of {@link Sink}. Webhooks are built in, and other modules provide theirs through
 * {@link java.util.ServiceLoader}. Thread-safe.
 */
public interface SinkType extends DestinationType {

    Sink open(Fields configuration, FeedSource source);
}
