package io.ibid.core.sync.receive;

import io.ibid.core.store.Commit;
import io.ibid.core.store.change.Touch;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.peer.Access;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Reports evicted documents in FORGET, so that the sender no longer assumes that we hold them. An eviction is unconfirmed until we apply a
 * unit whose CUT names its FORGET as read. Loop only.
 */
final class EvictionReporter {
    private static final long UNSENT = Long.MAX_VALUE;

    private final ReceiveContext context;
    private List<DocumentKey> unsent = List.of();
    private Map<DocumentKey, Eviction> unconfirmed = Collections.emptyMap();
    private long lastForget;

    /**
     * @param forget the number of the FORGET that reports it, or {@link #UNSENT}
     * @param commit our commit that evicted the document first, or an earlier one
     */
    private record Eviction(long forget, long commit) {}

    EvictionReporter(ReceiveContext context) {
        this.context = context;
    }

    /** The documents that the commit has evicted, at most one more than may be unconfirmed. */
    static List<DocumentKey> evictedBy(Commit commit) {
        List<DocumentKey> evicted = new ArrayList<>(commit.behindReleasedCopy());
        for (Touch touch : commit.touched()) {
            if (touch.evicted()) {
                evicted.add(touch.key());
                if (SyncThreshold.UNCONFIRMED_EVICTIONS.isExceededBy(evicted.size())) {
                    break;
                }
            }
        }
        return evicted;
    }

    /** Omits the documents that the remote peer may not read, since it must not learn their ids. */
    List<DocumentKey> revealable(List<DocumentKey> documents) {
        Access access = context.host().access();
        return documents.stream()
                .filter(key -> access.mayRead(context.remote(), key))
                .toList();
    }

    /** Queues the documents for {@link #flush}. They were evicted at this commit of ours or later. */
    void add(List<DocumentKey> documents, long commit) {
        if (documents.isEmpty()) {
            return;
        }
        unsent = unsent.isEmpty() ? new ArrayList<>() : unsent;
        unsent.addAll(documents);
        unconfirmed = unconfirmed.isEmpty() ? new TreeMap<>() : unconfirmed;
        documents.forEach(key -> unconfirmed.merge(
                key,
                new Eviction(UNSENT, commit),
                (earlier, later) -> new Eviction(UNSENT, Math.min(earlier.commit, commit))));
    }

    /** Sends the queued documents, in as many messages as they need. */
    void flush() {
        List<DocumentKey> rest = unsent;
        unsent = List.of();
        while (!rest.isEmpty()) {
            List<DocumentKey> part =
                    rest.subList(0, ListBudget.countFitting(context.host().config(), rest));
            rest = rest.subList(part.size(), rest.size());
            lastForget++;
            part.forEach(key ->
                    unconfirmed.computeIfPresent(key, (same, eviction) -> new Eviction(lastForget, eviction.commit)));
            context.session().send(new Message.Forget(lastForget, part));
        }
    }

    int unconfirmedCount() {
        return unconfirmed.size();
    }

    /** A copy of the evictions that a sender does not know if it has read up to this FORGET. */
    Set<DocumentKey> unconfirmedAt(long forgetSeen) {
        Set<DocumentKey> keys = new TreeSet<>();
        unconfirmed.forEach((key, eviction) -> {
            if (eviction.forget > forgetSeen) {
                keys.add(key);
            }
        });
        return keys;
    }

    /** Our commit up to which a sender knows all evictions if it has read up to this FORGET. */
    long confirmedUpTo(long forgetSeen) {
        long commit = context.head();
        for (Eviction eviction : unconfirmed.values()) {
            if (eviction.forget > forgetSeen) {
                commit = Math.min(commit, eviction.commit - 1);
            }
        }
        return commit;
    }

    /** A unit was applied whose sender had read up to this FORGET. */
    void confirm(long forgetSeen) {
        unconfirmed.values().removeIf(eviction -> eviction.forget <= forgetSeen);
    }
}
