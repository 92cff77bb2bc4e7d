package io.ibid.core.sync.receive;

import io.ibid.core.env.CheckedPhase;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.store.hidden.HiddenCopies;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.subscription.Selection;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Requests the evicted documents that our queries select and whose copies we still retain. A neighbour may have
 * received such a copy in an earlier session, long after the eviction was confirmed, and assumes that we hold the
 * documents that we have sent. The store does not record which neighbour that was, so each session names these
 * documents in FORGET once, a page at a time. A server needs no report, because its ACK releases the copy. Loop only.
 */
final class RetainedCopyReporter {
    private sealed interface Phase extends CheckedPhase<Phase> {
        /** Most copies are released before the first tick, and need no report. */
        record BeforeFirstTick() implements Phase {}

        /** @param after the entry behind which the next page starts; null for the first page */
        record BetweenPages(HiddenCopies.@Nullable Entry after) implements Phase {}

        record Scanning() implements Phase {}

        record Done() implements Phase {}

        @Override
        default boolean canBecome(Phase next) {
            return switch (next) {
                case BeforeFirstTick first -> false;
                case Scanning scanning -> this instanceof BetweenPages;
                case BetweenPages between -> this instanceof BeforeFirstTick || this instanceof Scanning;
                case Done done -> this instanceof BeforeFirstTick || this instanceof Scanning;
            };
        }
    }

    /** @param last the last entry that the scan has passed; null if no entry follows it */
    private record Page(List<DocumentKey> documents, HiddenCopies.@Nullable Entry last) {}

    private final ReceiveContext context;
    private final EvictionReporter evictions;
    private Phase phase;

    RetainedCopyReporter(ReceiveContext context, EvictionReporter evictions) {
        this.context = context;
        this.evictions = evictions;
        this.phase = context.remote().isServer() ? new Phase.Done() : new Phase.BeforeFirstTick();
    }

    void onTick() {
        if (phase instanceof Phase.BeforeFirstTick) {
            try (Published snapshot = context.published()) {
                boolean hasCopies = snapshot.retained().count() > 0;
                phase = phase.transitionTo(hasCopies ? new Phase.BetweenPages(null) : new Phase.Done(), this);
            }
        }
        continueReport();
    }

    /** Sends the next page once all earlier pages are confirmed. */
    void continueReport() {
        if (!(phase instanceof Phase.BetweenPages between) || !evictions.arePagesConfirmed()) {
            return;
        }
        phase = phase.transitionTo(new Phase.Scanning(), this);
        Published snapshot = context.published();
        List<SubscriptionQuery> queries = context.wanted();
        context.scan(snapshot, () -> readPage(snapshot, queries, between.after()), page -> {
            phase = phase.transitionTo(page.last == null ? new Phase.Done() : new Phase.BetweenPages(page.last), this);
            evictions.sendPage(evictions.revealable(page.documents));
        });
    }

    /** Off the loop. */
    private static Page readPage(
            Published snapshot, List<SubscriptionQuery> queries, HiddenCopies.@Nullable Entry after) {
        HiddenCopies retained = snapshot.retained();
        ListBudget budget = new ListBudget(SyncThreshold.EVICTION_PAGE_BYTES.intValue());
        List<DocumentKey> documents = new ArrayList<>();
        HiddenCopies.Entry last = after;
        while (true) {
            List<HiddenCopies.Entry> entries = retained.after(last, SyncThreshold.CHANGE_SCAN_ENTRIES.intValue());
            if (entries.isEmpty()) {
                return new Page(documents, null);
            }
            for (HiddenCopies.Entry entry : entries) {
                if (isMissed(snapshot, retained, queries, entry.key())) {
                    if (!budget.tryAdd(entry.key(), 0)) {
                        return new Page(documents, last);
                    }
                    documents.add(entry.key());
                }
                last = entry;
            }
        }
    }

    /** Returns whether a query selects a copy that has changes which the stored document lacks. */
    private static boolean isMissed(
            Published snapshot, HiddenCopies retained, List<SubscriptionQuery> queries, DocumentKey key) {
        List<SubscriptionQuery> onCollection = queries.stream()
                .filter(query -> query.collection().equals(key.collection()))
                .toList();
        if (onCollection.isEmpty()) {
            return false;
        }
        Record stored = snapshot.record(key);
        return retained.copies(key).stream()
                .map(HiddenCopies.Copy::record)
                .filter(copy -> stored == null || !copy.vv().isAtMost(stored.vv()))
                .anyMatch(copy -> onCollection.stream().anyMatch(query -> Selection.selects(query, copy)));
    }

    @Override
    public String toString() {
        return "report of retained copies " + phase.name();
    }
}
