package io.ibid.core.sync.status;

import static io.ibid.core.threshold.SyncThreshold.LAG_DOCUMENTS;

import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.peer.Permitted;
import io.ibid.core.sync.peer.Recipient;
import io.ibid.core.sync.send.BacklogEstimate;
import io.ibid.core.sync.subscription.ChangeLister;
import io.ibid.core.sync.subscription.Selection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Counts the documents that remote peers lack and would receive, by sync scopes, their permissions and their
 * subscriptions. It serves one listing of peers, and bounds the work for it. One thread.
 */
final class LagCounter {

    private final Published now;
    private final SyncScopes scopes;
    private long examined;
    private long recordsRead;

    LagCounter(Published now, SyncScopes scopes) {
        this.now = now;
        this.scopes = scopes;
    }

    /** Returns the changed documents that all counts so far have looked at. */
    long examined() {
        return examined;
    }

    /**
     * Returns null if the peer's subscriptions are unknown, or if the count has stopped at its limit before it found a
     * document for the peer.
     */
    @Nullable
    BacklogEstimate backlog(PeerStatus peer) {
        PeerStatus.SessionCounters session = peer.session();
        if (session == null && peer.lanes().isEmpty()) {
            return null;
        }
        BacklogEstimate total = session == null ? BacklogEstimate.NOTHING : session.unacknowledged();
        long examinedBefore = examined;
        for (BacklogEstimate.Position lane : peer.lanes()) {
            if (lane.commit() < now.commitId() || lane.document() != null) {
                total = total.plus(unsent(lane, peer));
            }
        }
        return total.documents() == 0 && LAG_DOCUMENTS.isReachedBy(examined - examinedBefore) ? null : total;
    }

    private BacklogEstimate unsent(BacklogEstimate.Position lane, PeerStatus peer) {
        Recipient recipient = peer.recipient();
        BacklogEstimate listed = BacklogEstimate.NOTHING;
        SortedSet<String> scanned = new TreeSet<>();
        for (String collection : inScope(lane, peer)) {
            if (recipient != null
                    && !lane.isInIdOrder()
                    && ChangeLister.narrows(readable(recipient), collection, queriesOn(collection, recipient))) {
                listed = listed.plus(byListing(collection, lane, peer.storeId(), recipient));
            } else {
                scanned.add(collection);
            }
        }
        BacklogEstimate.Position rest =
                new BacklogEstimate.Position(scanned, lane.commit(), lane.document(), lane.baseline());
        return listed.plus(BacklogEstimate.beyond(now, rest, peer.storeId(), LAG_DOCUMENTS, key -> {
            examined++;
            return receives(recipient, key);
        }));
    }

    private BacklogEstimate byListing(
            String collection, BacklogEstimate.Position lane, StoreId remote, Recipient recipient) {
        long max = LAG_DOCUMENTS.value();
        ChangeLister lister =
                new ChangeLister(now, readable(recipient), new ChangeLister.ListingBounds(max, max, max / 2));
        lister.add(collection, queriesOn(collection, recipient), lane.commit(), lane.document());
        examined += lister.examined();
        return BacklogEstimate.of(
                now,
                lister.shortlist().entries().stream()
                        .filter(change -> !remote.equals(change.origin()) && receives(recipient, change.key()))
                        .map(ChangeEntry::key)
                        .toList());
    }

    private static Permitted readable(Recipient recipient) {
        return Permitted.readableWith(recipient.remote().presentPermissions());
    }

    private static List<SubscriptionQuery> queriesOn(String collection, Recipient recipient) {
        return recipient.queries().stream()
                .filter(query -> query.collection().equals(collection))
                .toList();
    }

    /** Leaves out the small peer info too, of which a device receives only its own. */
    private SortedSet<String> inScope(BacklogEstimate.Position lane, PeerStatus peer) {
        SortedSet<String> collections = new TreeSet<>(
                lane.collections() != null
                        ? lane.collections()
                        : now.collections().stream()
                                .filter(DocumentKey::isOfUsers)
                                .toList());
        collections.removeIf(name ->
                name.equals(DocumentKey.SMALL_PEER_INFO) || !scopes.of(name).admits(peer.isServer()));
        return collections;
    }

    /**
     * Returns whether the peer would receive the document. A condition needs the document itself, so once the limit of
     * reads is reached, every further document counts as selected.
     */
    private boolean receives(@Nullable Recipient recipient, DocumentKey key) {
        if (recipient == null) {
            return true;
        }
        if (!recipient.remote().presentPermissions().mayRead(key.collection(), key.id())) {
            return false;
        }
        List<SubscriptionQuery> queries = queriesOn(key.collection(), recipient);
        if (queries.isEmpty()
                || queries.stream().anyMatch(SubscriptionQuery::isUnfiltered)
                || LAG_DOCUMENTS.isReachedBy(recordsRead++)) {
            return true;
        }
        Record record = now.record(key);
        return record != null && queries.stream().anyMatch(query -> Selection.selects(query, record));
    }
}
