package io.ibid.core.membership;

import io.ibid.core.value.Value;
import java.util.List;

/**
 * One set of one login, as an operator sees it.
 *
 * @param query the set's query, with the claims filled in
 * @param values the values that the rules have got, in the set's order
 * @param isTruncated whether further values did not fit
 * @param skipped the documents whose value no rule can hold, at the time of the evaluation
 */
public record SetValues(
        String name, String query, String collection, List<Value> values, boolean isTruncated, long skipped) {}
