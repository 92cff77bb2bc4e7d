package io.ibid.core.store;

import static io.ibid.core.threshold.DiskThreshold.LOCAL_STATE_BYTES;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.image.LocalStateTable;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.read.Published;
import io.ibid.core.value.Value;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A small durable map of values by namespace and name, for a node's data other than documents: API keys, revocations
 * and settings. It is never synced, and no statement reads it. It lives in the store, so backups, salvages and new
 * store ids keep it.
 *
 * <p>Any thread may read, and sees only durable updates. A read is one lookup or one range scan in the published
 * snapshot.
 */
public final class LocalState {
    /** Puts and removals that take effect together. The last operation on an entry wins. Confined to one thread. */
    public static final class Update {
        private final SortedMap<byte[], SidePut> writes = new TreeMap<>(Arrays::compareUnsigned);

        public Update put(String namespace, String name, Value value) {
            return add(LocalStateTable.put(namespace, name, value));
        }

        public Update remove(String namespace, String name) {
            return add(LocalStateTable.put(namespace, name, null));
        }

        private Update add(SidePut write) {
            writes.put(write.key(), write);
            return this;
        }
    }

    private static final long NOT_COUNTED = -1;

    private final Supplier<Published> published;
    private final Writer writer;

    /** The size of all entries at the head, counted at the first update. Guarded by the write lock. */
    private long bytes = NOT_COUNTED;

    public LocalState(Supplier<Published> published, Writer writer) {
        this.published = published;
        this.writer = writer;
    }

    /** Returns the value, or null if there is none. */
    public @Nullable Value get(String namespace, String name) {
        try (Published state = published.get()) {
            return LocalStateTable.get(state.image().snapshot(), namespace, name);
        }
    }

    /** Returns a copy of the namespace's entries, by name. */
    public SortedMap<String, Value> list(String namespace) {
        try (Published state = published.get()) {
            return LocalStateTable.list(state.image().snapshot(), namespace);
        }
    }

    /**
     * Writes an update atomically. Must be called on the loop; updates take effect in the order of these calls.
     *
     * @param done called on the loop, with null once the update is durable and readable, or else with the failure. An
     *     update that would grow the state beyond its limit fails with {@code validation/invalid}
     */
    public void update(Update update, Consumer<@Nullable Throwable> done) {
        List<SidePut> writes = List.copyOf(update.writes.values());
        // No statement reads the local state, so the write may overtake a transaction, whose callback may wait for it.
        writer.submitBlob(head -> decide(head, writes), decided -> done.accept(decided.failure()));
    }

    private Change decide(Head head, List<SidePut> writes) {
        Snapshot snapshot = head.newest().image().snapshot();
        if (bytes == NOT_COUNTED) {
            bytes = LocalStateTable.bytes(snapshot);
        }
        long growth = writes.stream()
                .mapToLong(write -> LocalStateTable.growth(snapshot, write))
                .sum();
        if (growth > 0 && LOCAL_STATE_BYTES.isExceededBy(bytes + growth)) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "Cannot store " + growth
                            + " more bytes: the API keys, revocations and settings of a database may take "
                            + LOCAL_STATE_BYTES.value() + " bytes together. Remove those that are no longer needed");
        }
        bytes += growth;
        return head.localState(writes);
    }
}
