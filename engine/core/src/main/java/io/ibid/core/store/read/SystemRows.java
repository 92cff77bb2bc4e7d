package io.ibid.core.store.read;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.index.Index;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.SystemTarget;
import io.ibid.core.query.data.Target;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The collections of the {@code system:} namespace: four of the store's own, and those that other components have
 * registered. Thread-safe.
 */
public final class SystemRows implements SystemTarget {

    private static final String DUAL = "dual";
    private static final String COLLECTIONS = "collections";
    private static final String ALL_COLLECTIONS = "all_collections";
    private static final String INDEXES = "indexes";
    /** The only internal collection that is listed among the user's collections. */
    private static final String FEATURE_FLAGS = "__feature_flags";

    /** Other names of some collections. */
    private static final SortedMap<String, String> ALIASES = new TreeMap<>();

    static {
        ALIASES.put("actives", "active_requests");
        ALIASES.put("completed_requests", "request_history");
        ALIASES.put("dql_indexes", INDEXES);
    }

    private final SortedMap<String, SystemCollection> registered = new ConcurrentSkipListMap<>(ValueOrder.KEYS);

    /** Returns the name of the collection that this name or alias means. */
    public static String canonicalName(String given) {
        return ALIASES.getOrDefault(given, given);
    }

    public void register(SystemCollection collection) {
        if (names().contains(collection.name())) {
            throw new IllegalArgumentException("system:" + collection.name() + " is registered already");
        }
        registered.put(collection.name(), collection);
    }

    List<String> names() {
        List<String> names = new ArrayList<>(List.of(DUAL, COLLECTIONS, ALL_COLLECTIONS, INDEXES));
        names.addAll(registered.keySet());
        names.sort(ValueOrder.KEYS);
        return names;
    }

    /** Returns the rows of a system collection in a snapshot, or null if there is no collection of that name. */
    @Nullable
    List<Value.Struct> rows(String given, Published moment) {
        String name = canonicalName(given);
        SystemCollection collection = registered.get(name);
        if (collection != null) {
            return collection.rows();
        }
        return switch (name) {
            case DUAL ->
                List.of(Value.Struct.builder().put("_id", Value.of(DUAL)).build());
            case COLLECTIONS -> collections(moment);
            case ALL_COLLECTIONS -> allCollections(moment);
            case INDEXES -> IndexListing.rows(moment);
            default -> null;
        };
    }

    /** See {@link SystemCollection#stamp}. */
    @Nullable
    Object stamp(String given, Published moment) {
        String name = canonicalName(given);
        SystemCollection collection = registered.get(name);
        if (collection != null) {
            return collection.stamp(moment);
        }
        return name.equals(DUAL) ? null : List.of(moment.stamp(), registered.size());
    }

    /** See {@link SystemCollection#ownFields}. */
    UnaryOperator<Value.Struct> ownFields(Published moment) {
        SystemCollection undelivered = registered.get(UNDELIVERED);
        return undelivered == null ? UnaryOperator.identity() : undelivered.ownFields(moment);
    }

    @Override
    public @Nullable DocumentId insert(String given, Value.Struct row, Target.Conflict policy) {
        SystemCollection collection = registered.get(canonicalName(given));
        if (collection == null) {
            throw new IbidException(ErrorCode.QUERY_UNSUPPORTED, "system:" + given + " does not exist on this peer");
        }
        return collection.insert(row, policy);
    }

    @Override
    public boolean delete(String given, DocumentId id) {
        SystemCollection collection = registered.get(canonicalName(given));
        return collection != null && collection.delete(id);
    }

    private static List<Value.Struct> collections(Published moment) {
        List<Value.Struct> rows = new ArrayList<>();
        for (String collection : sortedCollections(moment)) {
            if (DocumentKey.isOfUsers(collection) || collection.equals(FEATURE_FLAGS)) {
                rows.add(row("default", collection));
            }
        }
        return rows;
    }

    private List<Value.Struct> allCollections(Published moment) {
        List<Value.Struct> rows = new ArrayList<>();
        sortedCollections(moment).forEach(collection -> rows.add(row("default", collection)));
        names().forEach(name -> rows.add(row("system", name)));
        return rows;
    }

    private static List<String> sortedCollections(Published moment) {
        List<String> collections = moment.collections();
        collections.sort(ValueOrder.KEYS);
        return collections;
    }

    private static Value.Struct row(String datasource, String name) {
        return Value.Struct.builder()
                .put("_id", Value.of(datasource + ":" + name))
                .put("datasource", Value.of(datasource))
                .put("name", Value.of(name))
                .build();
    }

    /** Lists the rows of {@code system:indexes}. Stateless. */
    private static final class IndexListing {

        private IndexListing() {}

        static List<Value.Struct> rows(Published moment) {
            List<Index> indexes = new ArrayList<>(moment.image().indexes().all());
            indexes.removeIf(Index::isDropped);
            indexes.sort(Comparator.comparing(IndexListing::id, ValueOrder.KEYS));
            List<Value.Struct> rows = new ArrayList<>();
            for (Index index : indexes) {
                rows.add(row(index, moment));
            }
            return rows;
        }

        private static String id(Index index) {
            return index.shape().collection() + "." + index.shape().name();
        }

        private static Value.Struct row(Index index, Published moment) {
            Value.Struct.Builder row = Value.Struct.builder()
                    .put("_id", Value.of(id(index)))
                    .put("collection", Value.of(index.shape().collection()));
            List<Value> fields = new ArrayList<>();
            for (IndexShape.Key key : index.shape().keys()) {
                List<Value> names =
                        key.path().keys().stream().<Value>map(Value::of).toList();
                fields.add(Value.Struct.builder()
                        .put("direction", Value.of(key.descending() ? "desc" : "asc"))
                        .put("key", new Value.Array(names))
                        .build());
            }
            row.put("fields", new Value.Array(fields));
            if (index.shape().isInverted()) {
                row.put("kind", Value.of(index.shape().kind().text()));
            }
            if (index.state() instanceof Index.Building building) {
                long all = moment.image().count(index.shape().collection()).visible(false);
                double progress = all == 0 ? 0 : (double) building.passed() / all;
                row.put("state", Value.of("building")).put("progress", Value.of(Math.min(progress, 1)));
            } else if (index.isOutdated()) {
                row.put("state", Value.of("building")).put("progress", Value.of(0.0));
            }
            return row.build();
        }
    }
}
