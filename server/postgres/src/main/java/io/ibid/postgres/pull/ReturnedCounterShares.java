package io.ibid.postgres.pull;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.EvictedVersion;
import io.ibid.core.store.image.FieldWrite;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.ColumnValues;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.session.PushLedger;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The pull inserts an evicted document anew, with each counter's sum as one share. If a device then brings the old shares
 * back, the document counts them twice until their push. A resync that keeps Ibid must not give that sum to the row, so
 * it keeps the surplus pending, as a duplicate. Used for one pass over the {@link DroppedEvents}.
 */
final class ReturnedCounterShares {
    private final ConnectorSession session;
    private final Connection sql;

    /** The evicted documents that a device has brought back before the pull, and which so have no surplus. */
    private final Set<DocumentKey> returnedWhole = new HashSet<>();

    ReturnedCounterShares(ConnectorSession session, Connection sql) {
        this.session = session;
        this.sql = sql;
    }

    /** Returns events that add the surplus of these events, and makes the ledger cover them. */
    List<ConnectorEvent> find(List<ConnectorEvent> dropped) throws SQLException {
        List<ConnectorEvent> found = new ArrayList<>();
        for (ConnectorEvent event : dropped) {
            VersionVector evicted = session.feed().read(image -> evictedBefore(event, image));
            if (evicted.size() > 0 && (event.before() == null || event.after() == null)) {
                returnedWhole.add(event.key());
            } else if (evicted.size() > 0
                    && event.origin() == ConnectorEvent.Origin.MERGE
                    && !returnedWhole.contains(event.key())) {
                PushLedger.Entries pushed = session.ledger().lookUp(sql, Map.of(event.key(), event.writes()));
                List<FieldWrite> parts = event.writes().stream()
                        .flatMap(write -> Stream.ofNullable(evictedPart(write, evicted, pushed.of(event.key(), write))))
                        .toList();
                if (!parts.isEmpty()) {
                    found.add(adding(event, parts));
                }
            }
        }
        session.ledger()
                .recordMatched(
                        sql,
                        found.stream()
                                .map(event -> new PushLedger.Matched(event.key(), event.writes(), List.of()))
                                .toList());
        return found;
    }

    private static VersionVector evictedBefore(ConnectorEvent event, Image image) {
        EvictedVersion evicted = EvictedVersion.find(image, event.key());
        return evicted == null || evicted.commit() > event.commit() ? VersionVector.EMPTY : evicted.version();
    }

    /** Returns the part of a share that the evicted version had, or null. Only the ledger can divide a share that has grown since. */
    private static @Nullable FieldWrite evictedPart(
            FieldWrite write, VersionVector evicted, PushLedger.@Nullable Entry pushed) {
        FieldWrite.CounterShare share = write.share();
        if (share == null || share.epochHlc() != 0) {
            return null;
        }
        if (evicted.covers(write.dot())) {
            return write;
        }
        Actor actor = write.dot().actor();
        return pushed != null
                        && pushed.epochHlc() == 0
                        && pushed.hlc() > share.knownHlc()
                        && pushed.hlc() <= evicted.get(actor)
                ? new FieldWrite(
                        write.path(),
                        new Dot(pushed.hlc(), actor),
                        new FieldWrite.CounterShare(0, share.knownHlc(), share.before(), pushed.total()))
                : null;
    }

    private static ConnectorEvent adding(ConnectorEvent event, List<FieldWrite> parts) {
        Value.Struct after = Objects.requireNonNull(event.after());
        Map<Path, Value> earlier = new HashMap<>();
        for (FieldWrite part : parts) {
            FieldWrite.CounterShare share = Objects.requireNonNull(part.share());
            Value sum = earlier.getOrDefault(part.path(), part.path().valueIn(after));
            earlier.put(part.path(), ColumnValues.minus(sum, share.after() - share.before()));
        }
        return new ConnectorEvent(
                        event.commit(),
                        event.key(),
                        Path.setAll(after, earlier),
                        after,
                        false,
                        ConnectorEvent.Origin.MERGE,
                        parts)
                .withAttribution(event.attribution());
    }
}
