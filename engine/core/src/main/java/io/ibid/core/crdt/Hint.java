package io.ibid.core.crdt;

import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The last values of a deleted document, which route its tombstone to the peers whose subscriptions filter on them. A
 * hint has at most {@link StoreThreshold#TOMBSTONE_HINT_BYTES}. A field that does not fit is left out, and predicates
 * on it stay undecided. Immutable.
 */
public record Hint(Value.Struct fields) {

    /** Returns a hint with as many of the scalar fields as fit, in the order of their names, or null if none fits. */
    public static @Nullable Hint of(Value.Struct candidates) {
        Value.Struct fields = Value.Struct.EMPTY;
        for (int i = 0; i < candidates.size(); i++) {
            if (isScalar(candidates.value(i))) {
                Value.Struct more = with(fields, candidates.name(i), candidates.value(i));
                fields = StoreThreshold.TOMBSTONE_HINT_BYTES.isExceededBy(Cbor.encode(more).length) ? fields : more;
            }
        }
        return fields.isEmpty() ? null : new Hint(fields);
    }

    /** Merges two hints. If both have a field, the value with the greater canonical bytes wins. */
    static @Nullable Hint join(@Nullable Hint a, @Nullable Hint b) {
        if (a == null || b == null || a.equals(b)) {
            return a == null ? b : a;
        }
        Value.Struct fields = a.fields;
        for (int i = 0; i < b.fields.size(); i++) {
            String name = b.fields.name(i);
            Value left = a.fields.get(name);
            Value right = b.fields.value(i);
            if (left instanceof Value.Missing || Arrays.compareUnsigned(Cbor.encode(right), Cbor.encode(left)) > 0) {
                fields = with(fields, name, right);
            }
        }
        return of(fields);
    }

    boolean isValid() {
        return !fields.isEmpty() && equals(of(fields));
    }

    private static boolean isScalar(Value value) {
        return switch (value) {
            case Value.Null n -> true;
            case Value.Bool b -> true;
            case Value.Int i -> true;
            case Value.Float f -> true;
            case Value.Text t -> true;
            case Value.Binary b -> true;
            case Value.Array a -> false;
            case Value.Struct s -> false;
            case Value.Missing m -> false;
        };
    }

    private static Value.Struct with(Value.Struct struct, String name, Value value) {
        Value.Struct.Builder builder = Value.Struct.builder();
        for (int i = 0; i < struct.size(); i++) {
            builder.put(struct.name(i), struct.value(i));
        }
        return builder.put(name, value).build();
    }
}
