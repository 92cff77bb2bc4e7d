package io.ibid.core.sync.subscription;

import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;

/**
 * Identifies a query in tokens and tables, by its canonical text and arguments. The query for everything has no text. A
 * large query is identified by its collection and a hash, because every unit rewrites the token and compares its keys.
 *
 * @param argumentsJson the arguments as the order compares them
 */
public record QueryKey(String text, Value.Struct arguments, String argumentsJson) implements Comparable<QueryKey> {

    /** All user collections: the subscription of a server. */
    public static final QueryKey EVERYTHING = new QueryKey("", Value.Struct.EMPTY);

    public QueryKey(String text, Value.Struct arguments) {
        this(text, arguments, arguments.isEmpty() ? "{}" : Json.write(arguments));
    }

    public static QueryKey of(SubscriptionQuery query) {
        if (SyncThreshold.QUERY_KEY_BYTES.isExceededBy(query.sizeBytes())) {
            return new QueryKey(
                    query.unfilteredText(),
                    Value.Struct.builder().put("sha256", query.digest()).build());
        }
        return new QueryKey(query.canonicalText(), query.arguments(), query.argumentsJson());
    }

    public boolean isEverything() {
        return text.isEmpty();
    }

    public String collection() {
        return SubscriptionQuery.ofCanonical(text, arguments).collection();
    }

    @Override
    public int compareTo(QueryKey other) {
        int order = text.compareTo(other.text);
        return order != 0 ? order : argumentsJson.compareTo(other.argumentsJson);
    }

    @Override
    public String toString() {
        return isEverything() ? "all user collections" : text + (arguments.isEmpty() ? "" : " " + argumentsJson);
    }
}
