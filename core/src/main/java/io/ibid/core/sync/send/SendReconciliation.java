package io.ibid.core.sync.send;

import io.ibid.core.crdt.VersionVector;
import io.ibid.core.error.Ablation;
import io.ibid.core.store.read.Published;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.reconcile.Fingerprint;
import io.ibid.core.sync.reconcile.ItemSet;
import io.ibid.core.sync.reconcile.Range;
import io.ibid.core.sync.reconcile.Reconciliation;
import io.ibid.core.sync.shared.Selection;
import io.ibid.core.sync.shared.SessionContext;
import io.ibid.core.sync.shared.SessionKey;
import io.ibid.core.sync.shared.SyncHost;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import io.ibid.core.sync.wire.Reconciling;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The supplier's part in finding out what a partner without a token lacks. Each query that begins from nothing waits here until the partner has
 * said what it has; no CUT claims the query before. One query at a time; walks run off the loop. Loop only.
 */
final class SendReconciliation {
    private final SyncHost host;
    private final SessionContext session;
    private final RemotePeer partner;
    private final SessionKey key;
    private final RemoteSubscriptions queries;
    private final Sink sink;
    private @Nullable Run run;
    private boolean isOpening;
    private boolean closed;

    /** Takes what came of it. */
    interface Sink {
        /** The partner has all that the query selected at the commit, but for these documents; 0: it has nothing. */
        void settled(long query, long commit, List<Message.Wanted> missing);
    }

    /** One query under way. */
    private static final class Run {
        final long query;
        final Selection selection;
        final long commit;
        final TreeMap<Long, VersionVector> wanted = new TreeMap<>();

        @Nullable
        Reconciliation reconciliation;

        int messages;
        /** A walk is under way, and it is not the partner's turn. */
        boolean isWalking = true;
        /** The partner has said all it has to say of this query, and may open the next one. */
        boolean isSaid;

        Run(long query, Selection selection, long commit) {
            this.query = query;
            this.selection = selection;
            this.commit = commit;
        }
    }

    SendReconciliation(
            SyncHost host,
            SessionContext session,
            RemotePeer partner,
            SessionKey key,
            RemoteSubscriptions queries,
            Sink sink) {
        this.host = host;
        this.session = session;
        this.partner = partner;
        this.key = key;
        this.queries = queries;
        this.sink = sink;
    }

    /** These are no more wanted. */
    void removed(List<Long> queries) {
        if (run != null && queries.contains(run.query)) {
            run = null;
        }
        next();
    }

    void on(Message.Recon message) {
        Run now = run;
        if (now != null && now.isSaid && message.step() instanceof Reconciling.Open(Fingerprint theirs)) {
            RemoteSubscription next = queries.find(message.query());
            if (next == null
                    || !mayOpen(next.id)
                    || (next.id == now.query && !next.isComplete)
                    || next.opened != null) {
                throw new ProtocolException("RECON opens query " + message.query() + " again");
            }
            next.opened = theirs;
            return;
        }
        if (now == null ? !mayOpen(message.query()) : now.query != message.query() || now.isWalking) {
            throw new ProtocolException("RECON of query " + message.query() + " out of turn");
        }
        Reconciling step = message.step();
        if (step instanceof Reconciling.Plain) {
            settle(message.query(), 0, List.of());
        } else if (step instanceof Reconciling.Open(Fingerprint theirs) && now == null) {
            open(message.query(), theirs);
        } else if (step instanceof Reconciling.Replies(List<Range> ranges)
                && now != null
                && now.reconciliation != null
                && now.wanted.isEmpty()) {
            answer(now, now.reconciliation, ranges);
        } else if (step instanceof Reconciling.Want want && now != null && now.reconciliation != null) {
            want(now, want);
        } else {
            throw new ProtocolException("RECON of query " + message.query() + " out of turn");
        }
    }

    /** It begins from nothing, or is complete and is compared once more, to be sure. */
    private boolean mayOpen(long query) {
        RemoteSubscription wanted = queries.find(query);
        return wanted != null && (wanted.isReconciling || wanted.isComplete);
    }

    private boolean isTooSoon(long query) {
        RemoteSubscription wanted = queries.find(query);
        if (wanted == null || wanted.isReconciling) {
            return false;
        }
        long nowMs = host.env().clock().monotonicMs();
        boolean isTooSoon = !SyncThreshold.ANTI_ENTROPY_PAUSE_MS.observe(nowMs >= wanted.comparableFromMs);
        wanted.comparableFromMs = nowMs + SyncThreshold.ANTI_ENTROPY_PAUSE_MS.value();
        return isTooSoon;
    }

    private void open(long query, Fingerprint theirs) {
        if (isTooSoon(query)) {
            session.send(new Message.Recon(query, new Reconciling.Declined()));
            return;
        }
        if (theirs.count() == 0) {
            settle(query, 0, List.of());
            return;
        }
        look(query, theirs);
    }

