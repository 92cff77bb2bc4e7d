package io.ibid.postgres.session;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Dot;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FieldWrite;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Path;
import io.ibid.postgres.change.ColumnValues;
import io.ibid.postgres.change.PendingChange;
import io.ibid.postgres.change.Refusal;
import io.ibid.postgres.change.RowChange;
import io.ibid.postgres.store.WriteNotes;
import io.ibid.postgres.table.Column;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * Entries of the {@link PushLedger} that tell a rejected write from an applied one. They count as the writes of an actor
 * that is derived from the rejected dot. The entry of a field has the event's sequence number as its epoch, and the rejected
 * increment or 0 as its total. Stateless.
 */
public final class RejectionMarks {
    /** No column has a NUL in its name. */
    private static final Path RETRIED = Path.of("\0retried");

    private RejectionMarks() {}

    /** Returns the marks of a refused event, or of its refused part. They replace those of an earlier time. */
    public static PushLedger.Matched ofRejection(PendingChange change, Refusal refusal, long nowMs) {
        ConnectorEvent whole = change.change().event();
        RowChange refused = new RowChange(change.change().table(), refusal.refusedOf(whole));
        List<FieldWrite> marks = new ArrayList<>();
        for (Path field : fieldsOf(refused)) {
            Column column = field.depth() == 0 ? null : refused.table().column(field.key(0));
            Long increment = column == null ? null : refused.increment(column);
            for (FieldWrite write :
                    increment == null ? writesTo(whole, field) : WriteNotes.sharesOf(whole, field, increment)) {
                long amount = increment == null
                        ? 0
                        : Objects.requireNonNull(write.share()).after();
                if (increment == null || amount != 0) {
                    marks.add(new FieldWrite(
                            field,
                            new Dot(nowMs, actorOf(write.dot())),
                            new FieldWrite.Share(change.sequence(), 0, 0, amount)));
                }
            }
        }
        return new PushLedger.Matched(change.key(), marks, List.of());
    }

    public static PushLedger.Matched ofRetry(ConnectorEvent rejected) {
        return new PushLedger.Matched(
                rejected.key(),
                rejected.writes().stream().map(write -> retryOf(write.dot())).toList(),
                List.of());
    }

    /** Returns the write whose entry exists if the rejection of a dot was retried. */
    public static FieldWrite retryOf(Dot dot) {
        return rejectionOf(dot, RETRIED);
    }

    /** Returns the write whose entry exists if a dot's write to a field was rejected. */
    public static FieldWrite rejectionOf(Dot dot, Path field) {
        return new FieldWrite(field, new Dot(1, actorOf(dot)), new FieldWrite.Share(0, 0, 0, 0));
    }

    /** Returns the changed fields of an update or a husk, or else the root. */
    private static List<Path> fieldsOf(RowChange change) {
        return change.event().after() == null
                        || change.isCollision()
                        || (change.isInsert() && !change.event().isHusk())
                ? List.of(Path.ROOT)
                : changedFields(change);
    }

    public static List<Path> changedFields(RowChange change) {
        return change.table().columns().stream()
                .filter(column -> !ColumnValues.areSame(change.oldValue(column), change.newValue(column)))
                .map(column -> Path.of(change.field(column)))
                .toList();
    }

    /** The event of a statement names only one of its assigned paths, so its dots stand for each. */
    public static List<FieldWrite> writesTo(ConnectorEvent event, Path field) {
        return event.writes().stream()
                .filter(write -> event.origin() == ConnectorEvent.Origin.STORE
                        || (field.depth() == 0
                                ? write.path().depth() == 0
                                : write.path().startsWith(field)))
                .toList();
    }

    private static Actor actorOf(Dot dot) {
        UUID hash = UUID.nameUUIDFromBytes(
                new ByteWriter(32).fixed64(dot.hlc()).bytes(dot.actor().bytes()).toByteArray());
        return new Actor(hash.getMostSignificantBits(), hash.getLeastSignificantBits());
    }
}
