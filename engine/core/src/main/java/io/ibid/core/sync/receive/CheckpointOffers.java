package io.ibid.core.sync.receive;

import io.ibid.core.sync.context.SyncConfig;
import io.ibid.core.sync.progress.ResumeToken;
import io.ibid.core.sync.subscription.QueryKey;
import io.ibid.core.sync.wire.Limits;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Offers interrupted lanes to their sender. This is what happens when a link breaks during a transfer:
 *
 * <ol>
 *   <li>{@link UnitPipeline#close} turns each lane that has a checkpoint into an {@link InterruptedLane}. Its changes stay
 *       staged and invisible, and {@link InterruptedTransfers} keeps it for a day. A backfill's checkpoint survives
 *       a restart in a {@link SavedBackfill}, or in the resume token if the backfill is progressive.
 *   <li>The next session {@linkplain #select selects} the lanes that can resume, and names their checkpoints in RESUME.
 *   <li>The sender's RESUME_OK {@linkplain #takeAccepted accepts} an offer, and the lane
 *       {@linkplain ReceiveLane#resume takes over} the staged changes. Or the sender starts the lane again.
 * </ol>
 *
 * <p>A checkpoint covers only whole entries that the sender's scan has picked. {@link ReusableSegments} covers the
 * rest. Loop only.
 */
final class CheckpointOffers {
    private final SyncConfig config;
    private final LocalSubscriptions queries;

    /** The unanswered offers by their position in RESUME, from 1. */
    private final Map<Integer, Offer> offers = new TreeMap<>();

    /**
     * @param queryIds the ids as they were offered, since the response names them even if they were cancelled; empty
     *     for the live lane
     */
    private record Offer(InterruptedLane lane, List<Long> queryIds) {}

    CheckpointOffers(SyncConfig config, LocalSubscriptions queries) {
        this.config = config;

        this.queries = queries;
    }

    /**
     * Selects the lanes to offer, and discards the others. Without a staged backfill, the token's progressive one is
     * offered.
     *
     * @param hasEvicted whether documents were evicted since the token. That voids its checkpoint; a staged one was
     *     voided when it happened
     * @param mayResume whether a backfill of these queries may resume at all
     */
    void select(
            List<InterruptedLane> interrupted,
            @Nullable ResumeToken token,
            boolean hasEvicted,
            Predicate<SortedSet<QueryKey>> mayResume) {
        ListBudget budget = new ListBudget(config);
        for (InterruptedLane lane : interrupted) {
            boolean isValid =
                    lane.isLive() ? follows(lane, token) : mayResume.test(lane.queries()) && mayBeNeeded(lane, token);
            if (isValid && offers.size() < Limits.LANES - 1 && fitsIntoResume(lane, budget)) {
                offer(lane);
            } else {
                lane.discard();
            }
        }
        ResumeToken.Partial partial = token == null || hasEvicted ? null : token.partial();
        Message.LaneCheckpoint checkpoint = partial == null ? null : partial.checkpoint();
        if (partial != null
                && checkpoint != null
                && mayResume.test(partial.queries())
                && isUnfinished(partial.queries(), token)
                && !hasBackfill()) {
            offer(new InterruptedLane(
                    partial.queries(), List.of(), checkpoint, partial.tags(), List.of(), 0, /* isRewound= */ false));
        }
    }

    /** Returns whether the token is still the one after which the live lane was staged. */
    private static boolean follows(InterruptedLane live, @Nullable ResumeToken token) {
        return token != null
                && token.commit() == live.tokenCommit()
                && token.complete().equals(live.queries());
    }

    private boolean isUnfinished(SortedSet<QueryKey> backfill, @Nullable ResumeToken token) {
        return !queries.idsOf(backfill).isEmpty()
                && (token == null || !token.complete().containsAll(backfill));
    }

    /** A backfill that is not older than the token may follow a RESET of that token, which the sender will repeat. */
    private boolean mayBeNeeded(InterruptedLane backfill, @Nullable ResumeToken token) {
        boolean mayFollowReset = token != null && backfill.checkpoint().readAt() >= token.commit();
        return isUnfinished(backfill.queries(), mayFollowReset ? null : token);
    }

    /** RESUME is one message, and must name every document that has to be sent again. */
    private static boolean fitsIntoResume(InterruptedLane lane, ListBudget budget) {
        return lane.needed().stream()
                .allMatch(wanted -> budget.tryAdd(wanted.key(), wanted.vector().size()));
    }

    private void offer(InterruptedLane lane) {
        offers.put(offers.size() + 1, new Offer(lane, lane.isLive() ? List.of() : queries.idsOf(lane.queries())));
    }

    /** Keeps later sessions from offering these backfills again. The sender may still accept them in this session. */
    void onEviction() {
        offers.replaceAll((position, offer) ->
                offer.lane.isLive() ? offer : new Offer(offer.lane.withoutQueries(), offer.queryIds));
    }

    boolean hasBackfill() {
        return !unanswered().stream().allMatch(InterruptedLane::isLive);
    }

    List<Message.BackfillOffer> forResume() {
        return offers.values().stream()
                .map(offer -> new Message.BackfillOffer(
                        offer.queryIds, offer.lane.checkpoint(), offer.lane.tags(), offer.lane.needed()))
                .toList();
    }

    /**
     * Returns the interrupted lane that the opened lane resumes, or null if it starts from the beginning. Discards all
     * other offers for its queries.
     */
    @Nullable
    InterruptedLane takeAccepted(Message.ResumeOk ok) {
        Offer named = offers.get(ok.resumedBackfill());
        if (ok.resumedBackfill() > 0 && (named == null || named.lane.isLive())) {
            throw new ProtocolException(
                    "RESUME_OK resumes backfill " + ok.resumedBackfill() + ", which was not offered");
        }
        InterruptedLane accepted = null;
        for (Iterator<Offer> all = offers.values().iterator(); all.hasNext(); ) {
            Offer offer = all.next();
            if (offer.lane.isLive()
                    ? ok.lane() == ReceiveLanes.LIVE
                            && ok.commit() == offer.lane.checkpoint().commit()
                    : offer.equals(named)) {
                accepted = offer.lane;
                all.remove();
            } else if (offer.lane.isLive()
                    || !Collections.disjoint(offer.queryIds, ok.queries())
                    || !Collections.disjoint(offer.queryIds, ok.returning())) {
                all.remove();
                offer.lane.discard();
            }
        }
        return accepted;
    }

    /**
     * Discards the remaining offers at a CUT, by which time the sender has responded to RESUME. The sender never names
     * an offer whose remaining queries the resume token covers.
     */
    void discardUnanswered() {
        for (Iterator<Offer> all = offers.values().iterator(); all.hasNext(); ) {
            Offer offer = all.next();
            all.remove();
            offer.lane.discard();
        }
    }

    List<InterruptedLane> unanswered() {
        return offers.values().stream().map(Offer::lane).toList();
    }
}
