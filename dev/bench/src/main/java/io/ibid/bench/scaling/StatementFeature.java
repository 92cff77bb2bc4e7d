package io.ibid.bench.scaling;

import io.ibid.bench.scaling.StatementClient.Action;
import java.io.IOException;
import java.util.List;

/**
 * One measured action on a {@link Dataset}, between statements that prepare it and that clean up after it.
 *
 * @param observed the query that is observed meanwhile; empty for none
 */
record StatementFeature(
        String name,
        Growth growth,
        Action action,
        String statement,
        String observed,
        List<String> before,
        List<String> after) {

    static StatementFeature linear(String name, String statement) {
        return new StatementFeature(name, Growth.LINEAR, Action.EXECUTE, statement, "", List.of(), List.of());
    }

    static StatementFeature constant(String name, String statement) {
        return new StatementFeature(name, Growth.CONSTANT, Action.EXECUTE, statement, "", List.of(), List.of());
    }

    StatementFeature preparedBy(String... statements) {
        return new StatementFeature(name, growth, action, statement, observed, List.of(statements), after);
    }

    StatementFeature undoneBy(String... statements) {
        return new StatementFeature(name, growth, action, statement, observed, before, List.of(statements));
    }

    StatementFeature observing(Action measured, String query) {
        return new StatementFeature(name, growth, measured, statement, query, before, after);
    }

    Usage measure(StatementClient client, Dataset data) throws IOException, InterruptedException {
        for (String preparation : before) {
            data.perform(client, Action.EXECUTE, preparation);
        }
        Usage usage = observed.isEmpty() ? data.perform(client, action, statement) : measureObserver(client, data);
        for (String cleanup : after) {
            data.perform(client, Action.EXECUTE, cleanup);
        }
        return usage;
    }

    private Usage measureObserver(StatementClient client, Dataset data) throws IOException, InterruptedException {
        Usage firstResult = data.perform(client, Action.OBSERVE, observed);
        Usage usage = action == Action.OBSERVE ? firstResult : data.perform(client, action, statement);
        data.perform(client, Action.CANCEL, "");
        return usage;
    }
}
