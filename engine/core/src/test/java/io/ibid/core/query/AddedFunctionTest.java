package io.ibid.core.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The functions that are added to Ditto's DQL. The reference's examples show their ordinary use. */
class AddedFunctionTest {
    private final Dql dql = new Dql();

    private void values(String table) {
        Table.check(table, dql::value);
    }

    private String failure(String expression) {
        return catchThrowableOfType(QueryException.class, () -> dql.value(expression))
                .getMessage();
    }

    @Test
    void numbers_are_rounded_as_the_decimals_that_they_show() {
        values("""
                round(2.675, 2) => 2.68
                round(1.005, 2) => 1.01
                round(-1.005, 2) => -1.01
                round(2.5) => 3.0
                round(0.49999999999999994) => 0.0
                round(0.1 + 0.2, 2) => 0.3
                round_even(2.5) => 2.0
                round_even(2.675, 2) => 2.68
                round_even(1.005, 2) => 1.0
                trunc(0.29, 2) => 0.29
                trunc(-1.99) => -1.0
                trunc(1299, -2) => 1200
                round(1250, -2) => 1300
                round(9007199254740993, 2) => 9007199254740993
                round(9223372036854775807, -1) = 9223372036854775810.0 => true
                round(1.5e300, 2) = 1.5e300 => true
                round(1.5e300, -300) = 2e300 => true
                round(1.5, 9223372036854775807) => 1.5
                round(1.5, -9223372036854775807) => 0.0
                round(-0.0) => 0.0
                round(-0.001, 2) => 0.0
                round(1.5, 0.5) => MISSING
                round('1.5') => MISSING
                round(NULL) => null
                round(NULL, MISSING) => MISSING
                sign(-0.0) => 0
                sqrt(-1) => null
                power(3, 39) => 4052555153018976267
                power(2, 64) = 18446744073709551616.0 => true
                power(10, -2) => 0.01
                power(0, -1) => null
                power(-1, 9223372036854775807) => -1
                power(4, 0.5) => 2.0
                power(8, 1 / 3.0) => 2.0
                power(2, 0.5) = sqrt(2) => true
                power(-8, 0.5) => null
                power(-2.0, -3) => -0.125
                power(10, 23) = 1e23 => true
                power(10.0, 308) = 1e308 => true
                power(10, -310) = 1e-310 => true
                power(2, -1074) = 5e-324 => true
                power(5e-324, 0.5) = sqrt(5e-324) => true
                power(0.5, 1e300) => 0.0
                power(2, 1e300) > 1e308 => true
                power(-1, 1e300) => 1.0
                power('2', 2) => MISSING
                """);
    }

    @Test
    void a_power_is_the_float_nearest_to_the_exact_one() {
        Random random = new Random(1);
        for (int i = 0; i < 200; i++) {
            double base = Math.scalb(random.nextDouble(), random.nextInt(40) - 20);
            double exponent = (random.nextInt(400) - 200) / (i % 10 == 0 ? 7.0 : 8.0);
            Value exact = NaiveAdditions.call("power", List.of(Value.of(base), Value.of(exponent)));
            values("power(" + base + ", " + exponent + ") = " + ((Value.Float) exact).value() + " => true\n");
        }
    }

    @Test
    void array_functions_handle_their_corner_cases() {
        values("""
                array_append([1], NULL) => [1,null]
                array_append([1], MISSING) => MISSING
                array_append(NULL, 1) => null
                array_append('a', 1) => MISSING
                array_prepend(1, 2, [3]) => [1,2,3]
                array_insert([1, 2], -1, 9) => [1,9,2]
                array_insert([1, 2], 2, 9) => [1,2,9]
                array_insert([1, 2], 3, 9) => null
                array_put([1, 1], 1.0, 2, 2) => [1,1,2]
                array_remove([1, NULL, 1.0, 2], 1, NULL) => [null,2]
                array_replace([1, 1.0, 1], 1, NULL, 2) => [null,null,1]
                array_replace([NULL], NULL, 1) => null
                array_distinct([[1], [1.0], 2.0, 2]) => [[1],2.0]
                array_flatten([1, [2, [3, [4]]]], -1) => [1,2,3,4]
                array_intersect([2, 1, 2], [1, 2.0], [2]) => [2]
                array_except([1, 1, 2], [2.0]) => [1,1]
                array_contains_all([], []) => true
                array_contains_any([], []) => false
                array_concat([1], 2) => MISSING
                array_sum([]) => 0
                array_avg(['a']) => null
                array_min([NULL]) => null
                array_range(3, 0, -1) => [3,2,1]
                array_range(0, 3, 0) => []
                array_length(array_range(0, 1, 0.1)) => 10
                greatest(NULL, MISSING) => null
                least(MISSING, 2, NULL, 1.5) => 1.5
                """);
    }

    @Test
    void string_and_object_functions_handle_corner_cases() {
        values("""
                replace('aaa', 'aa', 'b') => "ba"
                replace('aaa', 'a', 'b', 0) => "aaa"
                replace('abc', '', 'x') => "abc"
                reverse('a😀b') => "b😀a"
                title("CHEF'S éclair-box") => "Chef's Éclair-Box"
                title("«élan»—chef’s 'best' 1st") => "«Élan»—Chef’s 'Best' 1st"
                object_put({'a': 1}, 'a', NULL) => {"a":null}
                object_put({'a': 1}, 'a', MISSING) => {}
                object_remove({'a': 1}, 'b') => {"a":1}
                object_remove({'a': 1}, 1) => MISSING
                """);
    }

    @Test
    void results_are_bounded() {
        values("""
                array_length(array_range(0, 10000)) => 10000
                byte_length(replace(repeat('a', 1024), 'a', repeat('b', 1024))) => 1048576
                """);
        assertThat(failure("array_range(0, 10001)")).contains("array_range has more than 10000 elements");
        assertThat(failure("replace(repeat('a', 1025), 'a', repeat('b', 1024))"))
                .contains("replace is longer than");
        assertThat(failure("array_length(array_replace(split(repeat('a', 20000), ''), 'a', repeat('b', 1000000)))"))
                .contains("memory");
    }

    @Test
    void the_new_names_remain_free_for_fields_and_aliases() {
        dql.with("c", "[{\"_id\":\"1\",\"title\":\"tea\",\"round\":1.5}]");
        assertThat(dql.run("SELECT title(title) AS replace, round(least.round) AS pi FROM c AS least"))
                .contains("\"replace\":\"Tea\"")
                .contains("\"pi\":2.0");
    }

    @Test
    void a_subscription_rejects_what_older_peers_cannot_evaluate() {
        QueryException rejected = catchThrowableOfType(
                QueryException.class,
                () -> SubscriptionQuery.prepare(
                        "SELECT * FROM c WHERE abs(ROUND(a)) = 1", StatementOptions.FLEXIBLE, Value.Struct.EMPTY));
        assertThat(rejected.code()).isEqualTo(ErrorCode.QUERY_UNSUPPORTED);
        assertThat(rejected.getMessage())
                .contains("round() in a subscription, permission or feed, because older peers");
    }
}
