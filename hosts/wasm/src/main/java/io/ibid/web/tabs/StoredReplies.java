package io.ibid.web.tabs;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.image.LocalStateTable;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;
import io.ibid.runtime.calls.Call;
import io.ibid.runtime.calls.Replies;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The replies to writes that their clients may not have received. A client sends an unanswered request again to the
 * next leader, and its stored reply keeps it from running twice.
 *
 * <p>A client numbers its requests ({@code sequence}), and reports below which number it has all replies
 * ({@code settled}). A reply is stored in the batch of its write. A write that fails or changes nothing has no batch,
 * and may run again until its client commits another write. So its reply is stored in that later write's batch.
 *
 * <p>A page that dies settles nothing, and cannot be told from a frozen one. So old stored replies expire, and leave a
 * <i>horizon</i>: the latest {@code sentAt} of their requests. A retry without a stored reply runs only if it is beyond
 * the horizon. All copies of a request have the same {@code sentAt}, so this is safe with any clock.
 */
final class StoredReplies {
    static final String NAMESPACE = "web.receipts";
    private static final String HORIZON = "horizon";

    /** The number of most recent writers whose stored replies never expire. */
    private static final int LATEST_CLIENTS = 64;

    /** The space for the stored replies of all other clients. */
    private static final int OLDER_BYTES_MAX = 512 << 10;

    /** About the size of an entry without its reply. */
    private static final int ENTRY_BYTES = 64;

    /** The largest reply that is kept whole. Of a larger one, only the commit id is kept. */
    static final int REPLY_BYTES_MAX = 256 << 10;

    private static final Value.Struct UNKNOWN_OUTCOME = Replies.of(
            new IbidException(
                    ErrorCode.QUERY_EXECUTION,
                    "This tab was suspended for so long that it is unknown whether the write was applied. It was not repeated"));

    /** Names a request. A request without a sequence number uses the id of its call. */
    private record Key(String client, long sequence) {
        static Key of(Call call) {
            return new Key(
                    call.client(),
                    call.arguments().get("sequence") instanceof Value.Int number ? number.value() : call.id());
        }

        static Key parse(String name) {
            int slash = name.lastIndexOf('/');
            return new Key(name.substring(0, slash), Long.parseLong(name.substring(slash + 1)));
        }

        String name() {
            return client + "/" + sequence;
        }
    }

    /** Stored as {@code [sentAt, reply]}. A bare reply counts as the oldest. */
    private record Entry(long sentAt, Value.Struct reply) {
        static Entry decode(Value stored) {
            return stored instanceof Value.Array pair
                    ? new Entry(((Value.Int) pair.elements().get(0)).value(), (Value.Struct)
                            pair.elements().get(1))
                    : new Entry(0, (Value.Struct) stored);
        }

        Value encode() {
            return new Value.Array(List.of(Value.of(sentAt), reply));
        }
    }

    private final Map<String, TreeMap<Long, Entry>> clients = new HashMap<>();

    /** A copy of a settled request may still be queued from an earlier session of its client, and must not run. */
    private final Map<String, Long> settledBelow = new HashMap<>();

    private long horizon = Long.MIN_VALUE;

    /** The names in the table. */
    private final Set<String> stored;

    /** The changes that are not stored yet, by name. A null value is a removal. */
    private Map<String, @Nullable Value> unsaved = new HashMap<>();

    /** @param table the stored entries of {@link #NAMESPACE} */
    StoredReplies(Map<String, Value> table) {
        stored = new HashSet<>(table.keySet());
        table.forEach((name, value) -> {
            if (name.equals(HORIZON)) {
                horizon = ((Value.Int) value).value();
            } else {
                add(Key.parse(name), Entry.decode(value));
            }
        });
        expire();
    }

    private static long sentAt(Call request) {
        return request.arguments().get("sentAt") instanceof Value.Int time ? time.value() : 0;
    }

