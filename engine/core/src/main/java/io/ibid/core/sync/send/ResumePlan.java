package io.ibid.core.sync.send;

import io.ibid.core.sync.wire.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;

/**
 * Decides how each lane starts in response to RESUME, and why. {@link #lanes} changes nothing; the {@link Sender} acts
 * on its result.
 *
 * @param live the subscriptions that the resume token has put on the live lane
 * @param waiting the subscriptions that have no lane
 * @param wasReset whether RESET has rejected the token, wholly or in part
 * @param hasReopened whether live subscriptions have moved to a backfill lane, because a sync scope has opened
 * @param isFindingUnlisted whether this session must reconcile, to find documents that were set aside
 * @param isValid tests whether a lane of these subscriptions may continue from an offered checkpoint
 */
record ResumePlan(
        Message.Resume resume,
        List<RemoteSubscription> live,
        List<RemoteSubscription> waiting,
        boolean wasReset,
        boolean hasReopened,

        boolean isFindingUnlisted,
        BiPredicate<Message.BackfillOffer, List<RemoteSubscription>> isValid) {

    enum Lane {
        LIVE,
        /** The backfill lane of the collections whose sync scope has opened. */
        REOPENED,
        /** A new backfill lane. */
        BACKFILL
    }

    /** Why a lane starts where it does. Only {@link #CHECKPOINT} continues an interrupted transfer. */
    enum Reason {
        CHECKPOINT,
        /** The remote peer offers no checkpoint for the lane, or none that is valid. */
        NO_VALID_CHECKPOINT,
        TOKEN_RESET,
        SCOPE_OPENED,

        /** A lane that resumes is not reconciled. */
        MUST_RECONCILE
    }

    /**
     * @param joining the waiting subscriptions that the lane gets
     * @param offer the position in RESUME of the checkpoint from which the lane continues, from 1; 0 for none
     */
    record Start(Lane lane, List<RemoteSubscription> joining, Reason reason, int offer) {
        Start {
            if ((reason == Reason.CHECKPOINT) != (offer > 0)) {
                throw new AssertionError(reason + " with offer " + offer);
            }
        }

        Start(Lane lane, List<RemoteSubscription> joining, Reason reason) {
            this(lane, joining, reason, 0);
        }

        @Override
        public String toString() {
            return lane + " joining=" + joining.size() + " " + reason + (offer == 0 ? "" : " offer=" + offer);
        }
    }

    /** Returns the lanes in the order in which they open, the live one first. Each waiting subscription joins one. */
    List<Start> lanes() {
        List<Start> starts = new ArrayList<>();
        starts.add(liveLane());
        starts.addAll(backfills());
        return starts;
    }

    private Start liveLane() {
        if (wasReset) {
            return new Start(Lane.LIVE, List.of(), Reason.TOKEN_RESET);
        }
        if (hasReopened) {
            return new Start(Lane.LIVE, List.of(), Reason.SCOPE_OPENED);
        }

        for (int i = 0; i < resume.backfills().size(); i++) {
            Message.BackfillOffer offer = resume.backfills().get(i);
            if (offer.queries().isEmpty()
                    && offer.checkpoint().commit() > resume.commit()
                    && isValid.test(offer, live)) {
                return new Start(Lane.LIVE, List.of(), Reason.CHECKPOINT, i + 1);
            }
        }
        return new Start(Lane.LIVE, List.of(), Reason.NO_VALID_CHECKPOINT);
    }

    private List<Start> backfills() {
        if (hasReopened) {
            // They share one lane, so that the reopened collection does not arrive before the documents that it
            // depends on.
            return List.of(new Start(Lane.REOPENED, waiting, Reason.SCOPE_OPENED));
        }
        if (RemoteSubscription.withIds(waiting, resume.queries()).isEmpty()) {
            return fromCheckpoints(1);
        }
        // RESET has hit a complete subscription. All backfills share one lane, so that none finishes before it.

        if (isFindingUnlisted) {
            return List.of(new Start(Lane.BACKFILL, waiting, Reason.MUST_RECONCILE));
        }
        // The remote peer presents its rejected token in every session, until the backfill replaces it.
        return fromCheckpoints(waiting.size());
    }

    /**
     * Continues each interrupted backfill on a lane of its own. The other subscriptions share one further lane.
     *
     * @param membersMin a backfill with fewer subscriptions is not resumed
     */
    private List<Start> fromCheckpoints(int membersMin) {
        List<Start> starts = new ArrayList<>();
        List<RemoteSubscription> rest = new ArrayList<>(waiting);
        for (int i = 0; i < resume.backfills().size(); i++) {
            Message.BackfillOffer offer = resume.backfills().get(i);
            List<RemoteSubscription> members = RemoteSubscription.withIds(rest, offer.queries());
            if (members.size() == offer.queries().size()
                    && members.size() >= membersMin
                    && !splitsAnotherBackfill(offer)
                    && isValid.test(offer, members)) {
                starts.add(new Start(Lane.BACKFILL, members, Reason.CHECKPOINT, i + 1));
                Set<Long> resumed = new TreeSet<>(offer.queries());
                rest.removeIf(subscription -> resumed.contains(subscription.id()));
            }
        }
        if (!rest.isEmpty()) {
            starts.add(new Start(Lane.BACKFILL, rest, Reason.NO_VALID_CHECKPOINT));
        }
        return starts;
    }

    /**
     * Returns whether the offer has only some of the waiting subscriptions of another offer. That happens if a sync scope
     * has reopened one of them before their common unit was applied. They must still complete in one unit, or a
     * transaction would appear in parts.
     */
    private boolean splitsAnotherBackfill(Message.BackfillOffer offer) {
        for (Message.BackfillOffer other : resume.backfills()) {
            List<RemoteSubscription> together = RemoteSubscription.withIds(waiting, other.queries());
            int offered = RemoteSubscription.withIds(together, offer.queries()).size();
            if (offered > 0 && offered < together.size()) {
                return true;
            }
        }
        return false;
    }
}
