package io.ibid.core.sync.receive;

import io.ibid.core.sync.peer.QueryKey;
import io.ibid.core.sync.shared.CreditWindow;
import io.ibid.core.sync.wire.Message;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What comes on one lane until a CUT ends it: which queries it is for, what has come, and how far the supplier is with it. Loop only.
 */
final class ReceiveLane {
    private final Staging staging;
    private final CreditWindow credit;
    private SortedSet<Long> queries = Collections.emptySortedSet();
    private List<Message.Wanted> needed = List.of();
    private Message.@Nullable Milestone reached;
    private SortedMap<String, Long> tags = Message.NO_TAGS;
    private boolean isWanted = true;
    private boolean isResumable = true;
    private boolean showsEarly;

    /** The places of earlier segments may be those of fewer queries, or of another filter. */
    private boolean hasGoneBack;

    ReceiveLane(Staging staging, CreditWindow credit) {
        this.staging = staging;
        this.credit = credit;
    }

    Staging staging() {
        return staging;
    }

    /** The queries that its next CUT completes, by their numbers. */
    SortedSet<Long> queries() {
        return queries;
    }

    /** Opens it, or adds queries to it, which sends it back. */
    void open(Message.ResumeOk ok) {
        isWanted = true;
        hasGoneBack |= reached != null;
        reach(null);
        SortedSet<Long> more = new TreeSet<>(queries);
        more.addAll(ok.queries());
        more.addAll(ok.returning());
        queries = more.isEmpty() ? Collections.emptySortedSet() : Collections.unmodifiableSortedSet(more);
    }

    /** Goes on with a download of an earlier session. */
    void carryOn(InterruptedBackfill download) {
        staging.adopt(download.staged());
        reach(download.reached());
        tags = download.tags();
        needed = List.copyOf(download.needed());
    }

    /** Nobody wants anything of it any more. Its CUT will come all the same. */
    void abandon() {
        isWanted = false;
        staging.discard();
    }

    /** Another session cannot go on with it. */
    void mustBeginAgain() {
        isResumable = false;
    }

    /** @param filter the supplier's, as it has told us last */
    void take(Message.Chunk chunk, SortedMap<String, Long> filter) {
        credit.received(chunk.length());
        staging.readAt(chunk.readAt(), showsEarly);
        if (isWanted) {
            chunk.entries().forEach(entry -> staging.add(entry.key(), entry.delta()));
        }
        staging.endFrame(chunk.length());
        if (chunk.reached() != null) {
            hasGoneBack |= reached != null && !filter.equals(tags);
            reach(chunk.reached());
            tags = filter;
        }
    }

    private void reach(Message.@Nullable Milestone place) {
        reached = place;
        staging.reached(place);
    }

    /** Where another session could go on once all up to this segment is applied; null for nowhere. */
    Message.@Nullable Milestone reachedWith(Segment last) {
        return isResumable && !hasGoneBack ? last.reached() : null;
    }

    /** The supplier's filter as of {@link #reached}. */
    SortedMap<String, Long> tags() {
        return tags;
    }

    /** Whether what it brings is shown as it comes. */
    boolean showsEarly() {
        return isWanted && showsEarly && needed.isEmpty();
    }

    void showEarly(boolean does) {
        showsEarly = does;
    }

    /** How far the supplier is with what has come; null when it has not said, or when that is of no use. */
    Message.@Nullable Milestone reached() {
        return isResumable && isWanted ? reached : null;
    }

    /** What is here of it, for another session; null when that would have to begin again. */
    @Nullable
    InterruptedBackfill leave(SortedSet<QueryKey> keys) {
        Message.Milestone place = reached();
        return place == null || keys.isEmpty()
                ? null
                : new InterruptedBackfill(keys, staging.take(), place, tags, needed);
    }

    /**
     * A CUT ends it.
     *
     * @param keys its queries, as far as they are wanted
     * @param cut what the supplier has said
     */
    InterruptedBackfill close(SortedSet<QueryKey> keys, Message.Cut cut, SortedMap<String, Long> filter) {
        Message.Milestone end = new Message.Milestone(cut.commit(), null, cut.commit(), cut.chain());
        return new InterruptedBackfill(
                isResumable ? keys : Collections.emptySortedSet(),
                new ArrayList<>(staging.take()),
                end,
                filter,
                new ArrayList<>());
    }
}
