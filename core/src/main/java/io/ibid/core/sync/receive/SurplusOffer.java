package io.ibid.core.sync.receive;

import io.ibid.core.store.change.Change;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.image.ChangeScan;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.shared.Selection;
import io.ibid.core.sync.shared.SessionContext;
import io.ibid.core.sync.shared.SyncHost;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Enqueues repairs for documents that the remote peer may have deleted and purged, so that it answers with the deletion. There can be any
 * number of them: each page is read off the loop, and is in the store before the next one is read. Loop only.
 */
final class SurplusOffer {
    private final SyncHost host;
    private final SessionContext session;
    private final Selection selection;
    private final Predicate<Record> isOffered;
    private final Runnable done;

    /** Documents that change after this commit are not stale. */
    private final long lastCommit;

    /** The entry of the change index behind which the next page starts. */
    private @Nullable ChangeEntry position;

    /**
     * @param isOffered asked off the loop about each document of the selection's collections
     * @param done called when all are enqueued, unless the session ends first
     */
    SurplusOffer(
            SyncHost host, SessionContext session, Selection selection, Predicate<Record> isOffered, Runnable done) {
        this.host = host;
        this.session = session;
        this.selection = selection;
        this.isOffered = isOffered;
        this.done = done;
        try (Published published = host.published()) {
            this.lastCommit = published.commitId();
        }
    }

    void offerNextPage() {
        Published published = host.published();
        List<DocumentKey> page = new ArrayList<>();
        host.env().offload().run(() -> position = read(published, page), failure -> {
            published.close();
            session.event(() -> {
                if (failure == null) {
                    offer(page);
                } else {
                    session.fail(FaultCode.BUSY, "the store cannot be read: " + failure.getMessage());
                }
            });
        });
    }

    private void offer(List<DocumentKey> page) {
        session.offer(page);
        if (position == null) {
            done.run();
        } else {
            host.writer().submit(head -> Change.NOTHING, afterThePage -> session.event(this::offerNextPage));
        }
    }

    /** Fills the page, and returns the last entry that it has read; null when no more follow. */
    private @Nullable ChangeEntry read(Published published, List<DocumentKey> page) {
        ChangeEntry from = position;
        try (ChangeScan scan = published.changes(
                new TreeSet<>(selection.collections()),
                from == null ? 0 : from.commit(),
                from == null ? null : from.key())) {
            for (ChangeEntry entry = scan.next(); entry != null && entry.commit() <= lastCommit; entry = scan.next()) {
                Record record = published.record(entry.key());
                if (record != null && isOffered.test(record)) {
                    page.add(entry.key());
                    if (SyncThreshold.OFFERED_PAGE_DOCUMENTS.isReachedBy(page.size())) {
                        return entry;
                    }
                }
            }
        }
        return null;
    }
}
