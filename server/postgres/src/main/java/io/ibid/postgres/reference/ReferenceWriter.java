package io.ibid.postgres.reference;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Author;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.SlotKey;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.SenderReceipt;
import io.ibid.core.store.record.Record;
import io.ibid.postgres.change.ConnectorEvents;
import io.ibid.postgres.reference.ReferenceMeaning.Holder;
import io.ibid.postgres.reference.ReferenceMeaning.Time;
import io.ibid.postgres.store.UnappliedInsert;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Who has written a reference, and what that writer knew. Immutable.
 *
 * @param ownActors a store has further authors after evictions
 * @param knownCommit the newest commit that the writer may have had
 * @param isRelayed whether that commit is only a relay's, or is unknown
 */
record ReferenceWriter(long hlc, Predicate<Actor> ownActors, long knownCommit, boolean isRelayed) {

    /** @param senders returns a test for the actors of a receipt's sender */
    static ReferenceWriter of(Dot dot, ConnectorEvent event, Function<SenderReceipt, Predicate<Actor>> senders) {
        Predicate<Actor> sameAuthor = actor -> Author.prefixOf(actor).equals(Author.prefixOf(dot.actor()));
        SenderReceipt receipt = event.receipt();
        if (receipt == null) {
            long commit = event.commit() == ConnectorEvents.COPY_COMMIT ? UnappliedInsert.REJECTING : event.commit();
            return new ReferenceWriter(
                    dot.hlc(), sameAuthor, commit - 1, event.origin() != ConnectorEvent.Origin.STORE);
        }
        Predicate<Actor> ofSender = senders.apply(receipt);
        boolean isSender = ofSender.test(dot.actor());
        return new ReferenceWriter(dot.hlc(), isSender ? ofSender : sameAuthor, receipt.commit(), !isSender);
    }

    boolean hasMade(UnappliedInsert insert) {
        return ownActors.test(insert.author());
    }

    /** @param trustsRelay whether an inserter is taken to have received what its relay had */
    Time timeOf(UnappliedInsert insert, boolean isListed, boolean trustsRelay) {
        boolean mayLagRelay =
                isRelayed && (hlc < insert.rejectedHlc() || (isListed && !trustsRelay && hasMade(insert)));
        if (knownCommit >= insert.rejectedCommit() && !mayLagRelay) {
            return isListed ? Time.AFTER_REJECTION : Time.AFTER_DISMISSAL;
        }
        return hlc < insert.hlc() ? Time.BEFORE_INSERT : Time.BEFORE_REJECTION;
    }

    /**
     * Returns what the writer knew of the row that has an insert's key.
     *
     * @param rivals all unapplied inserts of that key
     */
    Holder viewOf(Record row, UnappliedInsert insert, List<UnappliedInsert> rivals) {
        Document document = row.document();
        Slot inserts = Objects.requireNonNull(document.slots().get(SlotKey.EXIST));
        long shownSince = Long.MAX_VALUE;
        boolean hasRival = false;
        boolean isOwn = false;
        boolean showsRival = false;
        for (int i = 0; i < inserts.size(); i++) {
            Dot dot = inserts.dot(i);
            long arrived = document.arrivedAt(dot);
            // The document of a colliding insert becomes the other row by the rejection.
            OptionalLong undone = rivals.stream()
                    .filter(rival ->
                            rival.document().equals(row.key()) && rival.author().equals(Author.prefixOf(dot.actor())))
                    .mapToLong(UnappliedInsert::rejectedCommit)
                    .max();
            isOwn |= undone.isEmpty()
                    && ownActors.test(dot.actor())
                    && dot.hlc() <= hlc
                    && (!hasMade(insert) || dot.hlc() > insert.hlc());
            // Until the rejection, a document shows the latest insert that its reader has, even to the author of
            // another.
            if (dot.hlc() <= hlc && (arrived <= knownCommit || ownActors.test(dot.actor()))) {
                showsRival = undone.isPresent() && arrived <= knownCommit && knownCommit < undone.getAsLong();
            }
            hasRival |= undone.isPresent();
            shownSince = Math.min(shownSince, undone.isPresent() && dot.hlc() <= hlc ? undone.getAsLong() : arrived);
        }
        if (showsRival) {
            return Holder.UNSEEN;
        }
        if (isOwn) {
            return Holder.OWN;
        }
        // An upsert replaces the cell of the first insert.
        for (int i = 0; i < document.arrivals().size() && !hasRival; i++) {
            shownSince = Math.min(shownSince, document.arrivals().commit(i));
        }
        return knownCommit >= shownSince ? Holder.SEEN : Holder.UNSEEN;
    }
}
