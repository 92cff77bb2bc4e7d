package io.ibid.core.query.cursor;

import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.plan.Term;
import io.ibid.core.threshold.QueryThreshold;
import org.jspecify.annotations.Nullable;

/**
 * Accounts for the rows that the sorts and DISTINCT of one execution buffer. Documents are kept whole while they take
 * at most a quarter of the available memory. After that, a tuple keeps only its sort keys and the ids of its documents,
 * which are read again when the row is returned.
 */
final class KeptTuples {
    private final Source source;
    private final Scope scope;

    /** The FROM terms by number; null for a term whose rows are not documents that can be read again. */
    private final @Nullable Term[] terms;

    private long keptBytes;

    /** Negative until the first tuple is kept. */
    private long wholeBytesMax = -1;

    KeptTuples(Source source, Scope scope) {
        this.source = source;
        this.scope = scope;
        this.terms = new Term[scope.rows.length];
    }

    /** Records that the rows of this FROM term are documents of the source. */
    void readsDocuments(int index, Term term) {
        terms[index] = term;
    }

    /**
     * Accounts for a tuple, and returns the form in which to keep it. The operator and the remedy are for the error
     * message.
     */
    Tuple keep(Tuple tuple, String operator, String remedy) {
        if (wholeBytesMax < 0) {
            wholeBytesMax = scope.limits.availableBytes() / 4;
        }
        long bytes = tuple.bytes();
        if (QueryThreshold.SORT_DOCUMENT_BYTES.isExceededBy(keptBytes + bytes) || keptBytes + bytes > wholeBytesMax) {
            tuple = tuple.withRows(references(tuple.rows()));
            bytes = tuple.bytes();
        }
        keptBytes += bytes;
        scope.memory().grow(bytes, operator, remedy);
        return tuple;
    }

    private @Nullable Row[] references(@Nullable Row[] rows) {
        @Nullable Row[] references = rows.clone();
        for (int i = 0; i < rows.length; i++) {
            Row row = rows[i];
            if (row != null && terms[i] != null && !(row instanceof CoveredRow)) {
                references[i] = new RowReference(row.documentId());
            }
        }
        return references;
    }

    void release(Tuple tuple) {
        long bytes = tuple.bytes();
        keptBytes -= bytes;
        scope.memory().shrink(bytes);
    }

    /** Moves the scope to a kept tuple. */
    void restore(Tuple tuple) {
        tuple.restore(scope);
        for (int i = 0; i < terms.length; i++) {
            Term term = terms[i];
            if (term != null && scope.rows[i] instanceof RowReference reference) {
                scope.limits.check();
                Row row = source.find(term.collection(), reference.documentId(), term.typing());
                if (row == null) {
                    throw new AssertionError("document " + reference.documentId() + " vanished during a sort");
                }
                scope.rows[i] = row;
            }
        }
    }
}
