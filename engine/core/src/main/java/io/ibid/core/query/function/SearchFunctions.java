package io.ibid.core.query.function;

import io.ibid.core.search.SearchMatcher;
import io.ibid.core.search.SearchQuery;
import io.ibid.core.value.Value;
import java.util.List;

/** The functions of search. In the first argument of MATCH and RANK, an absent value merely has no words. */
final class SearchFunctions {

    private SearchFunctions() {}

    static List<Function> all() {
        return List.of(
                Function.lenient("match", 2, 2, SearchFunctions::match),
                Function.lenient("rank", 2, 3, SearchFunctions::rank),
                Function.strict("plain_query", 1, 1, SearchFunctions::plainQuery));
    }

    private static Value plainQuery(Value[] arguments, Invocation in) {
        return arguments[0] instanceof Value.Text(String typed)
                ? Value.of(SearchQuery.plain(typed))
                : in.wrongType("plain_query");
    }

    private static Value match(Value[] arguments, Invocation in) {
        if (arguments[1] instanceof Value.Text(String query)) {
            return Value.of(in.searchMatcher(query).matches(SearchMatcher.elements(arguments[0])));
        }
        return Truth.isAbsent(arguments[1]) ? arguments[1] : in.wrongType("match");
    }

    private static Value rank(Value[] arguments, Invocation in) {
        Value given = arguments.length == 3 ? arguments[2] : Value.Array.EMPTY;
        if (Truth.isMissing(arguments[1]) || Truth.isMissing(given)) {
            return Value.MISSING;
        }
        if (Truth.isNull(arguments[1]) || Truth.isNull(given)) {
            return Value.NULL;
        }
        double[] weights = SearchMatcher.weights(given);
        if (!(arguments[1] instanceof Value.Text(String query)) || weights == null) {
            return in.wrongType("rank");
        }
        return Value.of(in.searchMatcher(query).rank(SearchMatcher.elements(arguments[0]), weights));
    }
}
