package io.ibid.core.query.data;

import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The data that a statement reads: one immutable snapshot, or the newest state with a transaction's own writes. */
public interface Source {

    /** Returns the visible documents of a user collection in id order. An unknown collection has none. */
    default Rows scan(String collection, Typing typing) {
        return scan(collection, Span.ALL, false, typing);
    }

    /**
     * Returns the visible documents of a collection whose ids lie in a span, in id order or its reverse.
     *
     * @param ids a span of an imaginary index whose only key is {@code _id}
     */
    Rows scan(String collection, Span ids, boolean reverse, Typing typing);

    /** Returns the document with that id, or null if there is no visible one. */
    @Nullable
    Row find(String collection, DocumentId id, Typing typing);

    /** Returns the number of rows that {@link #scan} would return, without reading them if the store can avoid that. */
    long count(String collection);

    /** Returns whether the caller's rights hide no document of the collection. */
    default boolean readsAll(String collection) {
        return true;
    }

    /** Returns how many of the rows that {@link #count} counts have a {@link Row#violation}. */
    default long countIncomplete(String collection, Typing typing, WorkLimits limits) {
        Predicate<Row> incomplete = row -> {
            limits.check();
            return row.violation() != null;
        };
        long count = 0;
        try (Rows rows = scan(collection, typing)) {
            while (rows.next(incomplete) != null) {
                count++;
            }
        }
        return count;
    }

    /** Returns whether the collection may have husks, hidden or shown. The cost does not grow with the collection. */
    default boolean mayHaveHusks(String collection) {
        return false;
    }

    /** Returns the same data, in which husks are visible whatever the settings say. */
    default Source withHusks() {
        return this;
    }

    /** Returns the indexes that {@link #scanIndex} and {@link #openInverted} can read. */
    IndexCatalogue indexes();

    /**
     * Returns the entries of a span, in the order of the index or its reverse. Later writes of the transaction do not
     * change them.
     *
     * @param index an index that {@link #indexes} lists
     * @param limits the statement's limits, because finding the next entry may take a scan and a sort
     */
    IndexRows scanIndex(IndexShape index, Span span, boolean reverse, Typing typing, WorkLimits limits);

    /**
     * Returns true only if every date that bounds can find in a span of an index has this offset, and the usual form.
     * Only the first call for a span takes more than constant time.
     */
    default boolean hasOnlyOffset(IndexShape index, Span span, int minutes, WorkLimits limits) {
        return false;
    }

    /** Opens an index that {@link IndexCatalogue#inverted} lists. */
    default InvertedReader openInverted(IndexShape index, Typing typing, WorkLimits limits) {
        throw new AssertionError("not an index of this source: " + index);
    }

    /**
     * Estimates the number of documents in the collection, for the planner, at a cost that does not grow with that
     * number.
     */
    default long estimate(String collection) {
        return count(collection);
    }

    /** Estimates the number of documents whose id is in the span, at a cost that does not grow with that number. */
    long estimate(String collection, Span ids);

    /** Estimates the number of entries in a span, at a cost that does not grow with that number. */
    long estimate(IndexShape index, Span span);

    /**
     * Returns the rows of a {@code system:} collection, each with an {@code _id}, or null if no collection has that
     * name. The name excludes the namespace. The query engine applies strict mode and type definitions to the rows.
     */
    @Nullable
    List<Value.Struct> system(String name);

    /**
     * Returns a function that adds the written values to a user's own rows of {@code system:undelivered}. They are no
     * part of {@link #system}, because they may be large, and must not reach diagnostics.
     *
     * @param userId the user who is logged in, or null
     */
    default UnaryOperator<Value.Struct> ownFields(@Nullable String userId) {
        return UnaryOperator.identity();
    }

    /** Returns the names that {@link #system} knows, sorted. */
    List<String> systemNames();
}
