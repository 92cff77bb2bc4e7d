package io.ibid.core.query.preparation;

import io.ibid.core.query.plan.Term;
import io.ibid.core.value.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A path that is bound to its own collection, but whose author may have meant another. Only the documents can tell.
 *
 * @param field the part of the path that is looked for in documents
 * @param afterAlias that part if the first name is an undeclared alias; null if that name does not look like an alias
 * @param own the terms of the SELECT or mutation in which the path stands
 * @param required those own terms without whose documents there is no row
 * @param outer the terms of the enclosing statements, innermost first
 */
public record DoubtfulName(
        int at,
        Path written,
        Path field,
        @Nullable Path afterAlias,
        Usage usage,
        List<Term> own,
        List<Term> required,
        List<Term> outer) {

    /** How strongly the text suggests that the path belongs to an enclosing statement, from weakest to strongest. */
    public enum Usage {
        READ,
        /** The path is compared with another field of the subquery. */
        COMPARED,
        /** That comparison looks like the missing link between the subquery and the enclosing statement. */
        LINK
    }
}
