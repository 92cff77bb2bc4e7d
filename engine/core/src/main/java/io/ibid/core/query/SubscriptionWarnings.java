package io.ibid.core.query;

import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.preparation.Preparation;
import io.ibid.core.query.syntax.Command;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.query.syntax.Trees;
import java.util.ArrayList;
import java.util.List;

/** Finds the likely mistakes that a schema reveals in a subscription. They only warn, because a schema never affects sync. */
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
                addLists(preparation.binder(List.of(term)).bind(select.where(), "WHERE"), term, warnings);
            } catch (QueryException undeclared) {
                warnings.add(undeclared.bareText());
            }
        }
        return warnings;
    }

    private static void addLists(Expression node, Term term, List<String> warnings) {
        if (node instanceof Expression.Field field && term.typing().isList(field.path())) {
            warnings.add("a subscription sees the LIST " + field.path()
                    + " as its stored map, and not as an array; select the documents by another field");
        }
        Trees.forEachChild(node, child -> addLists(child, term, warnings));
    }
}
