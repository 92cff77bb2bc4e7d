package io.ibid.core.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.query.syntax.Parser;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Deep statements need a large stack only while they are prepared. A thread usually has one megabyte, so work that may
 * run on any thread must need less.
 */
class StackTest {
    private static final long ROOM = 4 << 20;
    private static final long LITTLE = 640 << 10;

    static final List<List<String>> LEVELS = HostileTexts.LEVELS;

    private final Dql dql = new Dql().with("c", "[{\"_id\":\"1\",\"a\":\"x\"},{\"_id\":\"2\",\"a\":1}]");

    private static <T> T on(long stackBytes, Callable<T> work) throws ExecutionException, InterruptedException {
        FutureTask<T> task = new FutureTask<>(work);
        new Thread(null, task, "stack", stackBytes).start();
        return task.get();
    }

    private static String tower(List<String> level, int height) {
        return "SELECT * FROM c WHERE " + level.get(0).repeat(height) + "a"
                + level.get(1).repeat(height);
    }

    private static Statement prepare(String text) {
        return Statement.prepare(text, StatementOptions.FLEXIBLE);
    }

    @ParameterizedTest
    @FieldSource("LEVELS")
    void what_does_not_nest_deeply_is_prepared_on_any_thread(List<String> level) throws Exception {
        int height = Parser.SHALLOW;
        while (Parser.nestsDeeply(tower(level, height))) {
            height--;
        }
        assertThat(height).isGreaterThan(Parser.SHALLOW / 3);
        String text = tower(level, height);
        assertThat(on(LITTLE, () -> prepare(text)).text()).isEqualTo(text);
    }

    @ParameterizedTest
    @FieldSource("LEVELS")
    void what_is_prepared_runs_on_any_thread(List<String> level) throws Exception {
        String text = tower(level, Parser.NESTING_MAX / 2 - 2);
        Statement statement = on(ROOM, () -> prepare(text));
        assertThat(on(LITTLE, () -> rows(statement))).isBetween(0, 2);
    }

    private int rows(Statement statement) {
        try (Result result = statement.execute((Target) dql.store, OracleStore.ARGUMENTS, Limits.of(0, 1 << 26))) {
            return result.rest().size();
        } catch (IbidException refused) { // a cast of what cannot be cast, for instance
            return 0;
        }
    }
}
