package io.ibid.postgres.pull;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.EvictedVersion;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.Outbox;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.ColumnValues;
import io.ibid.postgres.change.ConnectorEvents;
import io.ibid.postgres.change.RowChange;
import io.ibid.postgres.reference.ForeignKey;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.store.ConnectedDocuments;
import io.ibid.postgres.store.ConnectorFeed;
import io.ibid.postgres.store.UnappliedInsert;
import io.ibid.postgres.store.UnappliedInserts;
import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.waiting.RetryMarker;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Two inserts of a sequence key mean two rows, and only their events tell which of them a reference means. So a resync
 * that keeps Ibid leaves the pending inserts of such keys to the push, with the references to their tables. Used for one
 * pass over the {@link DroppedEvents}.
 */
final class ContestedKeys {
    private final Map<String, Table> tables;
    private final List<ForeignKey> keys;

    /** The documents with a dropped insert. The feed's retention bounds them. */
    private final Set<DocumentKey> inserted = new HashSet<>();

    private final Unconfirmed dropped;

    /** Reads the dropped events after a position, up to a sequence number. */
    ContestedKeys(ConnectorSession session, Connection sql, Outbox.Position start, long last) throws SQLException {
        ConnectorFeed feed = session.feed();
        this.dropped = new Unconfirmed(feed, start);
        this.tables = session.tables();
        this.keys = new ArrayList<>(ForeignKey.read(session, sql));
        keys.removeIf(key -> key.name() == null || !hasSequenceKey(key.parent().collection()));
        feed.readUpTo(start, last, stored -> {
            ConnectorEvent event = ConnectorEvent.decode(stored);
            if (isContested(event.key().collection()) && feed.read(image -> isNewInsert(event, image))) {
                inserted.add(event.key());
            }
        });
        Set<String> collections = inserted.stream().map(DocumentKey::collection).collect(Collectors.toSet());
        keys.removeIf(key -> !collections.contains(key.parent().collection())
                && !feed.read(image -> new UnappliedInserts(feed.entries(), image).hasAny(key.parent())));
        inserted.removeIf(key -> !isContested(key.collection()));
    }

    /** Whether an event inserts a document, and neither belongs to a copy nor brings an evicted one back. */
    static boolean isNewInsert(ConnectorEvent event, Image image) {
        return event.concurrentInsert() != null
                || (UnappliedInsert.isInsert(event)
                        && event.commit() != ConnectorEvents.COPY_COMMIT
                        && RetryMarker.of(event) == null
                        && EvictedVersion.find(image, event.key()) == null);
    }

    private boolean isContested(String collection) {
        return hasSequenceKey(collection)
                || keys.stream().anyMatch(key -> key.collection().equals(collection));
    }

    private boolean hasSequenceKey(String collection) {
        Table table = tables.get(collection);
        return table != null && table.hasSequenceKey();
    }

    boolean keepsAllEventsOf(DocumentKey document) {
        return inserted.contains(document);
    }

    /**
     * Marks an insert as a collision if the pull has put another row into its document. PostgreSQL may have lost that row, so
     * that the push would find the key free.
     */
    ConnectorEvent withKnownCollision(ConnectorEvent event, Image image) {
        Table table = tables.get(event.key().collection());
        Value.Struct values = event.after();
        if (table == null
                || !table.hasSequenceKey()
                || values == null
                || event.before() != null
                || !isNewInsert(event, image)) {
            return event;
        }
        dropped.catchUp(image);
        Value.Struct written = values;
        boolean isReplaced = false;
        long commit = event.commit();
        for (Iterator<ConnectorEvent> events =
                        dropped.eventsOf(image, event.key()).iterator();
                events.hasNext() && written != null; ) {
            ConnectorEvent later = events.next();
            if (later.commit() > commit && later.origin() != ConnectorEvent.Origin.LOSS) {
                isReplaced |= hasOtherValues(table, written, later.before());
                written = later.after();
                commit = later.commit();
            }
        }
        return isReplaced || hasOtherValues(table, written, ConnectedDocuments.document(image, event.key()))
                ? event.between(values, values)
                        .withConcurrentInsert(Objects.requireNonNullElse(event.winningInsert(), values))
                : event;
    }

    /** Only the pull changes a document without an event. */
    private static boolean hasOtherValues(Table table, Value.@Nullable Struct written, Value.@Nullable Struct found) {
        return written != null
                && found != null
                && table.columns().stream()
                        .map(Column::name)
                        .anyMatch(name -> written.indexOf(name) >= 0
                                && found.indexOf(name) >= 0
                                && !ColumnValues.areSame(written.get(name), found.get(name)));
    }

    /** Returns the part of an update that writes such references, or null. */
    @Nullable
    ConnectorEvent referencesIn(ConnectorEvent event) {
        Table table = tables.get(event.key().collection());
        if (table == null || event.before() == null || event.after() == null) {
            return null;
        }
        RowChange change = new RowChange(table, event);
        Value.Struct part = Value.Struct.EMPTY;
        for (Column column : change.writtenColumns()) {
            if (keys.stream()
                    .anyMatch(key -> key.collection().equals(table.collection())
                            && key.columns().contains(column.name()))) {
                part = part.with(change.field(column), Value.NULL);
            }
        }
        return part.isEmpty() ? null : ConnectorEvents.narrow(event, part);
    }
}
