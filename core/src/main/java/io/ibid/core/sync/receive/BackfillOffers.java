package io.ibid.core.sync.receive;

import io.ibid.core.sync.peer.QueryKey;
import io.ibid.core.sync.peer.ResumeToken;
import io.ibid.core.sync.shared.SyncConfig;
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
 * Offers interrupted backfills to their sender. This is what happens when a link breaks during a backfill:
 *
 * <ol>
 *   <li>{@link Receiver#close} turns each backfill that has a checkpoint into an {@link InterruptedBackfill}. Its changes stay staged and
 *       invisible, and {@link InterruptedBackfills} keeps it for a day. Staged changes do not survive a restart. A progressive backfill
 *       does, as far as it was committed, because its checkpoint is in the resume token.
 *   <li>The next session {@linkplain #select selects} the backfills that can resume, and names their checkpoints in RESUME.
 *   <li>The sender's RESUME_OK {@linkplain #takeAccepted accepts} an offer, and the lane {@linkplain ReceiveLane#resume takes over} the
 *       staged changes. Or the sender starts the queries again, and the staged changes are discarded.
 * </ol>
 *
 * <p>A backfill also starts over after an eviction, after a failed write to the scratch storage, when running backfills need its space, and
 * when either store gets a new id. Loop only.
 */
final class BackfillOffers {
    private static final int OFFERS_MAX = 7;

    private final SyncConfig config;
    private final LocalSubscriptions queries;

    /** The unanswered offers by their position in RESUME, from 1. */
    private Map<Integer, Offer> offers = Collections.emptyMap();

    /** @param queryIds as they were offered: the response names them even if the queries were cancelled since */
    private record Offer(InterruptedBackfill backfill, List<Long> queryIds) {}

    BackfillOffers(SyncConfig config, LocalSubscriptions queries) {
        this.config = config;
        this.queries = queries;
    }

    /**
     * Selects the backfills to offer, and discards the others. Without a staged one, the token's progressive backfill is offered.
     *
     * @param mayResume whether a backfill of these queries may resume at all
     */
    void select(
            List<InterruptedBackfill> interrupted,
            @Nullable ResumeToken token,
            Predicate<SortedSet<QueryKey>> mayResume) {
        SortedSet<QueryKey> complete = token == null ? Collections.emptySortedSet() : token.complete();
        ListBudget budget = new ListBudget(config);
        for (InterruptedBackfill backfill : interrupted) {
            if (mayResume.test(backfill.queries())
                    // Only the session that staged a segment learns whether its write succeeds.
                    && Segment.areFlushed(backfill.segments())
                    && offers.size() < OFFERS_MAX
                    && !complete.containsAll(backfill.queries())
                    && !queries.idsOf(backfill.queries()).isEmpty()
                    && fitsIntoResume(backfill, budget)) {
                offer(backfill);
            } else {
                backfill.discard();
            }
        }
        ResumeToken.Partial partial = token == null ? null : token.partial();
        Message.Checkpoint checkpoint = partial == null ? null : partial.checkpoint();
        if (partial != null && checkpoint != null && mayResume.test(partial.queries()) && offers.isEmpty()) {
            offer(new InterruptedBackfill(partial.queries(), List.of(), checkpoint, partial.tags(), List.of()));
        }
    }

    /** RESUME is one message, and must name every document that has to be sent again. */
    private static boolean fitsIntoResume(InterruptedBackfill backfill, ListBudget budget) {
        return backfill.needed().stream()
                .allMatch(wanted -> budget.tryAdd(wanted.key(), wanted.vector().size()));
    }

    private void offer(InterruptedBackfill backfill) {
        offers = offers.isEmpty() ? new TreeMap<>() : offers;
        offers.put(offers.size() + 1, new Offer(backfill, queries.idsOf(backfill.queries())));
    }

    List<Message.BackfillOffer> forResume() {
        return offers.values().stream()
                .map(offer -> new Message.BackfillOffer(
                        offer.queryIds, offer.backfill.checkpoint(), offer.backfill.tags(), offer.backfill.needed()))
                .toList();
    }

    /** Returns the backfill that the lane resumes, or null if it starts from the beginning. Discards all other offers for its queries. */
    @Nullable
    InterruptedBackfill takeAccepted(Message.ResumeOk ok) {
        Offer accepted = offers.remove(ok.resumedBackfill());
        if (accepted == null && ok.resumedBackfill() > 0) {
            throw new ProtocolException(
                    "RESUME_OK resumes backfill " + ok.resumedBackfill() + ", which was not offered");
        }
        for (Iterator<Offer> others = offers.values().iterator(); others.hasNext(); ) {
            Offer other = others.next();
            if (!Collections.disjoint(other.queryIds, ok.queries())
                    || !Collections.disjoint(other.queryIds, ok.returning())) {
                other.backfill.discard();
                others.remove();
            }
        }
        return accepted == null ? null : accepted.backfill;
    }

    /** The sender has answered RESUME before its first CUT. It never names an offer whose remaining queries the resume token covers. */
    void discardUnanswered() {
        offers.values().forEach(offer -> offer.backfill.discard());
        offers = Collections.emptyMap();
    }

    List<InterruptedBackfill> unanswered() {
        return offers.values().stream().map(Offer::backfill).toList();
    }
}
