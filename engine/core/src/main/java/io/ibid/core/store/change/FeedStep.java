package io.ibid.core.store.change;

import io.ibid.core.store.image.FeedDefinition;
import io.ibid.core.store.image.FeedEvent;
import io.ibid.core.store.image.Outbox;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A change of the feeds that no change of a document causes. Each step also sweeps some events. Immutable. */
public sealed interface FeedStep {

    record Create(int feed, FeedDefinition definition, Outbox.@Nullable Backfill backfill) implements FeedStep {}

    /** Replaces the definition, and keeps the outbox. */
    record Update(int feed, FeedDefinition definition) implements FeedStep {}

    record Delete(int feed) implements FeedStep {}

    /** The sink has all events before the position. */
    record Acknowledge(int feed, Outbox.Position position) implements FeedStep {}

    /** The sink has all events before the position but the last, which it will never get. */
    record Skip(int feed, Outbox.Position position) implements FeedStep {}

    /** @param rest null once the backfill has seen all documents */
    record Backfill(int feed, List<FeedEvent> events, Outbox.@Nullable Backfill rest) implements FeedStep {}

    record Sweep() implements FeedStep {}

    /**
     * Gives a feed the definition under a changed schema, or a changed setting for husks.
     *
     * @param requeries whether stored documents may look different now, of which no event would tell the consumer
     */
    record Retype(int feed, FeedDefinition definition, boolean requeries) implements FeedStep {}
}
