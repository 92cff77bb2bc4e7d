package io.ibid.core.store.decision;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Arrivals;
import io.ibid.core.crdt.Authorship;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.image.ChangeScan;
import io.ibid.core.store.image.ChangeValue;
import io.ibid.core.store.image.Eviction;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.image.Stub;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.threshold.StoreThreshold;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides which stored documents of a snapshot have changes that this store must still deliver. EVICT, logins and the status all ask here.
 * Confined to one thread.
 */
public final class OwnChanges {
    private final Published state;
    private final Image image;
    private final DeliveryStatus delivery;

    private @Nullable Actor epochActor;
    private @Nullable Long inheritedUpTo;

    /** Derived on first use. */
    private @Nullable Set<Actor> allActors;

    public OwnChanges(Published state, DeliveryStatus delivery) {
        this.state = state;
        this.image = state.image();
        this.delivery = delivery;
    }

    /** Whether a stored document or tombstone has an undelivered change. In doubt it has. */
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
            return true;
        }
        long commit = newestOwnCommit(record);
        return commit > 0 && !delivery.isSettled(record, commit);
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

    /** The version that a remote peer must have for this store's changes of a document or copy to be delivered. */
    public VersionVector versionToDeliver(Record record) {
        VersionVector own = delivery.answersForAllAuthors() ? VersionVector.EMPTY : ownEntries(record);
        return own.isEmpty() ? record.vv() : own;
    }

    private VersionVector ownEntries(Record record) {
        Set<Actor> actors = allActors;
        if (actors == null) {
            Metadata.Identity identity = image.identity();
            actors = Authorship.actors(
                    identity.deviceKey(),
                    identity.storeId().bytes(),
                    identity.epoch() + 1,
                    StoreThreshold.CROWDED_DOCUMENT_ACTORS.intValue());
            allActors = actors;
        }
        Actor author = author(record.key());
        VersionVector vv = record.vv();
        VersionVector own = VersionVector.EMPTY;
        for (int i = 0; i < vv.size(); i++) {
            if (actors.contains(vv.actor(i)) || vv.actor(i).equals(author)) {
                own = own.with(new Dot(vv.hlc(i), vv.actor(i)));
            }
        }
        return own;
    }

    /** Whether a stored document has an undelivered change that it got at or before this commit, whoever made it. */
    boolean hasUndeliveredUpTo(Record record, long commit) {
        if (record.commit() <= commit) {
            return true;
        }
        Document document = record.document();
        long newest = document.reapCommit() <= commit ? document.reapCommit() : 0;
        Arrivals arrivals = document.arrivals();
        for (int i = 0; i < arrivals.size(); i++) {
            if (arrivals.commit(i) <= commit) {
                newest = Math.max(newest, arrivals.commit(i));
            }
        }
        return newest > 0 && !delivery.isSettled(record, newest);
    }

    /**
     * The commit of this store's newest event that still has an effect on the document; 0 for none. Any event that a restored store has
     * inherited may be its own.
     */
    private long newestOwnCommit(Record record) {
        Document document = record.document();
        Actor author = author(record.key());
        long inherited = inheritedUpTo();
        long newest =
                document.reap().get(author) != 0 || document.reapCommit() <= inherited ? document.reapCommit() : 0;
        Arrivals arrivals = document.arrivals();
        for (int i = 0; i < arrivals.size(); i++) {
            if (arrivals.dot(i).actor().equals(author) || arrivals.commit(i) <= inherited) {
                newest = Math.max(newest, arrivals.commit(i));
            }
        }
        return newest;
    }

    private long inheritedUpTo() {
        if (inheritedUpTo == null) {
            inheritedUpTo = Metadata.inheritedUpTo(image.snapshot());
        }
        return inheritedUpTo;
    }

    private Actor author(DocumentKey key) {
        Stub.Lineage lineage = Eviction.stubOf(image.eviction(image.collection(key.collection()), key.id()))
                .lineage();
        return lineage == null ? epochActor() : lineage.actor();
    }

    private Actor epochActor() {
        if (epochActor == null) {
            Metadata.Identity identity = image.identity();
            epochActor = Actor.derive(identity.deviceKey(), identity.storeId().bytes(), identity.epoch());
        }
        return epochActor;
    }
}
