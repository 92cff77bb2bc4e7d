package io.ibid.core.sync.send;

import io.ibid.core.error.Ablation;
import io.ibid.core.store.read.Published;
import io.ibid.core.sync.wire.Message;
import java.util.List;
import java.util.OptionalInt;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** Whether a partner may go on where its resume token says. Stateless. */
final class Resumption {

    private Resumption() {}

    /**
     * Why not, or not for some collections; null when it may, or has no token.
     *
     * @param queries what it wants
     */
    static Message.@Nullable Reset refusal(
            Message.Resume resume,
            List<RemoteSubscription> queries,
            FilterTags tags,
            Published published,
            Ablation ablation) {
        if (resume.commit() == 0) {
            return null;
        }
        Message.Reset.Reason reason = refusal(resume, published, ablation);
        if (reason != null) {
            return new Message.Reset(reason, List.of());
        }
        SortedSet<String> collections = collections(queries);
        SortedSet<String> refused = tags.ruledOtherwise(resume.tags());
        // The partner may lack tombstones that are gone.
        List<String> reaped = ablation.has(Ablation.Switch.OLDTOKEN)
                ? List.of()
                : published.reapedSince(resume.commit(), collections);
        refused.addAll(reaped);
        if (refused.isEmpty()) {
            return null;
        }
        return new Message.Reset(
                reaped.isEmpty() ? Message.Reset.Reason.FILTER : Message.Reset.Reason.REAPED,
                collections == null ? List.of() : List.copyOf(refused));
    }

    private static Message.Reset.@Nullable Reason refusal(
            Message.Resume resume, Published published, Ablation ablation) {
        if (!resume.storeId().equals(published.storeId())) {
            return Message.Reset.Reason.STORE;
        }
        if (resume.commit() > published.commitId()) {
            return Message.Reset.Reason.AHEAD;
        }
        OptionalInt chain = published.chainTail(resume.commit());
        if (chain.isEmpty()) {
            return Message.Reset.Reason.OLD;
        }
        return chain.getAsInt() == resume.chain() || ablation.has(Ablation.Switch.NOCHAIN)
                ? null
                : Message.Reset.Reason.CHAIN;
    }

    /**
     * Whether a download that broke off may go on where it was.
     *
     * @param queries those that it is for
     */
    static boolean mayCarryOn(
            Message.Unfinished download,
            List<RemoteSubscription> queries,
            FilterTags tags,
            Published published,
            Ablation ablation) {
        Message.Milestone reached = download.reached();
        SortedSet<String> collections = collections(queries);
        return !queries.isEmpty()
                && reached.commit() <= reached.readAt()
                && RemoteSubscriptions.isOurs(published, reached.readAt(), reached.chain())
                && published.reapedSince(reached.readAt(), collections).isEmpty()
                && (ablation.has(Ablation.Switch.TAGCUT) || tags.areStill(download.tags(), collections));
    }

    private static @Nullable SortedSet<String> collections(List<RemoteSubscription> queries) {
        LaneSubscriptions interest = new LaneSubscriptions();
        interest.addAll(queries);
        return interest.collections();
    }

    /** Whether the partner has seen a history of this store that the store does not have: it was restored, or copied. */
    static boolean provesRestore(Message.Reset.Reason reason) {
        return reason == Message.Reset.Reason.CHAIN || reason == Message.Reset.Reason.AHEAD;
    }
}
