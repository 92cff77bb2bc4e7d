package io.ibid.core.query;

import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A simple predicate on one field of a document, by which many conditions can be indexed. A document that meets a
 * condition meets at least one of the condition's criteria, but the converse need not hold. The path may begin with
 * {@code _id}.
 */
public sealed interface Criterion {

    Path path();

    /** The field equals one of these values in the total order. They may include MISSING and NULL. */
    record OneOf(Path path, List<Value> values) implements Criterion {
        public OneOf {
            values = List.copyOf(values);
        }
    }

    /**
     * The field is neither NULL nor MISSING, and lies between two inclusive bounds in the total order. A null bound is
     * open.
     */
    record Within(Path path, @Nullable Value low, @Nullable Value high) implements Criterion {}
}
