package io.ibid.core.store.image;

import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.MalformedException;
import org.jspecify.annotations.Nullable;

/**
 * The bounds of one feed's queue of events. Events are numbered without gaps, and {@code swept <= first <= next}. Those
 * from {@code first} on are pending. Those before it are delivered or dropped, and stay on disk until a sweep reaches
 * them. Immutable.
 *
 * @param swept the sequence number of the oldest event on disk
 * @param dropped how many pending events were skipped, or replaced by a {@code requeryRequired}
 * @param backfill null if there was none, or once it has ended
 */
public record Outbox(
        long swept,
        Position first,
        Position next,
        long dropped,
        @Nullable Backfill backfill) {

    public static final Outbox EMPTY = new Outbox(0, Position.START, Position.START, 0, null);

    /**
     * The position before an event.
     *
     * @param sequence the number of earlier events
     * @param offset their total size
     */
    public record Position(long sequence, long offset) {
        public static final Position START = new Position(0, 0);

        public Position after(FeedEvent event) {
            return new Position(sequence + 1, offset + event.sizeBytes());
        }

        public boolean isAfter(Position other) {
            return sequence > other.sequence;
        }
    }

    /**
     * The documents that the feed has yet to report as they were at its creation.
     *
     * @param commit the newest commit at that time
     * @param from the least key of such a document
     */
    @SuppressWarnings("ArrayRecordComponent")
    public record Backfill(long commit, byte[] from) {}

    public long pendingEvents() {
        return next.sequence - first.sequence;
    }

    public long pendingBytes() {
        return next.offset - first.offset;
    }

    public long deliveredEvents() {
        return first.sequence - dropped;
    }

    /** Returns the number of delivered or dropped events that are still on disk. */
    public long garbageEvents() {
        return first.sequence - swept;
    }

    /** Whether the pending events stay within a size if this one is added. An empty outbox accepts any event. */
    public boolean hasCapacityFor(FeedEvent event, long bytesMax) {
        return pendingEvents() == 0 || pendingBytes() + event.sizeBytes() <= bytesMax;
    }

    public Outbox appended(FeedEvent event) {
        return new Outbox(swept, first, next.after(event), dropped, backfill);
    }

    /**
     * Returns the outbox without the events before the position. It is unchanged if these were dropped in the meantime.
     */
    public Outbox acknowledged(Position position) {
        return position.isAfter(first) ? new Outbox(swept, position, next, dropped, backfill) : this;
    }

    /** As {@link #acknowledged}, but the last event before the position counts as dropped. */
    public Outbox skipped(Position position) {
        return position.isAfter(first) ? new Outbox(swept, position, next, dropped + 1, backfill) : this;
    }

    /** Returns the outbox without its pending events and its backfill. */
    public Outbox cleared() {
        return new Outbox(swept, next, next, dropped + pendingEvents(), null);
    }

    public Outbox sweptBy(long events) {
        return new Outbox(swept + events, first, next, dropped, backfill);
    }

    public Outbox withBackfill(@Nullable Backfill rest) {
        return new Outbox(swept, first, next, dropped, rest);
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter(48)
                .varint(swept)
                .varint(first.sequence)
                .varint(first.offset)
                .varint(next.sequence)
                .varint(next.offset)
                .varint(dropped);
        if (backfill != null) {
            out.varint(backfill.commit).blob(backfill.from);
        }
        return out.toByteArray();
    }

    /** @throws MalformedException unless {@link #encode} wrote the bytes */
    static Outbox decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        Outbox outbox = new Outbox(
                in.varint(),
                new Position(in.varint(), in.varint()),
                new Position(in.varint(), in.varint()),
                in.varint(),
                in.remaining() == 0 ? null : new Backfill(in.varint(), in.blob()));
        in.expectEnd();
        if (outbox.garbageEvents() < 0 || outbox.pendingEvents() < 0 || outbox.pendingBytes() < 0) {
            throw new MalformedException("the positions of the outbox are out of order");
        }
        return outbox;
    }
}
