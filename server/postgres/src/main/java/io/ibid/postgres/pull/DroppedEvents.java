package io.ibid.postgres.pull;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.Outbox;
import io.ibid.postgres.change.ConnectorEvents;
import io.ibid.postgres.change.WaitingWrite;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.store.ConnectorCheckpoint;
import io.ibid.postgres.store.ConnectorStore;
import io.ibid.postgres.waiting.RetryMarker;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A resync that keeps Ibid drops the pending events, because the documents include them. This adds those to the feed again
 * that no document includes, and those of {@link ContestedKeys}. Stateless.
 */
final class DroppedEvents {
    private DroppedEvents() {}

    /** Must precede the comparison. The next attempt of an interrupted copy adds only the rest. */
    static void requeue(ConnectorSession session, Connection sql, ConnectorCheckpoint stored, Outbox.Position start)
            throws SQLException, InterruptedException {
        ConnectorStore store = session.store();
        ContestedKeys contested =
                new ContestedKeys(session, sql, start, stored.confirmed().sequence());
        ReturnedCounterShares shares = new ReturnedCounterShares(session, sql);
        Unconfirmed pending = new Unconfirmed(store.feed(), stored.confirmed());
        for (Outbox.Position at = start; stored.confirmed().isAfter(at); ) {
            List<ConnectorEvent> batch = new ArrayList<>();
            long last = Math.min(
                    stored.confirmed().sequence(),
                    at.sequence() + store.feed().events(at).size());
            at = store.feed().readUpTo(at, last, event -> batch.add(ConnectorEvent.decode(event)));
            List<ConnectorEvent> surplus = shares.find(batch.stream()
                    .filter(event -> !contested.keepsAllEventsOf(event.key()))
                    .toList());
            List<ConnectorEvent> missing = store.feed().read(image -> {
                pending.catchUp(image);
                Stream<ConnectorEvent> outside = batch.stream()
                        .flatMap(event ->
                                Stream.ofNullable(keptPart(event, image.record(event.key()) == null, contested)))
                        .map(DroppedEvents::checkedByLedger)
                        .map(event -> contested.withKnownCollision(event, image));
                return Stream.concat(outside, surplus.stream())
                        .distinct()
                        .filter(event -> pending.eventsOf(image, event.key()).noneMatch(event::equals))
                        .toList();
            });
            if (!missing.isEmpty()) {
                store.configuration()
                        .extendRetention(
                                missing.stream().mapToLong(WaitingWrite::sizeOf).sum());
                store.writer().append(stored, head -> missing);
            }
        }
    }

    private static @Nullable ConnectorEvent keptPart(ConnectorEvent event, boolean isEvicted, ContestedKeys contested) {
        if (RetryMarker.of(event) != null || event.commit() == ConnectorEvents.COPY_COMMIT) {
            return null;
        }
        boolean isOutsideDocument = isEvicted || event.isHusk() || event.origin() == ConnectorEvent.Origin.LOSS;
        return isOutsideDocument || contested.keepsAllEventsOf(event.key()) ? event : contested.referencesIn(event);
    }

    /** An unconfirmed push may have applied the event, and the push looks for duplicates only among merges. */
    private static ConnectorEvent checkedByLedger(ConnectorEvent event) {
        return event.origin() == ConnectorEvent.Origin.STORE && !event.isLosingInsert() ? event.asMerge() : event;
    }
}
