package io.ibid.core.sync.send;

import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.SyncThreshold;
import java.util.LinkedHashMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The documents that a lane sends ahead of its scan, and the notes by which the scan avoids useless entries in this
 * unit. Loop only.
 */
final class SendQueue {
    /** A document and the reason to send it. The kinds are sent in the order of their declaration. */
    sealed interface Item {
        DocumentKey key();
    }

    /** The remote peer has stated which version it has, in NEED for example. */
    record Needed(DocumentKey key, VersionVector vector) implements Item {}

    /**
     * The document was set aside. The remote peer is asked whether it still lacks the document and would accept it now.
     */
    record Retry(DocumentKey key) implements Item {}

    /** The remote peer has evicted the document. The document is sent whole if a subscription selects it. */
    record Evicted(DocumentKey key) implements Item {}

    /**
     * The remote peer may hold an outdated copy: the document has left a subscription, or needs a repair. Sent even if
     * not selected.
     */
    record Stale(DocumentKey key) implements Item {}

    private final LinkedHashMap<DocumentKey, Item> needed = new LinkedHashMap<>();
    private final LinkedHashMap<DocumentKey, Item> retries = new LinkedHashMap<>();
    private final LinkedHashMap<DocumentKey, Item> evicted = new LinkedHashMap<>();
    private final LinkedHashMap<DocumentKey, Item> stale = new LinkedHashMap<>();

    /** The documents that have entered the lane's subscriptions since the last CUT. */
    private final TreeSet<DocumentKey> arrivals = new TreeSet<>();

    /**
     * The queued and the large documents that were sent since the last CUT, each with the commit of the version sent.
     */
    private final TreeMap<DocumentKey, Long> sent = new TreeMap<>();

    void add(Item item) {
        LinkedHashMap<DocumentKey, Item> items = switch (item) {
            case Needed kind -> needed;
            case Retry kind -> retries;
            case Evicted kind -> evicted;
            case Stale kind -> stale;
        };
        items.put(item.key(), item);
    }

    /** The queue must not be empty. */
    Item remove() {
        if (!needed.isEmpty()) {
            return needed.pollFirstEntry().getValue();
        }
        if (!retries.isEmpty()) {
            return retries.pollFirstEntry().getValue();
        }
        return (evicted.isEmpty() ? stale : evicted).pollFirstEntry().getValue();
    }

    int size() {
        return needed.size() + retries.size() + evicted.size() + stale.size();
    }

    int evictions() {
        return evicted.size();
    }

    /** Returns whether too many stale documents are queued. The other kinds are bounded where they are added. */
    boolean isFull() {
        return SyncThreshold.TRACKED_DOCUMENTS.isReachedBy(stale.size());
    }

    void noteArrival(DocumentKey key) {
        if (!hasTooManyArrivals()) {
            arrivals.add(key);
        }
    }

    /**
     * Returns true for all documents once there are too many arrivals to track. Sending them whole then costs less than
     * rounds of NEED.
     */
    boolean mayHaveArrived(DocumentKey key) {
        return hasTooManyArrivals() || arrivals.contains(key);
    }

    private boolean hasTooManyArrivals() {
        return SyncThreshold.TRACKED_DOCUMENTS.isExceededBy(arrivals.size());
    }

    /** Notes the version that was sent. Once there are too many to track, a document may be sent twice. */
    void noteSent(DocumentKey key, long commit) {
        if (!SyncThreshold.TRACKED_DOCUMENTS.isReachedBy(sent.size())) {
            sent.put(key, commit);
        }
    }

    /** Returns the commit of the version that was sent; 0 for none. */
    long sentAt(DocumentKey key) {
        return sent.getOrDefault(key, 0L);
    }

    void clearSent() {
        sent.clear();
    }

    void onCut() {
        arrivals.clear();
        sent.clear();
    }
}
