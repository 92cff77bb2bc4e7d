package io.ibid.postgres.waiting;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FieldWrite;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.postgres.change.RejectionListing;
import io.ibid.postgres.change.WaitingWrite;
import io.ibid.postgres.store.ConnectorDocumentWriter;
import io.ibid.postgres.table.Table;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a confirmed push changes besides documents: the writes that wait, and the rejections. Used by one thread at a time. */
public final class PushSettlement {
    private final List<RejectionListing> rejections = new ArrayList<>();
    private final Map<DocumentKey, List<FieldWrite>> rejectedWrites = new HashMap<>();

    /** The writes that begin to wait, or wait for another reason now, by sequence number. */
    private final Map<Long, WaitingWrite> stored = new HashMap<>();

    private final Map<Long, WaitingWrite> removed = new HashMap<>();
    private final Map<DocumentKey, List<Long>> storedByDocument = new HashMap<>();

    /** The rejections that list a write as waiting, by its sequence number. */
    private final Map<Long, RejectionListing> listed = new HashMap<>();

    /** The rejections that have listed a write as waiting, and no longer hold. */
    private final List<DocumentId> outdated = new ArrayList<>();

    private final List<ConnectorEvent> collisions = new ArrayList<>();

    /** By document, the fields of rejected writes that no row undoes, because their columns are held back. */
    private final Map<DocumentKey, Set<String>> heldFields = new HashMap<>();

    public void unset(DocumentKey key, List<String> fields) {
        fields.forEach(
                field -> heldFields.computeIfAbsent(key, any -> new TreeSet<>()).add(field));
    }

    /** Notes a rejected insert whose sequence key belongs to another row. */
    public void collide(ConnectorEvent insert) {
        collisions.add(insert);
    }

    /** By document, the events for which the pull's write may stand; see {@code UndoneFields}. */
    private final Map<DocumentKey, List<ConnectorEvent>> undone = new HashMap<>();

    public void reject(RejectionListing rejection) {
        rejections.add(rejection);
        ConnectorEvent write = rejection.write();
        if (write != null) {
            rejectedWrites
                    .computeIfAbsent(write.key(), any -> new ArrayList<>())
                    .addAll(write.writes());
        }
        if (write != null && write.before() != null) {
            mayStandFor(write);
        }
    }

    /** Returns the writes of a document that this settlement rejects. */
    public List<FieldWrite> rejectedWritesOf(DocumentKey key) {
        return rejectedWrites.getOrDefault(key, List.of());
    }

    public void mayStandFor(ConnectorEvent event) {
        undone.computeIfAbsent(event.key(), any -> new ArrayList<>()).add(event);
    }

    /**
     * Lets a write wait.
     *
     * @param before null unless it waits already
     */
    public void store(WaitingWrite write, @Nullable WaitingWrite before, @Nullable Table table, long waitMs) {
        stored.put(write.sequence(), write);
        storedByDocument
                .computeIfAbsent(write.event().key(), any -> new ArrayList<>())
                .add(write.sequence());
        unlist(before);
        if (write.isRefused()) {
            listed.put(write.sequence(), RejectionListing.ofWaiting(write, table, waitMs));
        }
    }

    /** Ends a wait. */
    public void remove(WaitingWrite write) {
        stored.remove(write.sequence());
        removed.put(write.sequence(), write);
        unlist(write);
    }

    private void unlist(@Nullable WaitingWrite write) {
        if (write != null && write.isRefused()) {
            listed.remove(write.sequence());
            outdated.add(RejectionListing.idOf(write));
        }
    }

    /** Returns a write as it waits after this settlement, or null. */
    public @Nullable WaitingWrite find(LongFunction<@Nullable WaitingWrite> before, long sequence) {
        WaitingWrite write = stored.get(sequence);
        return write != null || removed.containsKey(sequence) ? write : before.apply(sequence);
    }

    public boolean changesWaits() {
        return !stored.isEmpty() || !removed.isEmpty();
    }

    /** Returns in their order the writes of a document that wait after this settlement, whether it is stored or not. */
    public Stream<WaitingWrite> waitingWritesOf(WaitingWrites state, DocumentKey key) {
        SortedSet<Long> sequences = new TreeSet<>(state.sequencesOf(key));
        sequences.addAll(storedByDocument.getOrDefault(key, List.of()));
        return sequences.stream().flatMap(sequence -> Stream.ofNullable(find(state::find, sequence)));
    }

    /** Must be in the batch of the checkpoint that includes the push. */
    public void write(ConnectorDocumentWriter documents) {
        if (changesWaits()) {
            documents.changeEntries(
                    (keys, head) -> new WaitingWrites(keys, head).changing(stored.values(), removed.values()));
        }
        heldFields.forEach((key, fields) -> documents.unset(key, List.copyOf(fields)));
        stored.values().forEach(documents::noteWaiting);
        undone.forEach(documents::noteUndone);
        outdated.forEach(documents::unlistWaiting);
        listed.values().forEach(documents::list);
        rejections.forEach(documents::list);
        collisions.forEach(documents::storeCollision);
    }
}
