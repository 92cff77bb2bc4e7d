package io.ibid.postgres.store;

import io.ibid.core.crdt.Actor;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.DocumentId;
import io.ibid.postgres.change.ConnectorEvents;
import io.ibid.postgres.change.RejectionListing;

/**
 * An insert that waits or was rejected, and that other writes may reference. Immutable.
 *
 * @param sequence as in the id of its rejection
 * @param author see {@link ConnectorEvents#authorOf}
 * @param rejectedCommit the commit that has undone it, or {@link #WAITING} or {@link #REJECTING}
 * @param rejectedHlc the time of that commit, or 0
 * @param retriedHlc the time of the insert that a retry has made of it, or 0
 */
public record UnappliedInsert(
        DocumentKey document,
        long sequence,
        Actor author,
        long hlc,
        long rejectedCommit,
        long rejectedHlc,
        long retriedHlc) {
    public static final long WAITING = Long.MAX_VALUE;

    /** The push in flight rejects it, so nobody knows that yet. */
    public static final long REJECTING = Long.MAX_VALUE - 1;

    public static boolean isInsert(ConnectorEvent event) {
        return event.before() == null && event.after() != null && !event.isHusk();
    }

    public static UnappliedInsert of(long sequence, ConnectorEvent insert, long rejectedCommit, long rejectedHlc) {
        return new UnappliedInsert(
                insert.key(),
                sequence,
                ConnectorEvents.authorOf(insert),
                ConnectorEvents.timeOf(insert),
                rejectedCommit,
                rejectedHlc,
                0);
    }

    public boolean waits() {
        return rejectedCommit == WAITING;
    }

    public DocumentId rejection() {
        return RejectionListing.idOf(document, sequence);
    }

    public UnappliedInsert retriedAt(long retryHlc) {
        return new UnappliedInsert(document, sequence, author, hlc, rejectedCommit, rejectedHlc, retryHlc);
    }

    byte[] encode() {
        return new ByteWriter(96)
                .text(document.collection())
                .blob(document.id().bytes())
                .fixed64(sequence)
                .bytes(author.bytes())
                .fixed64(hlc)
                .fixed64(rejectedCommit)
                .fixed64(rejectedHlc)
                .fixed64(retriedHlc)
                .toByteArray();
    }

    public static UnappliedInsert decode(ByteReader in) {
        return new UnappliedInsert(
                new DocumentKey(in.text(), DocumentId.ofBytes(in.blob())),
                in.fixed64(),
                Actor.of(in.bytes(Actor.LENGTH)),
                in.fixed64(),
                in.fixed64(),
                in.fixed64(),
                in.fixed64());
    }
}
