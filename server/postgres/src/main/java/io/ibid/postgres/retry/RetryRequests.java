package io.ibid.postgres.retry;

import io.ibid.core.store.image.Image;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.store.ConnectedDocuments;
import io.ibid.postgres.store.RejectedWrite;
import io.ibid.server.feed.Connector;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Serves the documents of {@code connector_retries}, with which apps ask for a retry. It also removes the copies of writes
 * whose rejection was dismissed, and {@linkplain Retries#isOrphan orphaned} listings. Each call looks at one page of each.
 * Confined to the push's thread.
 */
public final class RetryRequests {
    private static final int PAGE = 1_000;
    private static final long LOOK_MS = 250;
    private static final long SWEEP_MS = 5_000;

    private final ConnectorSession session;
    private final Retries retries;
    private final EntryExpiry expiry;
    private long lookedAtMs;
    private long sweptAtMs;
    private @Nullable Value lastRequest;
    private @Nullable DocumentId lastSwept;
    private @Nullable Value lastListing;

    public RetryRequests(ConnectorSession session) {
        this.session = session;
        this.retries = new Retries(session);
        this.expiry = new EntryExpiry(session.feed());
        this.lookedAtMs = session.scheduler().monotonicMs();
        this.sweptAtMs = lookedAtMs;
    }

    public void serveIfDue(Connection sql) throws SQLException, InterruptedException {
        long nowMs = session.scheduler().monotonicMs();
        if (nowMs - lookedAtMs < LOOK_MS) {
            return;
        }
        lookedAtMs = nowMs;
        List<DocumentId> dismissed = List.of();
        if (nowMs - sweptAtMs >= SWEEP_MS) {
            sweptAtMs = nowMs;
            dismissed = session.feed().read(this::nextDismissed); // first, since a request may come with a dismissal
            removeNextOrphans();
            expiry.removeNext();
        }
        List<Value> requests =
                ConnectedDocuments.ids(session.feed().database(), Connector.RETRIES, lastRequest, Retries.REQUEST_MAX);
        lastRequest = requests.size() < Retries.REQUEST_MAX ? null : requests.getLast();
        retries.retry(
                sql, requests.stream().filter(this::isDue).map(DocumentId::of).toList());
        if (!dismissed.isEmpty()) {
            retries.removeDismissed(sql, dismissed);
        }
    }

    private void removeNextOrphans() throws InterruptedException {
        List<Value> page = ConnectedDocuments.ids(session.feed().database(), Connector.REJECTIONS, lastListing, PAGE);
        lastListing = page.size() < PAGE ? null : page.getLast();
        List<DocumentId> orphans = session.feed()
                .read(image -> page.stream()
                        .map(DocumentId::of)
                        .filter(id -> retries.isOrphan(image, id))
                        .toList());
        if (!orphans.isEmpty()) {
            retries.removeOrphans(orphans);
        }
    }

    /** The other requests are another connector's, or wait for their table. */
    private boolean isDue(Value request) {
        return request instanceof Value.Struct id
                && id.get("collection") instanceof Value.Text(String collection)
                && session.tables().containsKey(collection)
                && !session.pausedCollections().contains(collection);
    }

    private List<DocumentId> nextDismissed(Image image) {
        List<DocumentId> page = RejectedWrite.ids(session.feed().entries(), image, lastSwept, PAGE);
        lastSwept = page.size() < PAGE ? null : page.getLast();
        return page.stream()
                .filter(id -> !RejectedWrite.isListed(image, id)
                        && ConnectedDocuments.document(image, new DocumentKey(Connector.RETRIES, id)) == null)
                .toList();
    }
}
