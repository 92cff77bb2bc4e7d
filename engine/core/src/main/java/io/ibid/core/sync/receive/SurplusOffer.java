package io.ibid.core.sync.receive;

import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.image.ChangeScan;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.subscription.Selection;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Enqueues repairs for documents that only we have and that the remote peer may have deleted and purged, so that a peer
 * that still knows the deletion responds with it. There can be any number of them: each page is read off the loop, and
 * is in the store before the next one is read. Loop only.
 */
final class SurplusOffer {
    private final ReceiveContext context;
    private final Selection selection;
    private final Predicate<Record> isSurplus;
    private final Runnable done;

    /** Documents that change after this commit are not stale. */
    private final long lastCommit;

    /** @param last the entry of the change index behind which the next page starts; null if this is the last page */
    private record Page(
            List<DocumentKey> documents, @Nullable ChangeEntry last) {}

    private SurplusOffer(ReceiveContext context, Selection selection, Predicate<Record> isSurplus, Runnable done) {
        this.context = context;
        this.selection = selection;
        this.isSurplus = isSurplus;
        this.done = done;
        this.lastCommit = context.head();
    }

    /**
     * @param isSurplus called off the loop for each document of the selection's collections
     * @param done called when all repairs are enqueued, unless the session ends first
     */
    static void start(ReceiveContext context, Selection selection, Predicate<Record> isSurplus, Runnable done) {
        new SurplusOffer(context, selection, isSurplus, done).offerPageAfter(null);
    }

    private void offerPageAfter(@Nullable ChangeEntry position) {
        Published snapshot = context.published();
        context.scan(snapshot, () -> readPage(snapshot, position), page -> {
            context.session().enqueueSurplus(page.documents);
            if (page.last == null) {
                done.run();
            } else {
                context.afterPendingWrites(() -> offerPageAfter(page.last));
            }
        });
    }

    private Page readPage(Published snapshot, @Nullable ChangeEntry after) {
        List<DocumentKey> documents = new ArrayList<>();
        try (ChangeScan scan = snapshot.changes(
                new TreeSet<>(selection.collections()),
                after == null ? 0 : after.commit(),
                after == null ? null : after.key())) {
            for (ChangeEntry entry = scan.next(); entry != null && entry.commit() <= lastCommit; entry = scan.next()) {
                Record record = snapshot.record(entry.key());
                if (record != null && isSurplus.test(record)) {
                    documents.add(entry.key());
                    if (SyncThreshold.OFFERED_PAGE_DOCUMENTS.isReachedBy(documents.size())) {
                        return new Page(documents, entry);
                    }
                }
            }
        }
        return new Page(documents, null);
    }
}
