package io.ibid.core.query.data;

import io.ibid.core.value.Value;
import org.jspecify.annotations.Nullable;

/** One row of a result. Stays valid after its result was closed. */
public interface ResultRow {

    Value.Struct value();

    /** Writes what {@link #value} returns as JSON; for whole documents straight from the stored form. */
    void appendJson(StringBuilder out);

    /** The document that this row is, null when the row was computed. */
    @Nullable
    Row document();

    /** Roughly what keeping this row costs in heap bytes. */
    default long memoryBytes() {
        Row document = document();
        return document == null ? Sizes.of(value()) : document.memoryBytes();
    }

    /**
     * The part of {@link #memoryBytes} that the row before it holds too: a join repeats its outer documents without
     * copying them.
     */
    @SuppressWarnings("ReferenceEquality") // the same object in the heap
    default long sharedBytes(ResultRow previous) {
        Row document = document();
        return document != null && document == previous.document() ? document.memoryBytes() : 0;
    }

    /** What tells the row from others, also in another result of the query; MISSING when only its content does. */
    default Value identity() {
        Row document = document();
        return document == null ? value().get("_id") : document.id();
    }
}
