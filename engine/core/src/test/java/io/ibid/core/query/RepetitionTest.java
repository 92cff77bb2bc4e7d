package io.ibid.core.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.error.IbidException;
import io.ibid.testkit.ProcessorTime;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Repeats each repeatable part of a statement ten thousand times. Random statements are too short to reveal quadratic
 * time in a plan, a row or an error. Here it would take minutes.
 */
@Tag("long")
class RepetitionTest {
    private static final int TIMES = 10_000;
    private static final Duration LIMIT = Duration.ofSeconds(20);

    /** Each shape has a prefix, a repeated part in which # stands for its number, and a suffix. */
    private static final List<String> SHAPES = List.of(
            "SELECT ~n + # AS a#, ~n FROM c",
            "SELECT ~c.f#, ~n FROM c",
            "SELECT ~'it''s \\u0041 #', ~n FROM c",
            "SELECT DISTINCT ~n % #, ~n FROM c",
            "SELECT ~/* # */ ~n FROM c",
            "SELECT ~-- #\n~n FROM c",
            "SELECT [~n, ~n] AS a FROM c",
            "SELECT {~'f#': n, ~'g': n} AS o FROM c",
            "SELECT {~'f': n, ~'g': n} AS o FROM c",
            "SELECT CASE ~WHEN n = -# THEN # ~ELSE 0 END AS a FROM c",
            "SELECT CASE n ~WHEN -# THEN # ~ELSE 0 END AS a FROM c",
            "SELECT coalesce(~x#, ~n) AS a FROM c",
            "SELECT concat(~'#', ~n) AS a FROM c",
            "SELECT greatest(~#, ~n) AS a FROM c",
            "SELECT ~COUNT(x#), ~SUM(n) FROM c",
            "SELECT ~SUM(n), ~SUM(n) FROM c",
            "SELECT _id FROM c WHERE n IN (~-#, ~1)",
            "SELECT _id FROM c WHERE _id IN (~'x#', ~'1')",
            "SELECT _id FROM c WHERE n NOT IN [~-#, ~-1]",
            "SELECT _id FROM c WHERE ~(n = -# AND x = #) OR ~n = 1",
            "SELECT _id FROM c WHERE ~(n = -# OR x = #) AND ~n = 1",
            "SELECT _id FROM c WHERE ~n > -# AND ~n = 1",
            "SELECT _id FROM c WHERE ~n LIKE 'a#%' OR ~n = 1",
            "SELECT _id FROM c WHERE ~NOT (n IS MISSING OR x# = 1) OR ~n = 1",
            "SELECT _id FROM c WHERE n = :a ~AND (n = # OR TRUE) ~AND TRUE",
            "SELECT COUNT(*) FROM c GROUP BY ~n % #, ~n",
            "SELECT _id FROM c ORDER BY ~n % #, ~n",
            "SELECT _id FROM c ORDER BY ~n DESC, ~n",
            "SELECT _id FROM c USE IDS [~'x#', ~'1']",
            "SELECT _id FROM c ~USE INDEX (i#) ~WHERE n = 1",
            "SELECT a.n FROM c a ~JOIN c b# ON b#.n = a.n ~",
            "SELECT c~.f#~ FROM c",
            "SELECT c~[#]~ FROM c",
            "SELECT n ~+ # ~FROM c",
            "SELECT n ~|| '#' ~FROM c",
            "SELECT ~(~n FROM c",
            "SELECT ~NOT ~n FROM c",
            "SELECT ~;~ FROM c",
            "INSERT INTO d DOCUMENTS ~({'_id':'#'}), ~({'_id':'last'})",
            "INSERT INTO d DOCUMENTS ({~'f#':#, ~'_id':'wide'})",
            "INSERT INTO d DOCUMENTS ({~'f':#, ~'_id':'one'})",
            "UPDATE c SET ~f = #, ~n = n",
            "UPDATE c UNSET ~f#, ~m",
            "DELETE FROM c WHERE ~n = -# OR ~n = -1",
            "DELETE FROM c WHERE FALSE RETURNING ~n + #, ~n",
            "~EXPLAIN ~SELECT n FROM c");

    @TestFactory
    Stream<DynamicTest> no_statement_takes_time_by_the_square_of_its_parts() {
        return SHAPES.stream()
                .map(shape ->
                        DynamicTest.dynamicTest(shape, () -> ProcessorTime.atMost(LIMIT, () -> run(statement(shape)))));
    }

    private static String statement(String shape) {
        String[] parts = shape.split("~", -1);
        StringBuilder statement = new StringBuilder(parts[0]);
        for (int i = 1; i <= TIMES; i++) {
            statement.append(parts[1].replace("#", Integer.toString(i)));
        }
        return statement.append(parts[2]).toString();
    }

    /** Runs over a few documents and an index. A rejection with a message passes too. */
    private static void run(String statement) {
        Dql dql = new Dql();
        dql.with("c", "[{\"_id\":\"1\",\"n\":1,\"m\":{}},{\"_id\":\"2\",\"n\":2}]");
        dql.run("CREATE INDEX n ON c (n)");
        try {
            assertThat(dql.run(statement)).isNotNull();
        } catch (IbidException refused) {
            assertThat(refused).hasMessageMatching("(?s).+");
        }
    }
}
