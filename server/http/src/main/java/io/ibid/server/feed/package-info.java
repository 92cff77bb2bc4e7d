/**
 * Delivers change feeds (docs/reference/feeds.md). The store writes each event into an outbox, in the batch of its
 * commit. {@link io.ibid.server.feed.Feeds} runs one {@code Delivery} for each feed of a database, which reads the
 * durable events, hands them to a {@link io.ibid.server.feed.Sink}, and then stores its position. A crash in between
 * repeats events, and never loses one.
 */
@NullMarked
package io.ibid.server.feed;

import org.jspecify.annotations.NullMarked;
