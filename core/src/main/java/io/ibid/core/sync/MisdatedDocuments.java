package io.ibid.core.sync;

import io.ibid.core.crdt.HybridClock;
import io.ibid.core.env.Env;
import io.ibid.core.env.Logs;
import io.ibid.core.store.Decided;
import io.ibid.core.store.Writer;
import io.ibid.core.store.decision.RedatingDecision;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.wire.Message;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Heals the documents that remote peers have refused for their timestamps. Once the clock here agrees that such a document lies in the
 * future, and no remote peer can have it, it is redated and so sent again. See docs/crdt.md, "Time". Loop only.
 */
final class MisdatedDocuments {
    private static final Logger log = Logs.of(MisdatedDocuments.class);

    /** Nothing tells us when the clock is corrected. */
    private static final long POLL_MS = 2_000;

    /**
     * @param hlc the greatest time of the document when it was refused
     * @param heldHlc the greatest time that a refusing peer has of it
     */
    private record Times(long hlc, long heldHlc) {}

    private final Env env;
    private final Supplier<Published> published;
    private final Writer writer;
    private final Degradations degradations;
    private final BiPredicate<DocumentKey, Long> isUnshared;

    /** Only documents that are set aside, which bounds it. */
    private final SortedMap<DocumentKey, Times> refused = new TreeMap<>();

    private boolean isScheduled;

    /** @param isUnshared whether no remote peer can have the refused changes of a document, given its greatest time */
    MisdatedDocuments(
            Env env,
            Supplier<Published> published,
            Writer writer,
            Degradations degradations,
            BiPredicate<DocumentKey, Long> isUnshared) {
        this.env = env;
        this.published = published;
        this.writer = writer;
        this.degradations = degradations;
        this.isUnshared = isUnshared;
    }

    void refused(List<Message.Refusal> refusals) {
        try (Published now = published.get()) {
            for (Message.Refusal refusal : refusals) {
                Record record = degradations.isAwaited(refusal.key()) ? now.recordOrRetained(refusal.key()) : null;
                if (record != null) {
                    refused.merge(
                            refusal.key(),
                            new Times(record.vv().maxHlc(), refusal.heldHlc()),
                            (before, next) -> new Times(next.hlc, HybridClock.max(before.heldHlc, next.heldHlc)));
                }
            }
        }
        schedule(0);
    }

    private void schedule(long delayMs) {
        if (!isScheduled && !refused.isEmpty()) {
            isScheduled = true;
            env.timers().after(delayMs, this::poll);
        }
    }

    private void poll() {
        isScheduled = false;
        long nowMs = env.clock().wallMs();
        SortedMap<DocumentKey, Long> due = new TreeMap<>();
        refused.keySet().removeIf(key -> !degradations.isAwaited(key));
        refused.forEach((key, times) -> {
            if (HybridClock.isFarAhead(times.hlc, nowMs) && isUnshared.test(key, times.hlc)) {
                due.put(key, times.heldHlc);
            }
        });
        refused.keySet().removeAll(due.keySet());
        redate(due);
        schedule(POLL_MS);
    }

    /** The holder of the writer turn empties the map, a commit at a time. */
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
                        "Commit {} gives the present time to documents in {} that were written while the clock here was ahead",
                        committed.commit().id(),
                        committed.commit().collections());
            }
            redate(due);
        });
    }
}
