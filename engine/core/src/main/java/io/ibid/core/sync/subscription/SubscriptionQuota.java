package io.ibid.core.sync.subscription;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Admits a subscription only if remote peers can accept it beside all the others. A remote peer ends the session on a
 * SUBS beyond its limits, which would stop all sync, so the caller gets an error instead. Equal queries count once. Any
 * thread.
 */
public final class SubscriptionQuota {
    /**
     * The engine's own queries: the one for everything at a server, and the one for this device's
     * {@code __small_peer_info}.
     */
    private static final int RESERVED_QUERIES = 2;

    private final ConcurrentMap<SubscriptionQuery, Integer> holders = new ConcurrentHashMap<>();
    private final AtomicReference<Usage> usage = new AtomicReference<>(new Usage(0, 0));

    private record Usage(int queries, long bytes) {}

    /**
     * Counts the query until {@link #release} has been called as often as this method.
     *
     * @throws IbidException {@code query/unsupported}, naming the limit
     */
    public void acquire(SubscriptionQuery query) {
        requireSendable(query);
        holders.compute(query, (same, count) -> {
            if (count != null) {
                return count + 1;
            }
            usage.updateAndGet(before -> admit(before, query));
            return 1;
        });
    }

    public void release(SubscriptionQuery query) {
        holders.computeIfPresent(query, (same, count) -> {
            if (count > 1) {
                return count - 1;
            }
            usage.updateAndGet(before -> new Usage(before.queries - 1, before.bytes - query.sizeBytes()));
            return null;
        });
    }

    /** Returns the counted queries of a collection, in any order. */
    List<SubscriptionQuery> queries(String collection) {
        return holders.keySet().stream()
                .filter(query -> query.collection().equals(collection))
                .toList();
    }

    private static Usage admit(Usage before, SubscriptionQuery query) {
        Usage after = new Usage(before.queries + 1, before.bytes + query.sizeBytes());
        if (SyncThreshold.SUBSCRIPTIONS.isExceededBy(after.queries + RESERVED_QUERIES)) {
            throw refusal(
                    query,
                    "the limit of " + before.queries
                            + " different subscriptions is reached; cancel some, or combine them with IN");
        }
        if (SyncThreshold.ALL_SUBSCRIPTIONS_BYTES.isExceededBy(after.bytes)) {
            throw refusal(
                    query,
                    "all subscriptions together would take " + after.bytes + " bytes, and the limit is "
                            + SyncThreshold.ALL_SUBSCRIPTIONS_BYTES.value()
                            + "; cancel some, or select by a field instead of a list");
        }
        return after;
    }

    private static void requireSendable(SubscriptionQuery query) {
        int characters = query.canonicalText().length();
        if (SyncThreshold.SUBSCRIPTION_TEXT_CHARS.isExceededBy(characters)) {
            throw refusal(
                    query,
                    "its text has " + characters + " characters as it is sent, and the limit is "
                            + SyncThreshold.SUBSCRIPTION_TEXT_CHARS.value() + "; pass long lists as arguments");
        }
        if (SyncThreshold.SUBSCRIPTION_BYTES.isExceededBy(query.sizeBytes())) {
            throw refusal(
                    query,
                    "its text and arguments take " + query.sizeBytes() + " bytes, and the limit is "
                            + SyncThreshold.SUBSCRIPTION_BYTES.value()
                            + "; split it into several subscriptions, or select by a field instead of a list");
        }
        try {
            // The remote peer parses the query in the same way. The canonical form can nest deeper than the text that
            // the author wrote.
            SubscriptionQuery.ofCanonical(
                    query.canonicalText(), (Value.Struct) Cbor.decode(Cbor.encode(query.arguments())));
        } catch (IbidException unreadable) {
            throw refusal(query, "other peers could not read it: " + unreadable.getMessage());
        }
    }

    private static IbidException refusal(SubscriptionQuery query, String cause) {
        return new IbidException(
                ErrorCode.QUERY_UNSUPPORTED, "Cannot subscribe to " + query.collection() + ": " + cause);
    }
}
