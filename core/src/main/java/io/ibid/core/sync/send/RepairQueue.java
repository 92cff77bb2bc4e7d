package io.ibid.core.sync.send;

import io.ibid.core.store.Writer;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.threshold.StoreThreshold;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Documents of which the partner has shown an older version than ours, whatever it subscribes to: a copy that came back from an eviction, from a
 * forgotten deletion, from somebody who was away. The store keeps them until the partner has acknowledged them, because its resume token may have
 * passed them already, and then nothing else would tell that it is behind.
 *
 * <p>There may be any number of them. Here is a part that fits into memory; the next one is loaded when the partner has all of it. Loop only.
 */
final class RepairQueue {

    private final Writer writer;
    private final StoreId partner;
    private Set<DocumentKey> waiting = Collections.emptySet();
    private List<DocumentKey> sent = List.of();
    private List<DocumentKey> closing = List.of();
    /** Whether the store may have some that are not here. */
    private boolean mayHaveMore;

    RepairQueue(Writer writer, StoreId partner) {
        this.writer = writer;
        this.partner = partner;
    }

    /** Reads the next ones from the store. As holder of the turn: no published state shows what was noted since the last commit. */
    void load(Consumer<List<DocumentKey>> then) {
        List<DocumentKey> found = new ArrayList<>();
        writer.submit(
                head -> {
                    found.addAll(head.owed(partner, StoreThreshold.QUEUED_REPAIR_DOCUMENTS.intValue()));
                    return Change.NOTHING;
                },
                ignored -> then.accept(found));
    }

    /** Takes the document, unless so many wait that it has to come from the store later. */
    boolean add(DocumentKey key) {
        if (StoreThreshold.QUEUED_REPAIR_DOCUMENTS.isReachedBy(waiting.size())) {
            return waiting.contains(key);
        }
        waiting = waiting.isEmpty() ? new TreeSet<>() : waiting;
        waiting.add(key);
        mayHaveMore |= StoreThreshold.QUEUED_REPAIR_DOCUMENTS.isReachedBy(waiting.size());
        return true;
    }

    /** The document was sent in the unit under way, or cannot be sent. Gives whether it waited. */
    boolean dealtWith(DocumentKey key) {
        boolean waited = !waiting.isEmpty() && waiting.remove(key);
        if (waited) {
            sent = sent.isEmpty() ? new ArrayList<>() : sent;
            sent.add(key);
        }
        return waited;
    }

    /** Whether the next part waits for the answer to a CUT that nothing else may cause. */
    boolean needsAnswer() {
        return mayHaveMore && waiting.isEmpty() && !sent.isEmpty();
    }

    /** The unit was closed. */
    void cut() {
        closing = closing.isEmpty()
                ? sent
                : Stream.concat(closing.stream(), sent.stream()).toList();
        sent = List.of();
    }

    /** The partner has what was closed. Gives whether it is time to load the next part. */
    boolean acknowledged() {
        List<DocumentKey> settled = closing;
        closing = List.of();
        if (!settled.isEmpty()) {
            writer.submit(head -> head.settle(partner, settled), ignored -> {});
        }
        boolean isUsedUp = mayHaveMore && waiting.isEmpty() && sent.isEmpty();
        mayHaveMore &= !isUsedUp;
        return isUsedUp;
    }
}
