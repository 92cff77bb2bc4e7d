package io.ibid.core.query.function;

import io.ibid.core.search.SearchMatcher;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Value;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** A function's view of the execution that calls it. */
public interface Invocation {

    /** Returns milliseconds since 1970, constant during one execution. */
    long nowMs();

    /** Returns the limits to which a function reports work that is more than linear in its arguments. */
    WorkMeter limits();

    /** Returns the value of {@code request_info()}, constant during one execution. */
    Value request();

    /**
     * Returns the budget for values that the function parses from a string. They count as the statement's memory until
     * this call runs again.
     */
    ParseBudget parseBudget();

    /** Returns the index of an argument that is the same for all rows, which is built once. Null for any other. */
    @Nullable
    ElementIndex constantIndex(int argument, Value.Array array);

    /** Returns the matcher for a search query. An execution parses each query once, and warns if it is too long. */
    SearchMatcher searchMatcher(String query);

    /** Returns the code points of a string. An execution keeps those of the last string. */
    BitSet codePointsOf(String characters);

    /** Counts the code points of a string. An execution keeps the count of the last string. */
    int codePointCount(String text);

    /** Returns where the array functions of an assignment report what they do. It is null in other expressions. */
    @Nullable
    ElementNotes elementNotes();

    /** Counts an operand of the wrong type for a warning, and returns MISSING as the function's result. */
    Value wrongType(String function);

    /** Counts a date without a zone for a warning, and returns MISSING as the function's result. */
    Value zonelessDate(String function);
}
