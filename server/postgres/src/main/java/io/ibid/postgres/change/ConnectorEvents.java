package io.ibid.postgres.change;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Author;
import io.ibid.core.crdt.UndoActors;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FieldWrite;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads the time and the author of a {@link ConnectorEvent}, and narrows it to some columns. Stateless. */
public final class ConnectorEvents {
    /**
     * The commit number of all events of a copy, which no write has. So the push treats them as one commit, and retries
     * a refused one after the others: the deletion of a row comes before those of the rows that reference it.
     */
    public static final long COPY_COMMIT = 0;

    private ConnectorEvents() {}

    /**
     * Returns the time of an insert, or else of the event's last write. The events of a copy have no order, and all get
     * the time 0.
     */
    public static long timeOf(ConnectorEvent event) {
        FieldWrite write = event.commit() == COPY_COMMIT ? null : decisiveWrite(event);
        return write == null ? 0 : write.dot().hlc();
    }

    /** As the other {@code timeOf}, but the entries of a log keep the order of their writing in a copy too. */
    public static long timeOf(RowChange change) {
        FieldWrite entry = change.table().isLog() && change.isInsert() ? decisiveWrite(change.event()) : null;
        return entry == null ? timeOf(change.event()) : entry.dot().hlc();
    }

    /** Returns what all actors of the writing device have in common. */
    public static Actor deviceOf(ConnectorEvent event) {
        FieldWrite write = decisiveWrite(event);
        return write == null ? Actor.ZERO : Author.prefixOf(write.dot().actor());
    }

    /** Like {@link #deviceOf}, but {@link Actor#ZERO} for a copy, a resync and an undo, which write for others. */
    public static Actor authorOf(ConnectorEvent event) {
        Actor device = deviceOf(event);
        return event.commit() == COPY_COMMIT || UndoActors.contains(device) ? Actor.ZERO : device;
    }

    private static @Nullable FieldWrite decisiveWrite(ConnectorEvent event) {
        FieldWrite last = null;
        for (FieldWrite write : event.writes()) {
            if (event.before() == null && write.path().depth() == 0) {
                return write;
            }
            if (last == null || write.dot().hlc() > last.dot().hlc()) {
                last = write;
            }
        }
        return last;
    }

    /** Returns the update that writes only a {@link Refusal#part} of an event. */
    public static ConnectorEvent narrow(ConnectorEvent event, Value.Struct part) {
        Value.Struct after = Objects.requireNonNull(event.after());
        Value.Struct before = after;
        for (String name : ColumnValues.names(part)) {
            Value old = event.before() == null
                    ? ColumnValues.UNKNOWN
                    : event.before().get(name);
            before = before.with(
                    name,
                    part.get(name) instanceof Value.Int(long increment)
                            ? ColumnValues.minus(after.get(name), increment)
                            : old);
        }
        List<FieldWrite> writes = event.writes().stream()
                .filter(write ->
                        write.path().depth() > 0 && part.indexOf(write.path().key(0)) >= 0)
                .toList();
        return new ConnectorEvent(event.commit(), event.key(), before, after, event.isHusk(), event.origin(), writes)
                .withReceipt(event.receipt())
                .withAttribution(event.attribution());
    }
}
