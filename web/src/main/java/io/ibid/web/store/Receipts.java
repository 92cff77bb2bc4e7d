package io.ibid.web.store;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.image.LocalStateTable;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;
import io.ibid.web.engine.Call;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The replies to writes that their clients may not have received. A client sends an unanswered request again to the next leader, and its
 * receipt keeps it from running twice.
 *
 * <p>A client numbers its requests ({@code sequence}), and reports below which number it has all replies ({@code settled}). A receipt is stored
 * in the batch of its write. A write that fails or changes nothing has no batch, and may run again until its client commits another. So its
 * receipt is stored with that one.
 *
 * <p>A page that dies settles nothing. Only the latest {@value #CLIENTS_WITH_REPLIES} clients therefore keep their replies. An earlier one
 * keeps a mark that fails its retries, until there are {@value #CLIENTS_MAX}.
 */
final class Receipts {
    static final String NAMESPACE = "web.receipts";
    static final int CLIENTS_WITH_REPLIES = 64;
    static final int CLIENTS_MAX = 1024;

    /** Of a larger reply only the commit is kept. */
    static final int REPLY_BYTES_MAX = 256 << 10;

    /** Stands for all requests up to its own. */
    private static final Value.Struct EXPIRED = Replies.of(
                    new IbidException(
                            ErrorCode.QUERY_EXECUTION,
                            "This tab was suspended for so long that it is unknown whether the write was applied. It was not repeated"))
            .with("isExpired", Value.TRUE);

    /** Names a request. One without a number of its own goes by the id of its call. */
    record Key(String client, long sequence) {
        static Key of(Call call) {
            return new Key(
                    call.client(),
                    call.arguments().get("sequence") instanceof Value.Int number ? number.value() : call.id());
        }

        static Key parse(String name) {
            int slash = name.lastIndexOf('/');
            return new Key(name.substring(0, slash), Long.parseLong(name.substring(slash + 1)));
        }

        SidePut put(@Nullable Value reply) {
            return LocalStateTable.put(NAMESPACE, client + "/" + sequence, reply);
        }
    }

    /** In the order of their last writes. */
    private final Map<String, TreeMap<Long, Value.Struct>> clients = new LinkedHashMap<>();

    private final Set<Key> stored = new HashSet<>();

    /** What the table lacks. A null value is a removal. */
    private Map<Key, Value.@Nullable Struct> unsaved = new HashMap<>();

    /** @param table the stored entries of {@link #NAMESPACE} */
    Receipts(Map<String, Value> table) {
        List<Map.Entry<String, Value>> entries = new ArrayList<>(table.entrySet());
        entries.sort(Comparator.comparingLong(entry -> commitOf((Value.Struct) entry.getValue())));
        for (Map.Entry<String, Value> entry : entries) {
            Key key = Key.parse(entry.getKey());
            moveToEnd(key.client()).put(key.sequence(), (Value.Struct) entry.getValue());
            stored.add(key);
        }
    }

    /** The commit that must be durable before the reply may be sent. */
    static long commitOf(Value.Struct reply) {
        return reply.get("commit") instanceof Value.Int commit ? commit.value() : 0;
    }

    /** The reply to an earlier copy of the request, or null. */
    Value.@Nullable Struct find(Key key) {
        TreeMap<Long, Value.Struct> replies = clients.get(key.client());
        Map.Entry<Long, Value.Struct> next = replies == null ? null : replies.ceilingEntry(key.sequence());
        return next != null && (next.getKey() == key.sequence() || isExpired(next.getValue())) ? next.getValue() : null;
    }

    private static boolean isExpired(Value.Struct reply) {
        return reply.indexOf("isExpired") >= 0;
    }

    /** Adds or replaces a receipt, which is among the {@link #unsavedPuts} from now on. */
    void put(Key key, Value.Struct reply) {
        boolean isNewClient = !clients.containsKey(key.client());
        Value.Struct kept = Cbor.length(reply) <= REPLY_BYTES_MAX || reply.indexOf("rows") < 0
                ? reply
                : Value.Struct.EMPTY.with("commit", reply.get("commit"));
        moveToEnd(key.client()).put(key.sequence(), kept);
        unsaved.put(key, kept);
        if (isNewClient) {
            expireOldClients();
        }
    }

    private TreeMap<Long, Value.Struct> moveToEnd(String client) {
        TreeMap<Long, Value.Struct> known = clients.remove(client);
        TreeMap<Long, Value.Struct> replies = known == null ? new TreeMap<>() : known;
        clients.put(client, replies);
        return replies;
    }

    private void expireOldClients() {
        List<String> oldestFirst = new ArrayList<>(clients.keySet());
        for (int i = 0; i < oldestFirst.size() - CLIENTS_WITH_REPLIES; i++) {
            String client = oldestFirst.get(i);
            TreeMap<Long, Value.Struct> replies = Objects.requireNonNull(clients.get(client));
            long last = replies.lastKey();
            Value.Struct reply = replies.lastEntry().getValue();
            if (i < oldestFirst.size() - CLIENTS_MAX) {
                settle(client, last + 1);
            } else if (!isExpired(reply)) {
                Value.Struct mark = EXPIRED.with("commit", Value.of(commitOf(reply)));
                settle(client, last);
                replies.put(last, mark);
                unsaved.put(new Key(client, last), mark);
            }
        }
    }

    /** Drops the client's receipts below a sequence number. */
    void settle(String client, long below) {
        TreeMap<Long, Value.Struct> replies = clients.get(client);
        if (replies == null) {
            return;
        }
        while (!replies.isEmpty() && replies.firstKey() < below) {
            Key key = new Key(client, replies.firstKey());
            replies.remove(key.sequence());
            if (stored.contains(key)) {
                unsaved.put(key, null);
            } else {
                unsaved.remove(key);
            }
        }
        if (replies.isEmpty()) {
            clients.remove(client);
        }
    }

    /** The writes that bring the table up to date. */
    List<SidePut> unsavedPuts() {
        List<SidePut> puts = new ArrayList<>();
        unsaved.forEach((key, reply) -> puts.add(key.put(reply)));
        return puts;
    }

    /** The {@link #unsavedPuts} were written, and nothing has changed since. */
    void onSaved() {
        unsaved.forEach((key, reply) -> {
            if (reply == null) {
                stored.remove(key);
            } else {
                stored.add(key);
            }
        });
        // A cleared map would keep the capacity of the largest burst, and every commit scans it.
        unsaved = new HashMap<>();
    }
}
