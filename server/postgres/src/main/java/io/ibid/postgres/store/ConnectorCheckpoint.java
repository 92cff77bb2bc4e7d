package io.ibid.postgres.store;

import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.Outbox;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.FeedKeys;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;
import io.ibid.server.http.Fields;
import org.jspecify.annotations.Nullable;

/**
 * A connector's progress, which is stored in the same batch as the documents that it covers.
 *
 * @param generation names the history of the feed's sequence numbers, here and in {@code ibid.positions}
 * @param confirmed the documents include PostgreSQL's outcome of every event before this position
 * @param rejections the number of rejections since the connector's creation
 * @param copyEnd the last sequence number at the end of a copy that may have added events. The events up to it
 *     count as one {@code LargeCommit}
 * @param inheritedEnd the last event that this generation has inherited. PostgreSQL may have applied those up to it
 * @param copy null unless a copy is due. Once that has copied rows, {@code pull} is the start of its slot
 */
public record ConnectorCheckpoint(
        String generation,
        PullPosition pull,
        Outbox.Position confirmed,
        long rejections,
        long copyEnd,
        long inheritedEnd,
        @Nullable CopyPlan copy) {

    public long lsn() {
        return pull.lsn();
    }

    public ConnectorCheckpoint withPull(PullPosition position) {
        return new ConnectorCheckpoint(generation, position, confirmed, rejections, copyEnd, inheritedEnd, copy);
    }

    public ConnectorCheckpoint withConfirmed(Outbox.Position position) {
        if (confirmed.isAfter(position)) {
            throw new AssertionError("the confirmed position would go back from " + confirmed + " to " + position);
        }
        return new ConnectorCheckpoint(generation, pull, position, rejections, copyEnd, inheritedEnd, copy);
    }

    /** Begins a generation that inherits the pending events up to a sequence number. */
    public ConnectorCheckpoint inheritedBy(String newGeneration, long lastSequence) {
        return new ConnectorCheckpoint(newGeneration, pull, confirmed, rejections, copyEnd, lastSequence, copy);
    }

    public ConnectorCheckpoint withCopy(@Nullable CopyPlan plan) {
        return new ConnectorCheckpoint(generation, pull, confirmed, rejections, copyEnd, inheritedEnd, plan);
    }

    public ConnectorCheckpoint withCopyEnd(long sequence) {
        return new ConnectorCheckpoint(generation, pull, confirmed, rejections, sequence, inheritedEnd, copy);
    }

    ConnectorCheckpoint withMoreRejections(long count) {
        return new ConnectorCheckpoint(generation, pull, confirmed, rejections + count, copyEnd, inheritedEnd, copy);
    }

    SidePut toSidePut(int feed) {
        Value.Struct fields = pull.encode()
                .put("generation", Value.of(generation))
                .put("sequence", Value.of(confirmed.sequence()))
                .put("offset", Value.of(confirmed.offset()))
                .put("rejections", Value.of(rejections))
                .put("copyEnd", Value.of(copyEnd))
                .put("inheritedEnd", Value.of(inheritedEnd))
                .put("copy", copy == null ? Value.NULL : copy.encode())
                .build();
        return new SidePut(FeedKeys.checkpoint(feed), Cbor.encode(fields));
    }

    /** Returns null if the feed is deleted, or a salvage has dropped the checkpoint. */
    public static @Nullable ConnectorCheckpoint read(Image image, int feed) {
        byte[] stored = image.snapshot().get(FeedKeys.checkpoint(feed));
        if (stored == null) {
            return null;
        }
        ByteReader in = new ByteReader(stored);
        in.varint(); // the commit, with which each side put begins
        Fields fields = new Fields((Value.Struct) Cbor.read(in));
        return new ConnectorCheckpoint(
                fields.text("generation"),
                PullPosition.decode(fields),
                new Outbox.Position(number(fields, "sequence"), number(fields, "offset")),
                number(fields, "rejections"),
                fields.has("copyEnd") ? number(fields, "copyEnd") : 0,
                fields.has("inheritedEnd") ? number(fields, "inheritedEnd") : 0,
                fields.has("copy") ? CopyPlan.decode(new Fields(fields.object("copy"))) : null);
    }

    private static long number(Fields fields, String name) {
        return ((Value.Int) fields.get(name)).value();
    }
}
