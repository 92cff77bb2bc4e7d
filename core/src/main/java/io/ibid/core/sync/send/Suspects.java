package io.ibid.core.sync.send;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.reconcile.HashFilter;
import io.ibid.core.sync.reconcile.ItemHash;
import io.ibid.core.sync.shared.SessionKey;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Documents that changed while nobody watched, that no query of a lane selects now, and that the partner may hold all the same: {@link
 * HeldInquiry} asks about them before the lane's next CUT. Loop only.
 */
final class Suspects {
    private final OutwardGate gate;
    private final SessionKey key;
    private @Nullable ItemHash hash;
    private final boolean asksNobody;
    private SortedMap<String, TreeSet<DocumentKey>> waiting = Collections.emptySortedMap();
    private int size;
    private Map<String, HashFilter> held = Collections.emptyMap();

    /** @param asksNobody what the design does not do; the suite must notice */
    Suspects(OutwardGate gate, SessionKey key, boolean asksNobody) {
        this.gate = gate;
        this.key = key;
        this.asksNobody = asksNobody;
    }

    /** One more: true when it is known already that the partner may hold it, else it will be asked. */
    boolean add(DocumentKey key) {
        if (asksNobody || !gate.wouldAdmit(key)) {
            return false;
        }
        HashFilter known = held.get(key.collection());
        if (known != null) {
            return known.mayContain(hash(key));
        }
        waiting = waiting.isEmpty() ? new TreeMap<>() : waiting;
        if (waiting.computeIfAbsent(key.collection(), name -> new TreeSet<>()).add(key)) {
            size++;
        }
        return false;
    }

    /** As many documents wait as one question can name; nothing more is looked at until it is answered. */
    boolean isFull() {
        return SyncThreshold.HELD_CANDIDATES.isReachedBy(size);
    }

    boolean isEmpty() {
        return size == 0;
    }

    /** Those of one collection, to be asked about now. */
    List<DocumentKey> take() {
        List<DocumentKey> some = List.copyOf(waiting.remove(waiting.firstKey()));
        size -= some.size();
        return some;
    }

    /** The partner has told what it holds of a collection: those that it may hold of the ones that have come up since it was asked. */
    List<DocumentKey> answered(String collection, HashFilter filter) {
        held = held.isEmpty() ? new TreeMap<>() : held;
        held.put(collection, filter);
        TreeSet<DocumentKey> more = waiting.get(collection);
        if (more == null) {
            return List.of();
        }
        waiting.remove(collection);
        size -= more.size();
        return heldOf(more, filter);
    }

    List<DocumentKey> heldOf(Iterable<DocumentKey> documents, HashFilter filter) {
        List<DocumentKey> found = new ArrayList<>();
        for (DocumentKey key : documents) {
            if (filter.mayContain(hash(key))) {
                found.add(key);
            }
        }
        return found;
    }

    long hash(DocumentKey document) {
        ItemHash made = hash;
        if (made == null) {
            made = key.hash();
            hash = made;
        }
        return made.hash(document);
    }

    /** A CUT: what the partner holds from then on is known from watching. */
    void cut() {
        held = Collections.emptyMap();
    }
}
