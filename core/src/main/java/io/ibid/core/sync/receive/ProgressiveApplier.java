package io.ibid.core.sync.receive;

import io.ibid.core.error.Ablation;
import io.ibid.core.store.read.Published;
import io.ibid.core.sync.peer.QueryKey;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.peer.ResumeToken;
import io.ibid.core.sync.shared.SyncHost;
import io.ibid.core.sync.wire.Message;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;

/**
 * Shows the documents of a long first download as they come, where that weakens nothing that is complete: from servers only, since these never do
 * so themselves; only while everything that is complete here is live on this link; and never before the live lane is as far as they are.
 * The download is in order, and reported as complete, with the CUT that ends it. Loop only.
 */
final class ProgressiveApplier {
    private static final int PIECES_PER_CREDIT = 4;

    private final SyncHost host;
    private final RemotePeer partner;
    private final ReceiveLanes lanes;
    private final LocalSubscriptions queries;
    private final TokenTracker tokens;
    private final UnitApplier application;
    private final HeldReply held;
    private final Ablation ablation;

    ProgressiveApplier(
            SyncHost host,
            RemotePeer partner,
            ReceiveLanes lanes,
            LocalSubscriptions queries,
            TokenTracker tokens,
            UnitApplier application,
            HeldReply held) {
        this.host = host;
        this.partner = partner;
        this.lanes = lanes;
        this.queries = queries;
        this.tokens = tokens;
        this.application = application;
        this.held = held;
        this.ablation = host.ablation();
    }

    /** A lane was opened: says whether it may be shown early at all. */
    void opened(ReceiveLane lane, Message.ResumeOk ok) {
        boolean isFromServer = partner.isServer() || ablation.has(Ablation.Switch.PROGMULTI);
        lane.showEarly(ok.lane() > 0
                && isFromServer
                && !host.config().isServer()
                && host.downloads().initialSync().showsEarly(ok.bytes()));
    }

    /** Something has come or was applied: shows what may be shown now. */
    void look() {
        // On their way from the stage to the store documents would be missing in the answer to HELD.
        if (application.isApplying() || held.isOpen()) {
            return;
        }
        if (ablation.has(Ablation.Switch.PROGRESSIVE)) {
            showUnready();
            return;
        }
        ResumeToken token = tokens.current();
        boolean waitsForLive = token != null && !token.complete().isEmpty() && !ablation.has(Ablation.Switch.PROGLANE);
        long upTo = token != null && waitsForLive ? token.commit() : Long.MAX_VALUE;
        for (ReceiveLane lane : lanes.backfills()) {
            if (lane.showsEarly()
                    && lane.staging().bytes() >= host.config().creditBytes() / PIECES_PER_CREDIT
                    && queries.keysOf(lane.queries()).containsAll(shown()) // the token has room for one download
                    && mayShow()) {
                List<Segment> ready = lane.staging().takeReadUpTo(upTo);
                if (!ready.isEmpty()) {
                    show(lane, ready);
                    return;
                }
            }
        }
    }

    /** What the design does not do: everything becomes visible as it comes. */
    private void showUnready() {
        for (ReceiveLane lane : lanes.all()) {
            List<Segment> some = lane.staging().takeReadUpTo(Long.MAX_VALUE);
            if (!some.isEmpty()) {
                application.show(some, null, isShown -> look());
                return;
            }
        }
    }

    /** Not while something is behind here that another supplier has completed, or an earlier session has or is about to. */
    private boolean mayShow() {
        SortedSet<QueryKey> behind = queries.keys(host.wantedOf(partner));
        behind.removeIf(tokens::isComplete);
        return ablation.has(Ablation.Switch.PROGMULTI)
                || (host.downloads().preview().isFreeFor(partner.storeId())
                        && !host.downloads().isApplying(partner.storeId())
                        && Collections.disjoint(
                                behind, host.downloads().tokens().complete()));
    }

    private void show(ReceiveLane lane, List<Segment> ready) {
        SortedSet<QueryKey> keys = queries.keysOf(lane.queries());
        host.downloads().preview().begin(partner.storeId(), keys);
        ResumeToken.Partial partial = new ResumeToken.Partial(keys, lane.reachedWith(ready.getLast()), lane.tags());
        application.show(ready, token(partial), isShown -> {
            if (!isShown) {
                // Something builds on what comes later, or on the live lane.
                lanes.takeBack(lane, ready);
                lane.showEarly(false);
            }
            look();
        });
    }

    private ResumeToken token(ResumeToken.Partial partial) {
        try (Published published = host.published()) {
            return tokens.showing(partial, published.commitId());
        }
    }

    /** A unit was applied, or the session begins: perhaps nothing that is wanted is shown in part any more. */
    void applied() {
        SortedSet<QueryKey> unfinished = host.downloads().preview().shownBy(partner.storeId());
        if (!unfinished.isEmpty() || !shown().isEmpty()) {
            SortedSet<QueryKey> wanted = queries.keys(host.wantedOf(partner));
            tokens.wanted(wanted); // one may have been cancelled while the token was written
            unfinished.removeIf(query -> !wanted.contains(query) || tokens.isComplete(query));
            if (unfinished.isEmpty() && shown().isEmpty()) {
                host.downloads().preview().end(partner.storeId());
            }
        }
        look();
    }

    /** The queries that are shown in part. */
    private SortedSet<QueryKey> shown() {
        ResumeToken token = tokens.current();
        ResumeToken.Partial partial = token == null ? null : token.partial();
        return partial == null ? Collections.emptySortedSet() : partial.queries();
    }
}
