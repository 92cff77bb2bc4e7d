package io.ibid.core.query;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.preparation.Preparation;
import io.ibid.core.query.syntax.Command;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.query.syntax.Trees;
import java.util.ArrayList;
import java.util.List;

/** Finds the likely mistakes that a schema reveals in a subscription. Only a condition that cannot work fails, because a schema never affects sync. */
final class SubscriptionWarnings {
    private SubscriptionWarnings() {}

    /** @param select a subscription that is valid without the schema */
    static List<String> of(String text, StatementOptions options, Command.Select select) {
        if (options.schema().collections().isEmpty()) {
            return List.of();
        }
        Preparation preparation = new Preparation(text, options);
        Term term = preparation.firstTerm(select);
        List<String> warnings = new ArrayList<>();
        preparation.warnings().list().forEach(warning -> warnings.add(warning.description()));
        if (select.where() != null) {
            try {
                preparation.binder(List.of(term)).bind(select.where(), "WHERE");
            } catch (QueryException undeclared) {
                warnings.add(undeclared.bareText());
            }
            Preparation stored = new Preparation(text, StatementOptions.FLEXIBLE);
            rejectLists(stored.binder(List.of(stored.firstTerm(select))).bind(select.where(), "WHERE"), term, text);
        }
        return warnings;
    }

    /** A subscription may ask whether a list is there, which its stored map answers as well. */
    private static void rejectLists(Expression node, Term term, String text) {
        if (node instanceof Expression.IsMissing test && test.operand() instanceof Expression.Field) {
            return;
        }
        if (node instanceof Expression.Field field && term.typing().isList(field.path())) {
            throw QueryException.at(
                    ErrorCode.QUERY_UNSUPPORTED,
                    "a subscription sees the LIST " + field.path()
                            + " as its stored map, and not as an array; select the documents by another field",
                    text,
                    field.at());
        }
        Trees.forEachChild(node, child -> rejectLists(child, term, text));
    }
}
