package io.ibid.core.sync.receive;

import io.ibid.core.store.read.Published;
import io.ibid.core.sync.reconcile.HashFilter;
import io.ibid.core.sync.shared.SessionContext;
import io.ibid.core.sync.shared.SessionKey;
import io.ibid.core.sync.shared.SyncHost;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.Holding;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The receiver's part when a supplier asks which documents are held: one question at a time, between two units. Walks the collection off the
 * loop, once all that is staged is where it stays. Loop only.
 */
final class HeldReply {
    private final SyncHost host;
    private final SessionContext session;
    private final ReceiveLanes lanes;
    private final LocalSubscriptions queries;
    private final SessionKey key;
    private final Barrier stocktaking;

    private Message.@Nullable Held waiting;
    private boolean isAnswering;
    /** The question whose documents the supplier was asked to list. */
    private @Nullable String listed;

    private int candidates;
    private boolean closed;

    HeldReply(
            SyncHost host,
            SessionContext session,
            ReceiveLanes lanes,
            LocalSubscriptions queries,
            SessionKey key,
            Barrier stocktaking) {
        this.host = host;
        this.session = session;
        this.lanes = lanes;
        this.queries = queries;
        this.key = key;
        this.stocktaking = stocktaking;
    }

    /** Whether a question is open: there is no CUT meanwhile. */
    boolean isOpen() {
        return isAnswering || listed != null;
    }

    void on(Message.Held question) {
        switch (question.holding()) {
            case Holding.Ask(int number) -> {
                if (isOpen()) {
                    throw new ProtocolException("HELD asks before the question before was answered");
                }
                candidates = number;
            }
            case Holding.Listing(List<Long> hashes) -> {
                if (!question.collection().equals(listed) || hashes.size() != candidates) {
                    throw new ProtocolException("HELD with a list that was not asked for");
                }
                listed = null;
            }
            case Holding.Filter filter -> throw new AssertionError(filter);
            case Holding.ListPlease please -> throw new AssertionError(please);
            case Holding.Hits hits -> throw new AssertionError(hits);
        }
        isAnswering = true;
        stocktaking.whenExact(() -> {
            waiting = question;
            settled();
        });
    }

    /** Something was put away: what waited for it goes on. */
    void settled() {
        Message.Held question = waiting;
        if (question != null && lanes.seal().stream().allMatch(Segment::isSettled)) {
            waiting = null;
            walk(question);
        }
    }

    private void walk(Message.Held question) {
        String collection = question.collection();
        Published published = host.published();
        HeldAnswer answer = new HeldAnswer(collection, queries.on(collection), lanes.seal(), key.hash());
        Supplier<Holding> work = question.holding() instanceof Holding.Listing(List<Long> hashes)
                ? () -> new Holding.Hits(
                        answer.hits(hashes, published, host.scratch().storage()))
                : () -> {
                    HashFilter filter =
                            answer.filter(candidates, published, host.scratch().storage());
                    return filter == null ? new Holding.ListPlease() : new Holding.Filter(filter);
                };
        Holding[] found = new Holding[1];
        host.env().offload().run(() -> found[0] = work.get(), failure -> {
            published.close();
            if (!closed) {
                session.event(() -> say(collection, found[0], failure));
            }
        });
    }

    private void say(String collection, Holding found, @Nullable Throwable failure) {
        isAnswering = false;
        if (failure != null) {
            session.fail(FaultCode.BUSY, "the store cannot be read: " + failure.getMessage());
            return;
        }
        listed = found instanceof Holding.ListPlease ? collection : null;
        session.send(new Message.Held(collection, found));
    }

    void close() {
        closed = true;
    }
}
