package io.ibid.core.query.cursor;

import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.InvertedReader;
import io.ibid.core.query.data.Span;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.plan.Lookups;
import io.ibid.core.query.plan.Lookups.Node;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.search.SearchMatcher;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds the documents that may match a search, in id order and from the index alone. All postings advance to one common
 * id, which leaps to the next document that could match. So a rare word skips most entries of a frequent one.
 */
final class IndexCandidates implements AutoCloseable {
    private final InvertedReader reader;
    private final IndexShape index;
    private final Lookups lookups;
    private final Scope scope;
    private final Profiler.Meter meter;

    /** The index keys of the searched fields. */
    private final int[] keys;

    /** Whether the statement's types hide no indexed field, so that a posting proves that a document has its word. */
    private final boolean trusted;

    /** Whether the types may nevertheless hide strings in the arrays and maps of a field. */
    private final boolean mayHideNested;

    /** The postings by the number of their span, opened when they are first needed. */
    private final @Nullable TermPostings[] postings;

    /** The documents without postings, which are always candidates. */
    private @Nullable TermPostings loose;

    /** Whether the current candidate is one of them. */
    private boolean isLoose;

    /** Whether the types may hide the current candidate, or some of its words. */
    private boolean isSuspect;

    /** @param reader is closed together with this object */
    IndexCandidates(InvertedReader reader, Plan.SearchScan scan, Lookups lookups, Scope scope, Profiler.Meter meter) {
        this.reader = reader;
        this.index = scan.shape();
        this.lookups = lookups;
        this.scope = scope;
        this.meter = meter;
        keys = Objects.requireNonNull(Lookups.keys(index, scan.search().fields()));
        trusted = reader.isExact();
        mayHideNested = scan.term().typing().strict() || scan.term().typing().hasDeclarations();
        postings = new TermPostings[lookups.spans().size()];
    }

    InvertedReader reader() {
        return reader;
    }

    /** Returns the least candidate's id that is at least {@code from}, which never decreases, or null at the end. */
    byte @Nullable [] seek(byte[] from) {
        if (loose == null) {
            loose = new StreamedPostings(reader.loose(), meter);
        }
        byte[] id = from;
        while (true) {
            scope.limits.check();
            byte[] nextLoose = loose.seek(id);
            byte[] bound = least(bound(lookups.root(), id), nextLoose);
            if (bound == null) {
                return null;
            }
            if (!Arrays.equals(bound, id)) {
                id = bound;
                continue;
            }
            isLoose = Arrays.equals(nextLoose, id);
            isSuspect = !reader.vouchesFor(id);
            if (isLoose || holds(lookups.root(), id)) {
                return id;
            }
            id = after(id);
        }
    }

    /** Returns the least key that is greater than an id. */
    static byte[] after(byte[] id) {
        return Arrays.copyOf(id, id.length + 1);
    }

    /** Returns whether the current candidate is known to match, without a test of its document. */
    boolean isMatch() {
        return trusted && !isLoose && !isSuspect && lookups.root().exact();
    }

    /** Returns a lower bound for the id of the node's next document from {@code from} on, or null if it has none. */
    private byte @Nullable [] bound(Node node, byte[] from) {
        return switch (node.kind()) {
            case SPAN -> postings(node.span()).seek(from);
            case EXCEPT -> bound(node.operands().getFirst(), from);
            case AND -> {
                for (Node operand : node.operands()) {
                    byte[] bound = bound(operand, from);
                    if (!Arrays.equals(bound, from)) {
                        yield bound;
                    }
                }
                yield from;
            }
            case OR -> {
                byte[] least = null;
                for (Node operand : node.operands()) {
                    least = least(least, bound(operand, from));
                }
                yield least;
            }
        };
    }

    private static byte @Nullable [] least(byte @Nullable [] a, byte @Nullable [] b) {
        return a == null || (b != null && Arrays.compareUnsigned(b, a) < 0) ? b : a;
    }

    private boolean holds(Node node, byte[] id) {
        List<Node> operands = node.operands();
        return switch (node.kind()) {
            case SPAN -> isInSearchedField(postings(node.span()), id);
            case AND -> !anyIs(false, operands, id);
            case OR -> anyIs(true, operands, id);
            // The unwanted word may be in a field that the statement does not see.
            case EXCEPT -> holds(operands.get(0), id) && !(trusted && holds(operands.get(1), id) && !isSuspect);
        };
    }

    private boolean anyIs(boolean truth, List<Node> operands, byte[] id) {
        for (Node operand : operands) {
            if (holds(operand, id) == truth) {
                return true;
            }
        }
        return false;
    }

    private boolean isInSearchedField(TermPostings term, byte[] id) {
        if (!Arrays.equals(term.seek(id), id)) {
            return false;
        }
        for (int key : keys) {
            if (index.kind() == IndexShape.Kind.ARRAY || term.words(key) > 0) {
                isSuspect |= mayHideNested && term.isNested(key);
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the rank of a candidate that {@link #isMatch}, in the same steps as RANK, or NaN if it must be computed
     * from the document.
     *
     * @param fields the index keys of the ranked fields
     * @param bracketed false if each element of an array counts as a field
     */
    double rank(byte[] id, int[] fields, double[] weights, boolean bracketed) {
        double rank = 0;
        for (int i = 0; i < fields.length; i++) {
            int key = fields[i];
            int occurrences = 0;
            int words = 0;
            for (int[] spans : lookups.ranked()) {
                int spelling = firstPresent(spans, id, key);
                if (spelling >= 0) {
                    TermPostings term = postings(spans[spelling]);
                    if ((!bracketed || mayHideNested) && term.isNested(key)) {
                        return Double.NaN;
                    }
                    occurrences += SearchMatcher.occurrences(spelling == 0 ? term.occurrences(key) : 0);
                    words = term.words(key);
                }
            }
            rank += SearchMatcher.fieldRank(i < weights.length ? weights[i] : 1, occurrences, words);
        }
        return rank;
    }

    /** Returns the place of the first of these spans that a document has in a field, or -1. */
    private int firstPresent(int[] spans, byte[] id, int key) {
        for (int i = 0; i < spans.length; i++) {
            TermPostings term = postings(spans[i]);
            if (Arrays.equals(term.seek(id), id) && term.words(key) > 0) {
                return i;
            }
        }
        return -1;
    }

    private TermPostings postings(int number) {
        TermPostings known = postings[number];
        if (known == null) {
            Span span = lookups.spans().get(number);
            known = Lookups.isPrefix(span)
                    ? new PrefixPostings(
                            () -> reader.postings(span), index.keys().size(), prefixBytes(), scope, meter)
                    : new StreamedPostings(reader.postings(span), meter);
            postings[number] = known;
        }
        return known;
    }

    /** Returns the memory for one prefix. Together they take at most a quarter of what the statement has left. */
    private long prefixBytes() {
        return scope.limits.availableBytes()
                / 4
                / lookups.spans().stream().filter(Lookups::isPrefix).count();
    }

    @Override
    public void close() {
        reader.close();
        for (TermPostings term : postings) {
            if (term != null) {
                term.release();
            }
        }
    }
}
