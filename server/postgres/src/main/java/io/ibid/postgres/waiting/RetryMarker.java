package io.ibid.postgres.waiting;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FeedEvent;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.ColumnValues;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An event that stands for another attempt of a {@code WaitingWrite}. So that attempt has a sequence number, and applies
 * once like any other event. It changes no field, and so has no effect in a rebase. Immutable.
 *
 * @param sequence the waiting write's
 * @param bytes its size, by which the marker counts in a batch
 * @param isLast whether the write is rejected unless this attempt applies it
 */
public record RetryMarker(long sequence, long bytes, boolean isLast) {
    /** No column has a NUL in its name. */
    private static final String SEQUENCE = "\0sequence";

    private static final String BYTES = "\0bytes";
    private static final String IS_LAST = "\0last";

    /** Returns null for the event of a write, whose document has an id. */
    public static @Nullable RetryMarker of(ConnectorEvent event) {
        Value.Struct after = event.after();
        return event.origin() == ConnectorEvent.Origin.STORE
                        && after != null
                        && after.get(SEQUENCE) instanceof Value.Int(long sequence)
                        && after.get(BYTES) instanceof Value.Int(long bytes)
                        && after.indexOf(ColumnValues.ID) < 0
                ? new RetryMarker(sequence, bytes, after.get(IS_LAST).equals(Value.of(true)))
                : null;
    }

    /** Returns the size of the write that an event of the feed brings. */
    public static long sizeOf(FeedEvent stored, ConnectorEvent decoded) {
        RetryMarker marker = of(decoded);
        return marker == null ? stored.sizeBytes() : marker.bytes();
    }

    /** Keeps the write's commit, so that writes which are valid only together are attempted together. */
    ConnectorEvent toEvent(ConnectorEvent write) {
        Value.Struct fields = Value.Struct.builder()
                .put(SEQUENCE, Value.of(sequence))
                .put(BYTES, Value.of(bytes))
                .put(IS_LAST, Value.of(isLast))
                .build();
        return new ConnectorEvent(
                write.commit(), write.key(), fields, fields, false, ConnectorEvent.Origin.STORE, List.of());
    }
}
