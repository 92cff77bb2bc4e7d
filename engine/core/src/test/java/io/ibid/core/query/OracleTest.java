package io.ibid.core.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.function.Function;
import io.ibid.core.query.function.Functions;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.syntax.Command;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The engine and the naive evaluator must give the same rows for generated SELECTs over generated documents, with any
 * indexes and any plan.
 */
@Tag("slow")
public class OracleTest {
    private static final int CASES = Boolean.getBoolean("ibid.long") ? 5_000_000 : 8_000;
    /** Counting the coverage costs a third of a case, so only the first cases count. */
    private static final int COUNTED_CASES = 70_000;

    private static final int LEAST = Boolean.getBoolean("ibid.long") ? 100 : 3;
    /** The spellings that the syntax tree does not keep. */
    private static final List<String> SPELLINGS = List.of(
            "TRIM form",
            "POSITION form",
            "cast with a text",
            "function in upper case",
            "function with a format",
            "block comment",
            "line comment",
            "trailing semicolon",
            "keyword in lower case",
            "keyword in mixed case",
            "qualified path",
            "hexadecimal number",
            "exponent",
            "text in double quotes",
            "escape in a text",
            "directive to the end of the line",
            "directive behind SELECT",
            "SELECT without FROM",
            "system collection",
            "namespace default",
            "name in backticks");

    /** Checks the cases of these seeds. */
    public static void run(long from, long to) {
        OracleCase.all(from, to).forEach(OracleTest::check);
        OracleCase.merging(from, from + (to - from) / 4).forEach(OracleTest::check);
    }

    /** Checks the rows against the oracle's, and returns them. Returns null if both reject the statement. */
    private static @Nullable List<Value.Struct> check(OracleCase each) {
        Answers expected = each.expected();
        List<Value.Struct> actual;
        try {
            actual = each.actual();
        } catch (IbidException refused) {
            assertThat(expected)
                    .as("%s is refused: %s", each, refused.getMessage())
                    .isNull();
            return null;
        } catch (AssertionError | RuntimeException broken) {
            throw new AssertionError(each.toString(), broken);
        }
        if (expected != null && !expected.allow(actual)) {
            assertThat(actual).as("%s by %s", each, each.plan()).isEqualTo(expected.first());
        }
        return actual;
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void engine_and_oracle_agree() {
        Coverage coverage = new Coverage();
        int answered = 0;
        long rows = 0;
        for (OracleCase each : OracleCase.all(0, CASES)) {
            List<Value.Struct> actual = check(each);
            if (actual == null) {
                continue;
            }
            answered++;
            rows += actual.size();
            if (answered <= COUNTED_CASES) {
                coverage.add(each.command());
                coverage.add(each.plan());
                each.writer().spellings().forEach(coverage::count);
            }
        }
        assertThat(answered).isGreaterThan(CASES * 9 / 10);
        assertThat(rows).isGreaterThan(CASES);
        coverage.requireEach(required(), LEAST);
    }

    @Test
    void engine_and_oracle_agree_on_extremes() {
        OracleCase.extremes(0, CASES / 2).forEach(OracleTest::check);
    }

    /** Nodes that the binder makes; the coverage is counted before it. */
    private static final List<String> BOUND = List.of(
            "AggregateValue",
            "Field",
            "GroupKey",
            "Unqualified",
            "Variable",
            "WholeDocument",
            "OuterValue",
            "SubqueryCall",
            "SubqueryCall.kind EXISTS",
            "SubqueryCall.kind IN",
            "SubqueryCall.kind SCALAR");

    /** The constructs that only observers have. */
    private static final List<String> OBSERVED = List.of("Projector.Identified");

    /** The constructs that only mutations have, which {@link MutationOracleTest} runs. */
    static final List<String> OF_MUTATIONS = List.of("Plan.Given", "Plan.IndexScan.once true");

    /** The constructs of full-text and array indexes, which {@code SearchOracleTest} runs on the real store. */
    private static List<String> ofSearches() {
        List<String> constructs = new ArrayList<>(Coverage.possible(Plan.SearchScan.class));
        constructs.removeAll(Coverage.possible(IndexShape.class));
        constructs.addAll(List.of("IndexShape.kind ARRAY", "IndexShape.kind FULLTEXT"));
        return constructs;
    }

    private static NavigableSet<String> required() {
        NavigableSet<String> required = new TreeSet<>();
        required.addAll(Coverage.possible(Command.Select.class));
        required.addAll(Coverage.possible(Plan.class));
        for (List<String> elsewhere : List.of(
                BOUND, OBSERVED, OF_MUTATIONS, ofSearches(), JoinOracleTest.COVERED, SubqueryOracleTest.COVERED)) {
            assertThat(required).containsAll(elsewhere);
            elsewhere.forEach(required::remove);
        }
        required.addAll(SPELLINGS);
        for (Function function : Functions.functions()) {
            required.add("function " + function.name());
        }
        return required;
    }
}