    /** Returns the reply to a request of which an earlier copy has run or may have run. Returns null if none has. */
    Value.@Nullable Struct find(Call request) {
        Key key = Key.of(request);
        TreeMap<Long, Entry> replies = clients.get(key.client());
        Entry entry = replies == null ? null : replies.get(key.sequence());
        if (entry != null) {
            return entry.reply();
        }
        boolean isSettled = key.sequence() < settledBelow.getOrDefault(key.client(), 0L);
        boolean mayHaveExpired = request.flag("isRetry") && sentAt(request) <= horizon;
        return isSettled || mayHaveExpired ? UNKNOWN_OUTCOME : null;
    }

    /** Adds or replaces a stored reply, which is among the {@link #unsavedPuts} from now on. */
    void put(Call request, Value.Struct reply) {
        Value.Struct kept = Cbor.length(reply) <= REPLY_BYTES_MAX || reply.indexOf("rows") < 0
                ? reply
                : Value.Struct.EMPTY.with("commit", Value.of(Replies.commitOf(reply)));
        Key key = Key.of(request);
        Entry entry = new Entry(sentAt(request), kept);
        add(key, entry);
        unsaved.put(key.name(), entry.encode());
    }

    private void add(Key key, Entry entry) {
        clients.computeIfAbsent(key.client(), client -> new TreeMap<>()).put(key.sequence(), entry);
    }

    /** Removes the stored replies below a sequence number, because the client has those replies. */
    void settle(String client, long below) {
        settledBelow.merge(client, below, Math::max);
        remove(client, below);
    }

    /** Bounds the state of the clients that have disconnected. */
    void trim(Predicate<String> hasQueuedCalls) {
        settledBelow.keySet().removeIf(hasQueuedCalls.negate());
        expire();
    }

    private record Usage(String client, long lastSentAt, long bytes) {
        static Usage of(String client, Iterable<Entry> replies) {
            long lastSentAt = Long.MIN_VALUE;
            long bytes = 0;
            for (Entry entry : replies) {
                lastSentAt = Math.max(lastSentAt, entry.sentAt());
                bytes += ENTRY_BYTES + Cbor.length(entry.reply());
            }
            return new Usage(client, lastSentAt, bytes);
        }
    }

    private void expire() {
        if (clients.size() <= LATEST_CLIENTS) {
            return;
        }
        List<Usage> latestFirst = new ArrayList<>();
        clients.forEach((client, replies) -> latestFirst.add(Usage.of(client, replies.values())));
        latestFirst.sort(Comparator.comparingLong(Usage::lastSentAt).reversed());
        long freeBytes = OLDER_BYTES_MAX;
        for (Usage older : latestFirst.subList(LATEST_CLIENTS, latestFirst.size())) {
            if (older.bytes() <= freeBytes) {
                freeBytes -= older.bytes();
            } else {
                horizon = Math.max(horizon, older.lastSentAt());
                unsaved.put(HORIZON, Value.of(horizon));
                remove(older.client(), Long.MAX_VALUE);
            }
        }
    }

    private void remove(String client, long below) {
        TreeMap<Long, Entry> replies = clients.get(client);
        if (replies == null) {
            return;
        }
        while (!replies.isEmpty() && replies.firstKey() < below) {
            Key key = new Key(client, replies.firstKey());
            replies.remove(key.sequence());
            String name = key.name();
            if (stored.contains(name)) {
                unsaved.put(name, null);
            } else {
                unsaved.remove(name);
            }
        }
        if (replies.isEmpty()) {
            clients.remove(client);
        }
    }

    /** Returns the writes that bring the table up to date. */
    List<SidePut> unsavedPuts() {
        List<SidePut> puts = new ArrayList<>();
        unsaved.forEach((name, value) -> puts.add(LocalStateTable.put(NAMESPACE, name, value)));
        return puts;
    }

    /** Records that the {@link #unsavedPuts} were written. Nothing may have changed since they were read. */
    void onSaved() {
        unsaved.forEach((name, value) -> {
            if (value == null) {
                stored.remove(name);
            } else {
                stored.add(name);
            }
        });
        // A cleared map would keep the capacity of the largest burst, and every commit scans it.
        unsaved = new HashMap<>();
    }
}
