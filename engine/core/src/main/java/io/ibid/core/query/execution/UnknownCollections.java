package io.ibid.core.query.execution;

import io.ibid.core.error.NearestName;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.preparation.PlannedSubquery;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds the collections of subqueries that have never had a document. After such a misspelling, NOT IN and NOT EXISTS
 * match everything. It is no error, because the first document of a collection may be yet to come. Stateless.
 */
public final class UnknownCollections {
    private UnknownCollections() {}

    /** Returns one warning for each such collection. */
    public static Set<String> warnings(List<PlannedSubquery> subqueries, Source source) {
        Set<String> warnings = new LinkedHashSet<>();
        List<Value.Struct> rows = source.system("all_collections");
        if (rows == null) {
            return warnings;
        }
        List<String> known = new ArrayList<>();
        for (Value.Struct row : rows) {
            if (row.get("datasource").equals(Value.of("default"))) {
                known.add(((Value.Text) row.get("name")).value());
            }
        }
        for (PlannedSubquery subquery : subqueries) {
            for (Term term : subquery.selection().terms()) {
                // The rows lack a collection that the present transaction has created.
                if (!term.system() && !known.contains(term.collection()) && source.count(term.collection()) == 0) {
                    warnings.add(warning(term.collection(), known));
                }
            }
        }
        return warnings;
    }

    private static String warning(String collection, List<String> known) {
        String nearest = NearestName.typo(collection, known);
        return "a subquery reads the collection " + collection + ", which has never had a document here"
                + (nearest.isEmpty() ? "; check its name" : ", did you mean " + nearest + "?");
    }
}
