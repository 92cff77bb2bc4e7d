package io.ibid.core.query.execution;

import io.ibid.core.query.cursor.Cursor;
import io.ibid.core.query.data.Navigation;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.function.Truth;
import io.ibid.core.query.plan.Term;
import io.ibid.core.value.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Looks for a document that has a field, one document at a time. Confined to one execution. */
final class FieldSearch implements AutoCloseable {
    private final Path field;
    private final Iterator<Term> terms;
    private final Scope scope;
    private final Function<Term, Cursor> documents;
    private @Nullable Reading reading;
    private @Nullable Term owner;

    private record Reading(Term term, Cursor cursor) {}

    /** @param documents opens a cursor that moves the first row of the scope */
    FieldSearch(Path field, List<Term> terms, Scope scope, Function<Term, Cursor> documents) {
        this.field = field;
        this.terms = terms.iterator();
        this.scope = scope;
        this.documents = documents;
    }

    /** Reads at most one document. Returns false once the field is found, or all documents are read. */
    boolean advance() {
        if (owner != null || (reading == null && !terms.hasNext())) {
            return false;
        }
        if (reading == null) {
            Term term = terms.next();
            reading = new Reading(term, documents.apply(term));
        }
        if (!reading.cursor.next()) {
            close();
        } else if (!Truth.isMissing(Navigation.field(Objects.requireNonNull(scope.rows[0]), field))) {
            owner = reading.term;
        }
        return owner == null;
    }

    /** Completes the search, and returns the first term that has such a document, or null if none has. */
    @Nullable
    Term owner() {
        while (advance()) {
            scope.limits.check();
        }
        return owner;
    }

    @Override
    public void close() {
        if (reading != null) {
            reading.cursor.close();
            reading = null;
        }
    }
}
