package io.ibid.postgres;

import io.ibid.core.store.image.Image;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.server.feed.Connector;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Serves the documents of {@code connector_retries}, with which apps ask for a retry. It also removes the copies of writes
 * whose rejection was dismissed, and {@linkplain Retries#isOrphan orphaned} listings. Each call looks at one page of each.
 * Confined to the push's thread.
 */
final class RetryRequests {
    private static final int PAGE = 1_000;
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long SWEEP_NS = TimeUnit.SECONDS.toNanos(5);

    private final Session session;
    private final Retries retries;
    private long lookedAtNs = System.nanoTime();
    private long sweptAtNs = System.nanoTime();
    private @Nullable Value lastRequest;
    private @Nullable DocumentId lastSwept;
    private @Nullable Value lastListing;

    RetryRequests(Session session) {
        this.session = session;
        this.retries = new Retries(session);
    }

    void serveIfDue() throws InterruptedException {
        long nowNs = System.nanoTime();
        if (nowNs - lookedAtNs < LOOK_NS) {
            return;
        }
        lookedAtNs = nowNs;
        List<DocumentId> dismissed = List.of();
        if (nowNs - sweptAtNs >= SWEEP_NS) {
            sweptAtNs = nowNs;
            dismissed = session.feed().read(this::nextDismissed); // first, since a request may come with a dismissal
            removeNextOrphans();
        }
        List<Value> requests = StoredDocuments.ids(session.feed().database(), Connector.RETRIES, lastRequest, PAGE);
        lastRequest = requests.size() < PAGE ? null : requests.getLast();
        retries.retry(requests.stream().filter(this::isDue).map(DocumentId::of).toList());
        if (!dismissed.isEmpty()) {
            retries.removeDismissed(dismissed);
        }
    }

    private void removeNextOrphans() throws InterruptedException {
        List<Value> page = StoredDocuments.ids(session.feed().database(), Connector.REJECTIONS, lastListing, PAGE);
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
        List<DocumentId> page = retries.copied(image, lastSwept, PAGE);
        lastSwept = page.size() < PAGE ? null : page.getLast();
        return page.stream()
                .filter(id -> !Retries.isListed(image, id)
                        && StoredDocuments.document(image, new DocumentKey(Connector.RETRIES, id)) == null)
                .toList();
    }
}
