package io.ibid.core.store.decision;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Arrivals;
import io.ibid.core.crdt.Author;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.UserMark;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.hidden.DeliveryStatus;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.image.ChangeScan;
import io.ibid.core.store.image.ChangeValue;
import io.ibid.core.store.image.Eviction;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which stored documents of a snapshot have changes that this store must still deliver. EVICT, logins and the
 * status all use this class. Confined to one thread.
 */
public final class OwnChanges {
    private final Published state;
    private final Image image;
    private final DeliveryStatus delivery;

    private @Nullable Author epochAuthor;
    private @Nullable Long inheritedUpTo;

    /** Derived on first use. */
    private @Nullable Predicate<Actor> allActors;

    public OwnChanges(Published state, DeliveryStatus delivery) {
        this.state = state;
        this.image = state.image();
        this.delivery = delivery;
    }

    /** Whether a stored document or tombstone has an undelivered change. Returns true if that is uncertain. */
    public boolean isUndelivered(Record record) {
        String collection = record.key().collection();
        if (!delivery.isExpected(collection) || delivery.isSettled(record, record.commit())) {
            return false;
        }
        ChangeValue entry = ChangeValue.of(image, record);
        StoreId origin = entry.origin(image.names());
        if (origin != null && delivery.endsAt(origin, collection)) {
            return false; // the origin has the whole document
        }
        if (!entry.isReceived() || delivery.answersForAllAuthors()) {
            return !record.isLocalSeed();
        }
        // Until a restored store's inherited commits are delivered, any event may be from one of its former actors.
        long commit = Math.max(newestOwnCommit(record, entry), inheritedUpTo());
        return commit > 0 && !delivery.isSettled(record, commit);
    }

    /**
     * Whether a neighbour or a login has brought back what only earlier users have written here. The events are then none
     * of the present user's work: their author's copy delivers them, unless a server has them already.
     */
    private boolean hasReturnedAfterItsAuthor(Record record, ChangeValue entry, VersionVector own) {
        long since = entry.isReceived() && entry.ownCommit() == 0 ? LoginTable.presentSince(image) : 0;
        LoginTable.User user = since > 0 ? LoginTable.present(image) : null;
        if (user == null
                || !delivery.endsAtServer(record.key().collection())
                || state.retained().get(record.key()) != null) {
            return false;
        }
        UserMark mark = UserMark.of(user.id());
        return IntStream.range(0, own.size()).noneMatch(i -> mark.isOn(own.hlc(i)));
    }

    /**
     * Whether this store has changed the document, but only before the present user came. A change of user hides all
     * undelivered work, so these changes were delivered at that time.
     */
    public static boolean areOfEarlierUsers(Image image, Record record) {
        long commit = ChangeValue.of(image, record).lastOwnCommit(record);
        return commit > 0 && commit <= LoginTable.presentSince(image);
    }

    /** Visits the undelivered documents and tombstones of the users' collections, until the visitor returns false. */
    public void forEachUndelivered(Predicate<Record> visitor) {
        for (String collection : state.collections()) {
            if (DocumentKey.isOfUsers(collection) && !delivery.isLocal(collection) && !visit(collection, visitor)) {
                return;
            }
        }
    }

    private boolean visit(String collection, Predicate<Record> visitor) {
        try (ChangeScan scan =
                state.changes(new TreeSet<>(List.of(collection)), delivery.settledUpTo(collection), null)) {
            for (ChangeEntry entry = scan.next(); entry != null; entry = scan.next()) {
                StoreId origin = entry.origin();
                boolean isDelivered = entry.evicted() || (origin != null && delivery.endsAt(origin, collection));
                Record record = isDelivered ? null : state.record(entry.key());
                if (record != null && isUndelivered(record) && !visitor.test(record)) {
                    return false;
                }
            }
        }
        return true;
    }

    /**
     * Returns the version that a remote peer must have for this store's changes of a document or copy to be delivered.
     */
    public VersionVector versionToDeliver(Record record) {
        VersionVector own = delivery.answersForAllAuthors() ? VersionVector.EMPTY : ownEntries(record);
        return own.isEmpty() ? record.vv() : own;
    }

    private VersionVector ownEntries(Record record) {
        Author author = author(record.key());
        VersionVector vv = record.vv();
        VersionVector own = VersionVector.EMPTY;
        for (int i = 0; i < vv.size(); i++) {
            if (isOwn(vv.actor(i), author)) {
                own = own.with(new Dot(vv.hlc(i), vv.actor(i)));
            }
        }
        return own;
    }

    /** Whether a stored document has an undelivered change by any author that arrived at or before this commit. */
    boolean hasUndeliveredUpTo(Record record, long commit) {
        if (record.commit() <= commit) {
            return true;
        }
        Document document = record.document();
        long own = newestOwnCommit(record, ChangeValue.of(image, record));
        long newest = Math.max(own <= commit ? own : 0, document.reapCommit() <= commit ? document.reapCommit() : 0);
        Arrivals arrivals = document.arrivals();
        for (int i = 0; i < arrivals.size(); i++) {
            if (arrivals.commit(i) <= commit) {
                newest = Math.max(newest, arrivals.commit(i));
            }
        }
        return newest > 0 && !delivery.isSettled(record, newest);
    }

    /**
     * Returns the commit of this store's newest event in the document; 0 for none. An overwritten event counts too,
     * because the remote peer that has overwritten it may never deliver its change. Seeding an INITIAL document is no
     * such event.
     */
    private long newestOwnCommit(Record record, ChangeValue entry) {
        VersionVector own = ownEntries(record);
        if (own.isEmpty() || hasReturnedAfterItsAuthor(record, entry, own)) {
            return 0;
        }
        return entry.ownCommit() > 0 ? entry.ownCommit() : newestLiveOwnCommit(record);
    }

    /**
     * Estimates that commit for an entry that lacks it, such as one of an earlier release. The document records it only
     * for events that still have an effect.
     */
    private long newestLiveOwnCommit(Record record) {
        Document document = record.document();
        Author author = author(record.key());
        VersionVector reap = document.reap();
        long newest =
                IntStream.range(0, reap.size()).anyMatch(i -> isOwn(reap.actor(i), author)) ? document.reapCommit() : 0;
        Arrivals arrivals = document.arrivals();
        for (int i = 0; i < arrivals.size(); i++) {
            if (isOwn(arrivals.dot(i).actor(), author)) {
                newest = Math.max(newest, arrivals.commit(i));
            }
        }
        return newest;
    }

    /**
     * An eviction or a new epoch gives a document another author, and the events of the former ones are still this
     * store's.
     */
    private boolean isOwn(Actor actor, Author author) {
        return author.owns(actor) || allActors().test(actor);
    }

    private Predicate<Actor> allActors() {
        if (allActors == null) {
            allActors = image.identity().actors();
        }
        return allActors;
    }

    private long inheritedUpTo() {
        if (inheritedUpTo == null) {
            inheritedUpTo = Metadata.inheritedUpTo(image.snapshot());
        }
        return inheritedUpTo;
    }

    private Author author(DocumentKey key) {
        if (epochAuthor == null) {
            epochAuthor = image.identity().author();
        }
        return Eviction.stubOf(image.eviction(image.collection(key.collection()), key.id()))
                .lastAuthor(epochAuthor);
    }
}
