package io.ibid.core.sync.send;

import io.ibid.core.store.read.Published;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.Ablation;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Validates the positions from which a remote peer asks to resume: a resume token, the checkpoint of an interrupted
 * lane, or the position of a parked subscription. A position is valid if its commit belongs to our history, no
 * tombstone after it was purged, and our filter has not changed. Stateless.
 */
final class Resumption {

    private Resumption() {}

    /**
     * Returns the RESET that rejects the token; null if the token is valid or there is none. If it affects a query
     * that the token covers, no other query stays live, since that would show changes before those that they depend on.
     */
    static Message.@Nullable Reset checkToken(
            Message.Resume resume,
            RemotePeer remote,
            List<RemoteSubscription> subscriptions,
            FilterTags tags,
            Published snapshot) {
        if (resume.commit() == 0) {
            return null;
        }
        Message.Reset.Reason reason = checkHistory(resume, snapshot);
        if (reason != null) {
            return new Message.Reset(reason, List.of());
        }
        SortedSet<String> collections = collectionsOf(subscriptions);
        SortedSet<String> rejected = tags.withOtherReadRules(resume.tags());
        List<String> purged = Ablation.KEEP_EXPIRED_RESUME_TOKENS.isOn()
                ? List.of()
                : snapshot.reapedSince(resume.commit(), collections);
        rejected.addAll(purged);
        if (rejected.isEmpty()) {
            return null;
        }
        SortedSet<String> covered = collectionsOf(RemoteSubscription.withIds(subscriptions, resume.queries()));
        boolean sparesToken = collections != null && covered != null && Collections.disjoint(covered, rejected);
        // After RESET(rights), a server reconciles only the named collections, so the token must cover the others.
        boolean hasNewWildcard = collections == null && covered != null;
        if (!sparesToken && purged.isEmpty() && !hasNewWildcard) {
            return new Message.Reset(Message.Reset.Reason.RIGHTS, List.copyOf(tags.changedSince(resume.tags())));
        }
        return new Message.Reset(
                purged.isEmpty() ? Message.Reset.Reason.FILTER : Message.Reset.Reason.REAPED,
                sparesToken ? List.copyOf(rejected) : List.of());
    }

    private static Message.Reset.@Nullable Reason checkHistory(Message.Resume resume, Published snapshot) {
        if (!resume.storeId().equals(snapshot.storeId())) {
            return Message.Reset.Reason.STORE;
        }
        if (resume.commit() > snapshot.commitId()) {
            return Message.Reset.Reason.AHEAD;
        }
        OptionalInt chain = snapshot.chainTail(resume.commit());
        if (chain.isEmpty()) {
            return Message.Reset.Reason.OLD;
        }
        return chain.getAsInt() == resume.chain() || Ablation.SKIP_COMMIT_CHAIN_CHECK.isOn()
                ? null
                : Message.Reset.Reason.CHAIN;
    }

    /** Returns whether the lane was read at a commit that our history lacks, which proves a restore. */
    static boolean isOfLostHistory(Message.LaneCheckpoint checkpoint, Published snapshot) {
        if (checkpoint.readAt() > snapshot.commitId()) {
            return true;
        }
        OptionalInt chain = snapshot.chainTail(checkpoint.readAt());
        return chain.isPresent() && chain.getAsInt() != checkpoint.chain();
    }

    /** Returns whether the interrupted lane of these subscriptions may continue from its checkpoint. */
    static boolean mayResumeLane(
            Message.BackfillOffer backfill,
            List<RemoteSubscription> subscriptions,
            FilterTags tags,
            Published snapshot) {
        Message.LaneCheckpoint checkpoint = backfill.checkpoint();
        SortedSet<String> collections = collectionsOf(subscriptions);
        return !subscriptions.isEmpty()
                && (checkpoint.commit() > 0 || checkpoint.document() == null) // commit 0 has no documents
                && checkpoint.commit() <= checkpoint.readAt()
                && isIntactAfter(checkpoint.readAt(), checkpoint.chain(), collections, snapshot)
                && (Ablation.RESUME_AFTER_FILTER_CHANGE.isOn() || tags.areUnchanged(backfill.tags(), collections));
    }

    /**
     * Returns whether a subscription that the remote peer had parked may continue from the position at which it was
     * cancelled.
     */
    static boolean mayResumeParked(Message.Position parked, String collection, FilterTags tags, Published snapshot) {
        return parked.commit() != 0
                && isIntactAfter(parked.commit(), parked.chain(), new TreeSet<>(List.of(collection)), snapshot)
                && parked.tag() == tags.tagOf(collection);
    }

    /**
     * Returns whether the commit belongs to our history, and the collections (null: all) still have every tombstone
     * written after it.
     */
    private static boolean isIntactAfter(
            long commit, int chain, @Nullable SortedSet<String> collections, Published snapshot) {
        return commit <= snapshot.commitId()
                && snapshot.chainTail(commit).equals(OptionalInt.of(chain))
                && snapshot.reapedSince(commit, collections).isEmpty();
    }

    private static @Nullable SortedSet<String> collectionsOf(List<RemoteSubscription> subscriptions) {
        LaneSubscriptions index = new LaneSubscriptions();
        index.addAll(subscriptions);
        return index.collections();
    }
}
