package io.ibid.core.sync.send;

import io.ibid.core.store.Writer;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Tracks repairs: documents of which the remote peer has sent us an outdated version, for example after an eviction, a
 * purged deletion or a long absence. They are sent back whatever the peer subscribes to. The store keeps each repair
 * until the peer has acknowledged it, because the peer's resume token may have passed the document already, and no scan
 * would find it.
 *
 * <p>There may be any number of repairs. One batch is in memory, and the next is loaded when the peer has acknowledged
 * it. Loop only.
 */
final class RepairQueue {
    private final Writer writer;
    private final StoreId remote;

    // A repair is first in {@code unsent}, and then in {@code sent}. The CUT moves it to {@code closed}, and the ACK
    // removes it from the store. A document that needs another repair meanwhile is in several of them.
    private final Set<DocumentKey> unsent = new TreeSet<>();
    private final Set<DocumentKey> sent = new TreeSet<>();
    private List<DocumentKey> closed = new ArrayList<>();

    /** Whether the batch has been full, so that the store may hold more repairs. */
    private boolean hasOverflowed;

    private boolean isLoading;

    /** The size starts small and doubles, so that a short session completes a batch too. */
    private int batchSize = SyncThreshold.FIRST_REPAIRS.intValue();

    RepairQueue(Writer writer, StoreId remote) {
        this.writer = writer;
        this.remote = remote;
    }

    /**
     * Reads the next batch from the store. Takes the write lock, since no snapshot shows the repairs recorded since the
     * last commit.
     */
    void load(Consumer<List<DocumentKey>> then) {
        List<DocumentKey> batch = new ArrayList<>();
        isLoading = true;
        int size = Math.min(batchSize, StoreThreshold.QUEUED_REPAIR_DOCUMENTS.intValue());
        batchSize = 2 * size;
        writer.submit(
                head -> {
                    batch.addAll(head.repairs(remote, size));
                    return Change.NOTHING;
                },
                ignored -> {
                    isLoading = false;
                    hasOverflowed |= SyncThreshold.FIRST_REPAIRS.observe(batch.size() == size);
                    then.accept(batch);
                });
    }

    /** Stores repairs, which outlast the session. */
    void store(List<DocumentKey> documents) {
        if (!documents.isEmpty()) {
            writer.submit(head -> head.addRepairs(remote, documents), ignored -> {});
        }
    }

    boolean isLoading() {
        return isLoading;
    }

    /**
     * Adds the document to the batch. Returns false if the batch is full, in which case a later batch loads the
     * document.
     */
    boolean add(DocumentKey key) {
        if (StoreThreshold.QUEUED_REPAIR_DOCUMENTS.isReachedBy(unsent.size())) {
            return unsent.contains(key);
        }
        unsent.add(key);
        hasOverflowed |= StoreThreshold.QUEUED_REPAIR_DOCUMENTS.isReachedBy(unsent.size());
        return true;
    }

    /** Records that the live lane has sent the document, or cannot send it. Returns whether it was an unsent repair. */
    boolean markSent(DocumentKey key) {
        if (!unsent.remove(key)) {
            return false;
        }
        sent.add(key);
        return true;
    }

    /** Records that the live lane's scan sends the document before the next CUT, unless it has done so already. */
    void leaveToScan(DocumentKey key) {
        if (!unsent.contains(key)) {
            sent.add(key);
        }
    }

    /** Returns whether the open unit has carried a repair of the document. */
    boolean isSent(DocumentKey key) {
        return sent.contains(key);
    }

    /**
     * Returns whether the next batch waits for an ACK. The ACK needs a CUT, even if no document of this batch could be
     * sent.
     */
    boolean isWaitingForAck() {
        return hasOverflowed && unsent.isEmpty() && !sent.isEmpty();
    }

    /** Each unsent repair is in the queue of the live lane, so none is left at a CUT. */
    void onCut() {
        if (!unsent.isEmpty()) {
            throw new AssertionError("a CUT to store " + remote + " would pass " + unsent.size()
                    + " unsent repairs, from " + unsent.iterator().next());
        }
        closed.addAll(sent);
        sent.clear();
    }

    /** Removes the acknowledged repairs from the store. Returns whether the next batch must be loaded now. */
    boolean onAck() {
        List<DocumentKey> acknowledged = closed;
        closed = new ArrayList<>();
        if (!acknowledged.isEmpty()) {
            writer.submit(head -> head.removeRepairs(remote, acknowledged), ignored -> {});
        }
        if (hasOverflowed && unsent.isEmpty() && sent.isEmpty()) {
            hasOverflowed = false;
            return true;
        }
        return false;
    }
}
