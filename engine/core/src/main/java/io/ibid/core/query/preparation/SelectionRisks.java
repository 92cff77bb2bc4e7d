package io.ibid.core.query.preparation;

import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.plan.Term;
import io.ibid.core.value.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a mutation that act on the absence of something. A mistake in any other part selects too little, but one
 * in these selects too much. Only the documents can tell whether there is a mistake. Immutable.
 *
 * @param condition null unless the WHERE tests for NULL
 * @param operands the operands of SET that test for NULL
 * @param negated the collections in which the lack of a document has an effect
 * @param assignedFrom the collections that the subqueries of SET read
 * @param quotedNames the strings that a condition tests in place of a field, as in {@code "status" != 'open'}
 */
public record SelectionRisks(
        @Nullable NullTests condition,
        List<Operand> operands,
        List<Term> negated,
        List<Term> assignedFrom,
        List<RiskyField> fields,
        List<Exclusion> exclusions,
        List<RiskyField> quotedNames) {
    public static final SelectionRisks NONE =
            new SelectionRisks(null, List.of(), List.of(), List.of(), List.of(), List.of(), List.of());

    public record Operand(Compiled written, NullTests tests) {}

    /**
     * A field whose misspelling would select more documents, or other ones.
     *
     * @param isLink whether it links a negated subquery, which makes no sense unless some document has it
     */
    public record RiskyField(int at, Term term, Path path, boolean isLink) {}

    /**
     * {@code field NOT IN …} with arguments or computed values, which holds for every document if they have the
     * wrong type.
     *
     * @param values gives the array of those values, and reads no document
     */
    public record Exclusion(RiskyField field, Compiled values) {}

    public boolean isEmpty() {
        return condition == null
                && operands.isEmpty()
                && negated.isEmpty()
                && assignedFrom.isEmpty()
                && fields.isEmpty()
                && exclusions.isEmpty()
                && quotedNames.isEmpty();
    }
}
