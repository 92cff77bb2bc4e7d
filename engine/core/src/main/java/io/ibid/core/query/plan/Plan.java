package io.ibid.core.query.plan;

import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Span;
import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Expression.AggregateKind;
import io.ibid.core.value.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A tree of operators that produces a statement's rows; each operator is fed by the one below it. Immutable, and run by
 * {@code Cursors}. Each operator moves the scope to its next row, so a pipeline that neither sorts nor groups keeps no
 * rows.
 */
public sealed interface Plan {

    /**
     * The documents of FROM term number {@code index} whose ids lie in some spans, in id order or its reverse.
     *
     * @param documents their estimated number; NaN if no estimate was needed
     */
    record Scan(Term term, int index, List<Span> ids, boolean reverse, double documents) implements Plan {

        /** Creates a scan of all documents. */
        public Scan(Term term, int index) {
            this(term, index, ALL_IDS, false, Double.NaN);
        }

        public static final List<Span> ALL_IDS = List.of(Span.ALL);

        public boolean isWhole() {
            return ids.equals(ALL_IDS);
        }
    }

    /**
     * The rows of a system collection.
     *
     * @param keys equalities that the rows must meet, by which a repeated scan skips most others
     */
    record SystemScan(Term term, int index, List<FieldTest> keys) implements Plan {
        public SystemScan(Term term, int index) {
            this(term, index, List.of());
        }
    }

    /** The documents with the given ids. */
    record IdScan(Term term, int index, Ids ids) implements Plan {}

    /**
     * The documents that have entries in some spans of an index.
     *
     * @param covering the parts of the entries that are read, if they suffice; null if the documents are fetched
     * @param once whether documents change during the scan, so that duplicates must be filtered out
     * @param entries the estimated number of entries in the spans; NaN if no estimate was needed
     */
    record IndexScan(
            Term term,
            int index,
            IndexShape shape,
            Spans spans,
            EntryOrder order,
            @Nullable Covering covering,
            boolean once,
            double entries)
            implements Plan {}

    /**
     * The order in which the entries of an index are returned.
     *
     * @param reverse whether the index is read backwards
     * @param stable whether entries with equal keys come by ascending id, even in reverse
     * @param merged the number of the first key by which the spans are merged; 0 to read one span after the other
     */
    record EntryOrder(boolean reverse, boolean stable, int merged) {

        public static final EntryOrder FORWARD = new EntryOrder(false, false, 0);
        public static final EntryOrder REVERSE = new EntryOrder(true, false, 0);
    }

    /**
     * The documents that meet a search, found through a full-text or an array index, in id order.
     *
     * @param lookups what is read of the index; null if that depends on the rows of the earlier FROM terms
     * @param ranking null unless the scan computes the first sort key from the index
     * @param fetches false if the next operator needs only the ids of the documents that the index decides
     * @param scannedFirst how many documents are tested one by one before the index is read
     * @param rows the estimated number of documents
     */
    record SearchScan(
            Term term,
            int index,
            IndexShape shape,
            Restriction.Search search,
            @Nullable Lookups lookups,
            @Nullable Ranking ranking,
            boolean fetches,
            long scannedFirst,
            double rows)
            implements Plan {}

    /**
     * An order that begins with {@code RANK(fields, query, weights) DESC}, where only the fields depend on the row.
     *
     * @param bracketed whether the fields are written as an array
     * @param alone whether the order needs nothing else of a document, and breaks ties by ascending id
     */
    record Ranking(
            List<Path> fields,
            boolean bracketed,
            Compiled query,
            @Nullable Compiled weights,
            boolean alone) {}

    /** The documents that at least one of the scans returns, each once. */
    record UnionScan(Term term, int index, List<Plan> scans) implements Plan {}

    /**
     * The documents that all scans return: those of the last scan whose ids the others have too. {@code rows} is an
     * estimate.
     */
    record IntersectScan(Term term, int index, List<IndexScan> scans, double rows) implements Plan {}

    /** The parts of an index entry that are read: the keys with these numbers, and the id if {@code id} is true. */
    record Covering(List<Integer> keys, boolean id) {}

    /** Where the spans of an index scan come from. */
    sealed interface Spans {

        /** The spans were known when the plan was made. */
        record Known(List<Span> spans) implements Spans {}

        /** The spans are computed again for each row of the earlier FROM terms. */
        record Correlated(List<Restriction> conditions, Directives directives) implements Spans {}
    }

