package io.ibid.core.database;

import io.ibid.core.crdt.HybridClock;
import io.ibid.core.query.data.Span;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.decision.WriteSettings;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One scan of a server's {@code __small_peer_info}, which evicts the old reports of devices that are no known peers. It
 * goes by the reports and not by the peers that have just expired, so it also finds those that a crash has left behind
 * or another server has passed on. A deletion would sync to a device that returns, and remove its own copy.
 *
 * <p>Call {@link #step} until {@link #isDone}. Requires the write lock.
 */
final class ReportExpiry {
    private final Set<String> knownPeers;
    private final long retentionMs;
    private final long batchSize;

    /** The ids that are still to be examined; null at the end. */
    private @Nullable Span rest = Span.ALL;

    private long examined;

    ReportExpiry(Set<String> knownPeers, long retentionMs, long batchSize) {
        this.knownPeers = knownPeers;
        this.retentionMs = retentionMs;
        this.batchSize = batchSize;
    }

    boolean isDone() {
        return rest == null;
    }

    Change step(Head head, WriteSettings settings) {
        List<DocumentId> expired = new ArrayList<>();
        Span ids = Objects.requireNonNull(rest);
        rest = null;
        head.newest().scanWhile(DocumentKey.SMALL_PEER_INFO, ids, report -> {
            if (isExpired(report, head.wallMs() - retentionMs)) {
                expired.add(report.id());
            }
            if (++examined % batchSize == 0) {
                rest = new Span(List.of(), new Span.Bound(report.id().value(), false), null);
            }
            return rest == null;
        });
        if (expired.isEmpty()) {
            return Change.NOTHING;
        }
        Transaction transaction = head.transaction(settings);
        expired.forEach(id -> transaction.evict(DocumentKey.SMALL_PEER_INFO, id));
        return transaction.seal();
    }

    /** The device's own date counts too, because an operator's request for a log is a write, but no sign of life. */
    private boolean isExpired(Record report, long cutoffMs) {
        if (report.isTombstone()
                || (report.id().value() instanceof Value.Text(String peer) && knownPeers.contains(peer))) {
            return false;
        }
        return HybridClock.milliseconds(report.vv().maxHlc()) <= cutoffMs
                || (report.row(Typing.FLEXIBLE).document().get(SmallPeerInfo.UPDATED_AT)
                                instanceof Value.Text(String date)
                        && date.compareTo(Instant.ofEpochMilli(cutoffMs).toString()) <= 0);
    }
}
