package io.ibid.core.query.execution;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.function.DoublePredicate;
import org.jspecify.annotations.Nullable;

/** Rejects the values that a document cannot hold: NaN, the infinities, and too deep a nesting. */
public final class Storable {

    private Storable() {}

    /**
     * Returns the value, if a document may hold it.
     *
     * @param path where the value is stored, or null for a whole document
     */
    static Value of(Value value, @Nullable Path path) {
        String below = find(value, path == null ? 0 : path.depth(), number -> !Double.isFinite(number));
        if (below != null) {
            String field = path != null ? path + below : below.substring(below.startsWith(".") ? 1 : 0);
            throw new IbidException(
                    ErrorCode.QUERY_ARGUMENTS_INVALID,
                    "The field `" + field + "` cannot be stored: it is NaN or an infinity. Pass null or a string");
        }
        return value;
    }

    /** Fails if an argument holds NaN. */
    public static void requireNoNaN(Value argument, String name) {
        String below = find(argument, 0, Double::isNaN);
        if (below != null) {
            throw new IbidException(
                    ErrorCode.QUERY_ARGUMENTS_INVALID,
                    "The argument `" + name + below + "` is NaN, which a mutation can neither store nor compare");
        }
    }

    /** Returns the path of the first unfit number below the value, without indexes, or null if there is none. */
    private static @Nullable String find(Value value, int depth, DoublePredicate isUnfit) {
        if (value instanceof Value.Array(List<Value> elements)) {
            int inner = enter(depth);
            for (int i = 0; i < elements.size(); i++) {
                String below = find(elements.get(i), inner, isUnfit);
                if (below != null) {
                    return below;
                }
            }
        } else if (value instanceof Value.Struct struct) {
            int inner = enter(depth);
            for (int i = 0; i < struct.size(); i++) {
                String below = find(struct.value(i), inner, isUnfit);
                if (below != null) {
                    return "." + struct.name(i) + below;
                }
            }
        }
        return value instanceof Value.Float(double number) && isUnfit.test(number) ? "" : null;
    }

    private static int enter(int depth) {
        if (QueryThreshold.VALUE_NESTING_LEVELS.isReachedBy(depth)) {
            throw new IbidException(
                    ErrorCode.QUERY_INVALID,
                    "a document cannot be nested deeper than " + QueryThreshold.VALUE_NESTING_LEVELS.value()
                            + " levels");
        }
        return depth + 1;
    }
}