    /**
     * A nested loop join: for each input row, the rows that the inner plan returns for it.
     *
     * @param index the number of the FROM term that the inner plan reads
     * @param outer whether an input row without a match is returned by itself
     * @param gate a condition that an input row must meet to have any match, or null
     * @param on the whole ON condition
     */
    record Join(
            Plan input,
            Plan inner,
            int index,
            boolean outer,
            @Nullable Compiled gate,
            Expression on) implements Plan {}

    /** The number of documents, as the value of every {@code COUNT(*)} in a statement that computes nothing else. */
    record CountScan(Term term, int aggregates) implements Plan {}

    /** The documents that a mutation touched, for RETURNING. */
    record Given(int index) implements Plan {}

    /** The rows for which the condition is TRUE. {@code share} is their estimated share of the input. */
    record Filter(Plan input, Compiled condition, double share) implements Plan {}

    /**
     * One row per group. Without keys there is exactly one group.
     *
     * @param sorted whether the only aggregate is a MIN over ascending values, or a MAX over descending ones
     */
    record Group(Plan input, List<Compiled> keys, List<Aggregation> aggregations, boolean sorted) implements Plan {}

    /** Computes the result row. */
    record Project(Plan input, Projector projector) implements Plan {}

    /** Omits duplicate result rows. */
    record Distinct(Plan input) implements Plan {}

    /**
     * Sorts, and keeps only as many rows as the bounds will let through.
     *
     * @param presorted the number of leading keys by which the rows are already sorted
     */
    record Sort(Plan input, List<SortKey> keys, Bounds bounds, int presorted) implements Plan {}

    /** LIMIT and OFFSET. */
    record Slice(Plan input, Bounds bounds) implements Plan {}

    /** One aggregate. The operand is null for {@code COUNT(*)}, and only ARRAY_AGG can have an order. */
    record Aggregation(
            AggregateKind kind, boolean distinct, @Nullable Compiled operand, List<SortKey> order) {

        /**
         * Returns the warning about a FALSE operand, or null for none. COUNT skips FALSE, which is surprising for a
         * field, but intended for a condition.
         */
        public @Nullable String warningAboutFalse() {
            return kind == AggregateKind.COUNT
                            && operand != null
                            && operand.expression() instanceof Expression.Field field
                    ? "COUNT(" + field.path() + ") did not count a FALSE value"
                    : null;
        }
    }

    record SortKey(Compiled key, boolean descending) {}

    /** LIMIT and OFFSET, each of which is null if the statement lacks it. */
    record Bounds(@Nullable Compiled limit, @Nullable Compiled offset) {
        public boolean areOpen() {
            return limit == null && offset == null;
        }
    }

    /** Where the ids of an id scan come from. Values that cannot be ids match nothing. */
    sealed interface Ids {

        /** Returns the ids that a test selects, or null if it is not an equality or a list on {@code _id}. */
        static @Nullable Ids of(FieldTest test, UnaryOperator<Compiled> operand) {
            if (!test.path().equals(Term.ID)) {
                return null;
            }
            return switch (test.kind()) {
                case EQUAL -> new One(operand.apply(test.operands().getFirst()));
                case LISTED -> new Several(test.operands().stream().map(operand).toList());
                case ELEMENT -> new Elements(operand.apply(test.operands().getFirst()));
                default -> null;
            };
        }

        /** Returns the test that selects these ids. */
        default FieldTest asTest() {
            return switch (this) {
                case One(Compiled value) -> new FieldTest(Term.ID, FieldTest.Kind.EQUAL, List.of(value), true);
                case Several(List<Compiled> values) -> new FieldTest(Term.ID, FieldTest.Kind.LISTED, values, true);
                case Elements(Compiled array) -> new FieldTest(Term.ID, FieldTest.Kind.ELEMENT, List.of(array), true);
                case Hinted(List<Compiled> values) -> new Several(values).asTest();
                case HintedList(Compiled array) -> new Elements(array).asTest();
            };
        }

        /** {@code _id = value}. */
        record One(Compiled value) implements Ids {}

        /** {@code _id IN (a, b)}. */
        record Several(List<Compiled> values) implements Ids {}

        /** {@code _id IN array}. A value that is not an array matches nothing. */
        record Elements(Compiled array) implements Ids {}

        /** {@code USE IDS a, b}, which warns about values that cannot be ids. */
        record Hinted(List<Compiled> values) implements Ids {}

        /** {@code USE IDS LIST array}, which rejects a value that is not an array. */
        record HintedList(Compiled array) implements Ids {}
    }
}
