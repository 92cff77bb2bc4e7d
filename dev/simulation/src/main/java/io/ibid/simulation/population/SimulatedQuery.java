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
 * One subscription of a simulated peer: a collection, or the part of it that belongs to one tenant. A document's tenant
 * stands in its id and, from its creation on, in a field; so it never leaves the query of its tenant, unless a deletion
 * takes the field away.
 *
 * @param tenant whose documents; of no meaning for the whole collection
 */
public record SimulatedQuery(String collection, int tenant, Form form) implements Comparable<SimulatedQuery> {
    public static final String TENANT_FIELD = "tenant";
    public static final String KIND_FIELD = "kind";
    public static final int KINDS = 2;

    private static final SlotKey KIND = new SlotKey(Path.of(KIND_FIELD), FieldType.REGISTER);
    private static final Comparator<SimulatedQuery> ORDER = Comparator.comparing(SimulatedQuery::collection)
            .thenComparing(SimulatedQuery::tenant)
            .thenComparing(SimulatedQuery::form);

    /** How the part is selected. */
    public enum Form {
        WHOLE,
        /** By what the id begins with. */
        ID_PREFIX,
        /** By the field that tells the tenant. */
        FIELD,
        /** By a field that changes all the time, {@code kind}: documents come and go. The tenant is a kind here. */
        MUTABLE
    }

    public static SimulatedQuery whole(String collection) {
        return new SimulatedQuery(collection, 0, Form.WHOLE);
    }

    /** The subscription as an app writes it. */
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

    /** Whether a query by kind selects the document as it is. */
    public boolean selects(Record record) {
        return isMutable() && selects(record.key(), kind(record));
    }

    /** Whether a query by kind selects a document of this kind. */
    public boolean selects(DocumentKey key, Value kind) {
        return isMutable() && collection.equals(key.collection()) && kind.equals(Value.of(tenant));
    }

    /**
     * Whether a query by the tenant's field selects the document as it is. A deletion may have taken that field away.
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

    /** The event that the document has its kind from; null when it has none. */
    public static @Nullable Dot kindOf(Slots slots) {
        Slot kind = slots.get(KIND);
        return kind == null || !kind.isLive() ? null : kind.dot(kind.winner());
    }

    public boolean isWhole() {
        return form == Form.WHOLE;
    }

    /** Whether a tombstone tells to which tenant the document belonged. */
    public static boolean isTracedBy(@Nullable Hint hint) {
        return hint != null && !(hint.fields().get(TENANT_FIELD) instanceof Value.Missing);
    }

    /** Whether the document belongs to what is wished, whatever its present content says; never by kind. */
    public boolean covers(DocumentKey key) {
        return collection.equals(key.collection()) && (isWhole() || (!isMutable() && tenantOf(key) == tenant));
    }

    /** Whether everything that the other one subscriptions belongs to this one as well. */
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
