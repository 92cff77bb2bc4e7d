package io.ibid.core.store.hidden;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Arrivals;
import io.ibid.core.crdt.CounterStarts;
import io.ibid.core.crdt.Dot;
import io.ibid.core.store.image.Absences;
import io.ibid.core.store.image.ChangeValue;
import io.ibid.core.store.image.FormerIdentities;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.Loss;
import io.ibid.core.store.image.LossTable;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.threshold.Ablation;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a device must carry a document that it evicts: keep a copy until a server confirms it, although the
 * present user has no undelivered change in it. The device that wrote it may be gone, so a neighbour's copy proves
 * nothing. Confined to one thread.
 */
public final class Custody {
    private final Image image;
    private final DeliveryStatus delivery;

    /** Read on first use. */
    private @Nullable Set<DocumentKey> lostByServer;

    /** Derived on first use. */
    private @Nullable Predicate<Actor> ownActors;

    public Custody(Image image, DeliveryStatus delivery) {
        this.image = image;
        this.delivery = delivery;
    }

    /**
     * Whether a user's copy has changes of other devices that a server may lack although it has this store's events. Those
     * events have travelled with all that the document had by then, so only later arrivals count. If a neighbour has returned
     * the events after an eviction, their commit hides that order, and only the mark tells that a unit came last.
     */
    public boolean outlastsOwnEvents(HiddenCopies.Copy copy) {
        if (copy.isCarried() || Ablation.NO_CUSTODY.isOn()) {
            return false;
        }
        Arrivals arrivals = copy.record().document().arrivals();
        long newestOwn = 0;
        long newestOfOthers = 0;
        for (int i = 0; i < arrivals.size(); i++) {
            if (isOwn(arrivals.dot(i))) {
                newestOwn = Math.max(newestOwn, arrivals.commit(i));
            } else if (!CounterStarts.isShared(arrivals.dot(i))) {
                newestOfOthers = Math.max(newestOfOthers, arrivals.commit(i));
            }
        }
        return Math.max(newestOfOthers, MergeMarks.commitOf(image, copy.record().key())) > newestOwn;
    }

    /**
     * Whether a version with a user's work also has changes of other devices or users that no server is known to have. The
     * two cannot be separated, because a version lacks the values that its writes have replaced.
     *
     * @param confirmedUpTo a server has stored this device's work up to this commit, or keeps it for a review
     */
    public boolean hasUnconfirmedChangesOfOthers(Record record, int user, long confirmedUpTo) {
        if (MergeMarks.commitOf(image, record.key()) > confirmedUpTo
                || hasChangeOfOtherUser(record, user, confirmedUpTo)) {
            return appliesTo(record);
        }
        // A store of an earlier release, and a salvaged one, lack marks.
        if (!mayHaveChangesOfNeighbours(record)) {
            return false;
        }
        Arrivals arrivals = record.document().arrivals();
        for (int i = 0; i < arrivals.size(); i++) {
            if (arrivals.commit(i) > confirmedUpTo && isOfOtherDevice(arrivals.dot(i))) {
                return true;
            }
        }
        return false;
    }

    /** Another user's change is shown only once it is delivered, but a restored server may have lost it since. */
    private boolean hasChangeOfOtherUser(Record record, int user, long confirmedUpTo) {
        Absences absences = Absences.of(image, user);
        Arrivals arrivals = record.document().arrivals();
        return IntStream.range(0, arrivals.size())
                .anyMatch(i -> arrivals.commit(i) > confirmedUpTo
                        && absences.contains(arrivals.commit(i))
                        && isOwn(arrivals.dot(i)));
    }

    /**
     * Whether a remote peer has made the last change of a stored document, and no server is known to have the result. The
     * next local change ends this evidence, and so must leave a {@linkplain MergeMarks mark}.
     */
    public boolean endsWithUnconfirmedArrival(Record stored) {
        return mayHaveChangesOfNeighbours(stored)
                && ChangeValue.of(image, stored).isOfUnit()
                && mustCarry(stored)
                && stored.commit() > delivery.keptForReviewUpTo(stored.key());
    }

    private boolean mayHaveChangesOfNeighbours(Record record) {
        return delivery.hasHadNeighbours() && appliesTo(record);
    }

    /** Shared counter starts and INITIAL documents belong to no device. */
    private boolean isOfOtherDevice(Dot event) {
        return !CounterStarts.isShared(event) && !event.actor().isInitial() && !isOwn(event);
    }

    private boolean appliesTo(Record record) {
        return delivery.endsAtServer(record.key().collection())
                && !delivery.answersForAllAuthors()
                && !record.isLocalSeed()
                && !Ablation.NO_CUSTODY.isOn();
    }

    /** Whether no server is known to have a stored version that the app or a login evicts. */
    public boolean mustCarry(Record record) {
        DocumentKey key = record.key();
        if (!appliesTo(record)) {
            return false;
        }
        ChangeValue entry = ChangeValue.of(image, record);
        if (entry.lastOwnCommit(record) > 0 && (delivery.refusal(record) != null || isLostByServer(key))) {
            return true; // a restored server may lack even a version that came from it
        }

        StoreId origin = entry.origin(image.names());
        if ((origin != null && delivery.endsAt(origin, key.collection())) || isSignedByServer(entry)) {
            return false;
        }
        // Sync sends a version that this store has written even without the right, and learns of its refusal.
        // The refusal of another device's version holds back no commit, so that version would count as settled.
        return !delivery.isSettled(record, record.commit())
                || delivery.refusal(record) != null
                || (entry.isReceived() && !delivery.wasSentToServer(record));
    }

    private static boolean isSignedByServer(ChangeValue entry) {
        return entry.signed().stream()
                .anyMatch(version -> version.isCurrent() && !version.signature().isOfDevice());
    }

    private boolean isLostByServer(DocumentKey key) {
        if (lostByServer == null) {
            lostByServer = LossTable.documents(image.snapshot(), Loss.SERVER_ROLLBACK);
        }
        return lostByServer.contains(key);
    }

    private boolean isOwn(Dot event) {
        if (ownActors == null) {
            ownActors = FormerIdentities.actors(image);
        }
        return ownActors.test(event.actor());
    }
}