    private void look(long query, Fingerprint theirs) {
        Published published = host.published();
        Selection selection = Selection.of(queries.query(query), published)
                .within(collection -> host.access().isInScope(partner, collection));
        Run opened = new Run(query, selection, published.commitId());
        run = opened;
        if (selection.collections().stream().allMatch(name -> host.access().mayReadAll(partner, name))) {
            if (theirs.equals(key.sum(selection, opened.commit))) {
                published.close();
                session.send(new Message.Recon(query, new Reconciling.Equal()));
                settle(query, opened.commit, List.of());
                return;
            }
            if (key.await(selection, opened.commit, () -> lookAgain(opened, theirs))) {
                published.close();
                return;
            }
        }
        ItemSet.Builder[] found = new ItemSet.Builder[1];
        walk(
                opened,
                published,
                () -> found[0] = selection.items(
                        published, key.hash(), document -> host.access().mayRead(partner, document)),
                () -> compare(opened, theirs, found[0]));
    }

    /** Our other direction has walked over the same documents. */
    private void lookAgain(Run opened, Fingerprint theirs) {
        if (!closed && run == opened) {
            session.event(() -> look(opened.query, theirs));
        }
    }

    private void compare(Run opened, Fingerprint theirs, ItemSet.@Nullable Builder ours) {
        if (ours == null) {
            say(opened, new Reconciling.Declined());
            settle(opened.query, 0, List.of());
            return;
        }
        Fingerprint own = ours.fingerprint();
        boolean isEqual =
                host.ablation().has(Ablation.Switch.RECONCOUNT) ? own.count() == theirs.count() : own.equals(theirs);
        if (isEqual) {
            say(opened, new Reconciling.Equal());
            settle(opened.query, opened.commit, List.of());
        } else {
            opened.isWalking = true;
            Reconciliation[] made = new Reconciliation[1];
            walk(opened, host.published(), () -> made[0] = new Reconciliation(ours.build(), false), () -> {
                opened.reconciliation = made[0];
                say(opened, new Reconciling.Ranges(made[0].open()));
            });
        }
    }

    private void answer(Run now, Reconciliation reconciliation, List<Range> ranges) {
        now.messages++;
        if (now.messages > 2 * SyncThreshold.RECONCILIATION_ROUNDS.value()) {
            throw new ProtocolException("RECON that does not end");
        }
        try {
            say(now, new Reconciling.Ranges(reconciliation.answer(ranges)));
        } catch (IllegalArgumentException e) {
            throw new ProtocolException("RECON with " + e.getMessage());
        }
    }

    private void want(Run now, Reconciling.Want want) {
        now.messages++;
        want.documents().forEach(document -> now.wanted.put(document.hash(), document.vector()));
        long wantedMax = SyncThreshold.RECONCILIATION_WANTED.value() * 6 / 5;
        if (now.wanted.size() > wantedMax) {
            throw new ProtocolException(FaultCode.LIMIT, "RECON wants more than " + wantedMax + " documents");
        }
        if (!want.isLast()) {
            return;
        }
        if (now.wanted.isEmpty()) {
            settle(now.query, now.commit, List.of());
            return;
        }
        now.isWalking = true;
        now.isSaid = true;
        Published published = host.published();
        List<Message.Wanted> missing = new ArrayList<>();
        walk(
                now,
                published,
                () -> now.selection.forEach(published, key.hash(), (record, hash) -> {
                    VersionVector vector = now.wanted.get(hash);
                    // Where the versions differ the partner's may be the newer one.
                    if (vector != null && !record.vv().isAtMost(vector)) {
                        missing.add(new Message.Wanted(record.key(), vector));
                    }
                }),
                () -> settle(now.query, now.commit, missing));
    }

    private void walk(Run walked, Published published, Runnable work, Runnable then) {
        host.env().offload().run(work, failure -> {
            published.close();
            if (!closed && run == walked) {
                session.event(() -> {
                    walked.isWalking = false;
                    if (failure == null) {
                        then.run();
                    } else {
                        session.fail(FaultCode.BUSY, "the store cannot be read: " + failure.getMessage());
                    }
                });
            }
        });
    }

    private void say(Run now, Reconciling step) {
        session.send(new Message.Recon(now.query, step));
        int before = now.messages;
        host.env()
                .timers()
                .after(
                        SyncThreshold.REQUEST_TIMEOUT_MS.startTimer(),
                        () -> session.event(() -> {
                            if (run == now && now.messages == before && !now.isWalking) {
                                SyncThreshold.REQUEST_TIMEOUT_MS.expired();
                                session.fail(
                                        FaultCode.BUSY,
                                        "RECON was not answered within " + SyncThreshold.REQUEST_TIMEOUT_MS.value()
                                                + " ms");
                            }
                        }));
    }

    private void settle(long query, long commit, List<Message.Wanted> missing) {
        run = null;
        sink.settled(query, commit, missing);
        next();
    }

    /** Opens what waits; some of it is settled at once, and then this is called from within. */
    private void next() {
        if (isOpening) {
            return;
        }
        isOpening = true;
        RemoteSubscription opened = queries.opened();
        while (run == null && opened != null) {
            Fingerprint theirs = Objects.requireNonNull(opened.opened);
            opened.opened = null;
            open(opened.id, theirs);
            opened = queries.opened();
        }
        isOpening = false;
    }

    void close() {
        closed = true;
    }
}
