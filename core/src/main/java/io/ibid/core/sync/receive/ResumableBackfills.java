package io.ibid.core.sync.receive;

import io.ibid.core.sync.peer.QueryKey;
import io.ibid.core.sync.peer.ResumeToken;
import io.ibid.core.sync.shared.InterruptedBackfills;
import io.ibid.core.sync.shared.PartialBackfill;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Downloads of earlier sessions, by their number in RESUME, until the supplier goes on with them or begins anew. Loop only. */
final class ResumableBackfills {
    private static final int NUMBER_MAX = 7;

    private final InterruptedBackfills broken;
    private final LocalSubscriptions queries;
    private Map<Integer, Offer> byNumber = Collections.emptyMap();

    /** @param ids of its queries when it was offered: the answer names them, even if they were cancelled since */
    private record Offer(InterruptedBackfill download, List<Long> ids) {}

    ResumableBackfills(InterruptedBackfills broken, LocalSubscriptions queries) {
        this.broken = broken;
        this.queries = queries;
    }

    /**
     * Collects what can go on: what is staged still, or a part that was shown.
     *
     * @param left what broke off with the last session
     * @param complete queries that need no download any more
     * @param mayGoOn whether a download of these queries may
     */
    void collect(
            List<PartialBackfill> left,
            SortedSet<QueryKey> complete,
            ResumeToken.@Nullable Partial shown,
            Predicate<SortedSet<QueryKey>> mayGoOn) {
        ListBudget needed = new ListBudget();
        for (PartialBackfill one : left) {
            if (one instanceof InterruptedBackfill download
                    && mayGoOn.test(download.queries())
                    && download.isSettled()
                    && byNumber.size() < NUMBER_MAX
                    && !complete.containsAll(download.queries())
                    && !queries.idsOf(download.queries()).isEmpty()
                    && fitsIntoResume(download, needed)) {
                offer(download);
            } else {
                broken.discard(one);
            }
        }
        Message.Milestone reached = shown == null ? null : shown.reached();
        if (shown != null && reached != null && mayGoOn.test(shown.queries()) && byNumber.isEmpty()) {
            offer(new InterruptedBackfill(shown.queries(), List.of(), reached, shown.tags(), List.of()));
        }
    }

    /** RESUME is one message, and names every document that has to be sent again. With too many the backfill starts over. */
    private static boolean fitsIntoResume(InterruptedBackfill download, ListBudget budget) {
        return download.needed().stream()
                .allMatch(wanted -> budget.takes(wanted.key(), wanted.vector().size()));
    }

    private void offer(InterruptedBackfill download) {
        byNumber = byNumber.isEmpty() ? new TreeMap<>() : byNumber;
        byNumber.put(byNumber.size() + 1, new Offer(download, queries.idsOf(download.queries())));
    }

    /** What RESUME says of them. */
    List<Message.Unfinished> named(boolean isForgetful) {
        return byNumber.values().stream()
                .map(offer -> new Message.Unfinished(
                        offer.ids,
                        offer.download.reached(),
                        offer.download.tags(),
                        isForgetful ? List.of() : offer.download.needed()))
                .toList();
    }

    /** The download that a lane goes on with; null when it begins anew. Whatever else was here of its queries is of no use. */
    @Nullable
    InterruptedBackfill taken(Message.ResumeOk ok) {
        Offer taken = byNumber.remove(ok.unfinished());
        if (taken == null && ok.unfinished() > 0) {
            throw new ProtocolException("RESUME_OK goes on with a download that was not offered");
        }
        List<Long> begun = new ArrayList<>(ok.queries());
        begun.addAll(ok.returning());
        byNumber.values().removeIf(offer -> {
            boolean isVoid = offer.ids.stream().anyMatch(begun::contains);
            if (isVoid) {
                broken.discard(offer.download);
            }
            return isVoid;
        });
        return taken == null ? null : taken.download;
    }

    /** Those that the supplier has not answered. */
    List<InterruptedBackfill> unanswered() {
        return byNumber.values().stream().map(Offer::download).toList();
    }
}
