package io.ibid.core.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.query.data.Source;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the oracle, which must find each planted mistake of a planner, an executor or an index. */
@Tag("slow")
class PlantedFaultTest {
    private static final int CASES_MAX = 30_000;

    @ParameterizedTest
    @EnumSource(PlanFault.class)
    @Tag("long")
    void a_mistake_of_the_planner_is_found(PlanFault fault) {
        Iterable<OracleCase> cases =
                fault == PlanFault.SPANS_NOT_MERGED ? OracleCase.merging(0, CASES_MAX) : OracleCase.all(0, CASES_MAX);
        assertThat(isFound(cases, each -> isMadeIn(each.plan(), fault), UnaryOperator.identity(), fault::in))
                .isTrue();
    }

    @ParameterizedTest
    @EnumSource(SourceFault.class)
    @Tag("long")
    void a_mistake_of_the_indexes_is_found(SourceFault fault) {
        assertThat(isFound(OracleCase.all(0, CASES_MAX), each -> true, fault::in, UnaryOperator.identity()))
                .isTrue();
    }

    /** A given mistake does not apply to most plans, and running those would show nothing. */
    private static boolean isMadeIn(Plan plan, PlanFault fault) {
        return !fault.in(plan).equals(plan);
    }

    private static boolean isFound(
            Iterable<OracleCase> cases,
            Predicate<OracleCase> isConcerned,
            UnaryOperator<Source> source,
            UnaryOperator<Plan> plan) {
        for (OracleCase each : cases) {
            Answers expected = isConcerned.test(each) ? each.expected() : null;
            if (expected != null && !holds(each, expected, source, plan)) {
                // Without the mistake, the same case must pass.
                assertThat(holds(each, expected, UnaryOperator.identity(), UnaryOperator.identity()))
                        .as(each.toString())
                        .isTrue();
                return true;
            }
        }
        return false;
    }

    private static boolean holds(
            OracleCase each, Answers expected, UnaryOperator<Source> source, UnaryOperator<Plan> plan) {
        @Nullable List<Value.Struct> actual;
        try {
            actual = each.actual(source.apply(each.store()), plan);
        } catch (AssertionError broken) { // the engine has noticed it by itself
            return false;
        }
        return expected.allow(actual);
    }
}
