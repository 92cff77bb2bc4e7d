package io.ibid.simulation.population;

import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Hint;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.SlotKey;
import io.ibid.core.crdt.Slots;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * One subscription of a simulated peer: a whole collection, or the documents of one tenant. A document's tenant is part
 * of its id, and is also stored in a field from its creation on. So a document never leaves its tenant's query, unless
 * a deletion removes that field.
 *
 * @param tenant the tenant whose documents are selected. It is ignored for a whole collection
 */
public record SimulatedQuery(String collection, int tenant, Form form) implements Comparable<SimulatedQuery> {
    public static final String TENANT_FIELD = "tenant";
    public static final String KIND_FIELD = "kind";
    public static final int KINDS = 2;

    private static final SlotKey KIND = new SlotKey(Path.of(KIND_FIELD), FieldType.REGISTER);
    private static final Comparator<SimulatedQuery> ORDER = Comparator.comparing(SimulatedQuery::collection)
            .thenComparing(SimulatedQuery::tenant)
            .thenComparing(SimulatedQuery::form);

    /** How the query selects its documents. */
    public enum Form {
        WHOLE,
        /** By the prefix of the id. */
        ID_PREFIX,
        /** By the tenant field. */
        FIELD,
        /**
         * By the field {@code kind}, which keeps changing, so that documents enter and leave the query. The component
         * {@code tenant} holds the kind.
         */
        MUTABLE
    }

    public static SimulatedQuery whole(String collection) {
        return new SimulatedQuery(collection, 0, Form.WHOLE);
    }

    /** Returns the subscription's DQL. */
    public String query() {
        String select = "SELECT * FROM " + collection;
        return switch (form) {
            case WHOLE -> select;
            case ID_PREFIX -> select + " WHERE _id LIKE 't" + tenant + "-%'";
            case FIELD -> select + " WHERE " + TENANT_FIELD + " = " + tenant;
            case MUTABLE -> select + " WHERE " + KIND_FIELD + " = " + tenant;
        };
    }

    public SubscriptionQuery subscription() {
        return SubscriptionQuery.ofCanonical(query(), Value.Struct.EMPTY);
    }

    public boolean isMutable() {
        return form == Form.MUTABLE;
    }

    /** Whether this is a query by kind that selects the current version of the document. */
    public boolean selects(Record record) {
        return isMutable() && selects(record.key(), kind(record));
    }

    /** Whether this is a query by kind that selects a document of this kind. */
    public boolean selects(DocumentKey key, Value kind) {
        return isMutable() && collection.equals(key.collection()) && kind.equals(Value.of(tenant));
    }

    /**
     * Whether this is a query by the tenant field that selects the current version of the document. A deletion may have
     * removed that field.
     */
    public boolean selectsByTenant(Record record) {
        if (form != Form.FIELD || !covers(record.key())) {
            return false;
        }
        return record.isTombstone()
                ? isTracedBy(record.hint())
                : record.row().field(Path.of(TENANT_FIELD)).equals(Value.of(tenant));
    }

    public static Value kind(Record record) {
        return record.row().field(KIND.path());
    }

    /** Returns the event that has set the document's kind, or null if it has none. */
    public static @Nullable Dot kindOf(Slots slots) {
        Slot kind = slots.get(KIND);
        return kind == null || !kind.isLive() ? null : kind.dot(kind.winner());
    }

    public boolean isWhole() {
        return form == Form.WHOLE;
    }

    /** Whether a tombstone's hint has the document's tenant. */
    public static boolean isTracedBy(@Nullable Hint hint) {
        return hint != null && !(hint.fields().get(TENANT_FIELD) instanceof Value.Missing);
    }

    /**
     * Whether the document's key belongs to this subscription, regardless of its current fields. Always false for a
     * query by kind.
     */
    public boolean covers(DocumentKey key) {
        return collection.equals(key.collection()) && (isWhole() || (!isMutable() && tenantOf(key) == tenant));
    }

    /** Whether this subscription selects every document that the other one selects. */
    public boolean covers(SimulatedQuery other) {
        return collection.equals(other.collection)
                && (isWhole() || (!isMutable() && !other.isMutable() && !other.isWhole() && tenant == other.tenant));
    }

    /** The id of a tenant's document. */
    public static DocumentId id(int tenant, int number) {
        return DocumentId.of(Value.of("t" + tenant + "-" + number));
    }

    public static int tenantOf(DocumentKey key) {
        String id = ((Value.Text) key.id().value()).value();
        return Integer.parseInt(id, 1, id.indexOf('-'), 10);
    }

    @Override
    public int compareTo(SimulatedQuery other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return switch (form) {
            case WHOLE -> collection;
            case ID_PREFIX -> collection + "/t" + tenant + "-*";
            case FIELD -> collection + "?tenant=" + tenant;
            case MUTABLE -> collection + "?kind=" + tenant;
        };
    }
}
