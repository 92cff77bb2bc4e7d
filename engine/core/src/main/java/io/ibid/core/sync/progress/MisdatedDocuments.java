package io.ibid.core.sync.progress;

import io.ibid.core.crdt.HybridClock;
import io.ibid.core.env.Clock;
import io.ibid.core.env.CoalescingTimer;
import io.ibid.core.env.Env;
import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.store.Decided;
import io.ibid.core.store.Writer;
import io.ibid.core.store.decision.RedatingDecision;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.setaside.SetAsideList;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.SetAsideReason;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Repairs documents that remote peers have refused for their timestamps. Once the local clock agrees that such a
 * document lies in the future, and no remote peer can have its changes, the document is redated, which sends it again.
 * See docs/internals/crdt.md, "Time". Loop only.
 */
public final class MisdatedDocuments {
    private static final Logger log = Logs.of(MisdatedDocuments.class);

    /** No event signals that the clock was corrected. */
    private static final long POLL_MS = 2_000;

    /**
     * @param hlc the document's greatest timestamp when it was refused
     * @param heldHlc the greatest timestamp in a refusing peer's own version
     */
    private record Times(long hlc, long heldHlc) {}

    private final Clock clock;
    private final Supplier<Published> published;
    private final Writer writer;
    private final PeerRegistry peers;
    private final Predicate<PeerKey> isConnected;
    private final CoalescingTimer poll;

    /**
     * The documents that wait to be redated. The map is bounded, because it holds only documents that are set aside.
     */
    private final SortedMap<DocumentKey, Times> refused = new TreeMap<>();

    public MisdatedDocuments(
            Env env, Supplier<Published> published, Writer writer, PeerRegistry peers, Predicate<PeerKey> isConnected) {
        this.clock = env.clock();
        this.published = published;
        this.writer = writer;
        this.peers = peers;
        this.isConnected = isConnected;
        this.poll = new CoalescingTimer(env.timers(), this::poll);
    }

    /** Called when a remote peer has refused these documents for their timestamps. */
    public void onRefused(List<Message.Refusal> refusals) {
        try (Published now = published.get()) {
            for (Message.Refusal refusal : refusals) {
                DocumentKey key = refusal.key();
                Record record = peers.setAside().isRefusedForClock(key) ? now.recordOrRetained(key) : null;
                if (record != null) {
                    refused.merge(
                            key,
                            new Times(record.vv().maxHlc(), refusal.heldHlc()),
                            (before, next) -> new Times(next.hlc, HybridClock.max(before.heldHlc, next.heldHlc)));
                }
            }
        }
        if (!refused.isEmpty()) {
            poll.schedule(0);
        }
    }

    private void poll() {
        long nowMs = clock.wallMs();
        SortedMap<DocumentKey, Long> due = new TreeMap<>();
        refused.keySet().removeIf(key -> !peers.setAside().isRefusedForClock(key));
        refused.forEach((key, times) -> {
            if (HybridClock.isFarAhead(times.hlc, nowMs) && isUnshared(key, times.hlc)) {
                due.put(key, times.heldHlc);
            }
        });
        refused.keySet().removeAll(due.keySet());
        redate(due);
        if (!refused.isEmpty()) {
            poll.schedule(POLL_MS);
        }
    }

    /**
     * Returns whether no remote peer can have the refused changes of a document: each peer has refused them too, has
     * had a clock by which it must refuse them, or has been disconnected since before they were written.
     */
    private boolean isUnshared(DocumentKey key, long hlc) {
        long unchangedUpTo = Long.MAX_VALUE;
        List<PeerProgress> couldAccept = new ArrayList<>();
        for (PeerProgress peer : peers.all()) {
            SetAsideList.Entry entry = peer.setAside().outgoing().documents().get(key);
            if (entry != null && entry.reason() == SetAsideReason.CLOCK) {
                unchangedUpTo = Math.min(unchangedUpTo, entry.mark());
            } else if (HybridClock.milliseconds(hlc) <= peer.setAside().clockMs() + HybridClock.HARD_BOUND_MS) {
                couldAccept.add(peer);
            }
        }
        for (PeerProgress peer : couldAccept) {
            if (peer.acknowledged() > unchangedUpTo || isConnected.test(peer.key())) {
                return false;
            }
        }
        return true;
    }

    /**
     * Redates the documents in as many commits as needed. Each decision removes the documents of its commit from the
     * map.
     */
    private void redate(SortedMap<DocumentKey, Long> due) {
        if (due.isEmpty()) {
            return;
        }
        writer.submit(head -> RedatingDecision.decide(head, due), decided -> {
            if (decided instanceof Decided.Failed(Throwable cause)) {
                log.warn(
                        "Redating misdated documents failed, and is tried again in the next session: {}",
                        cause.getMessage());
                return;
            }
            if (decided instanceof Decided.Committed committed) {
                log.warn(
                        "Commit {} redated documents in {} that were written while the local clock was ahead",
                        committed.commit().id(),
                        committed.commit().collections());
            }
            redate(due);
        });
    }
}
