package io.ibid.postgres.model;

import java.sql.SQLException;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/** What all participants of one run share. */
record ModelWorld(Random random, ModelClock clock, ModelSchema schema, WriteOracle oracle, ModelPostgres postgres) {
    <T> T pick(List<T> choices) {
        return ModelSchema.pick(random, choices);
    }

    boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    /** Runs one transaction of the backend, which may violate a constraint. The consumer gets the first column of its results. */
    void transact(String script, Consumer<List<String>> onCommit) throws SQLException {
        try {
            List<String> results = postgres.sql(script);
            oracle.onStep("backend: " + script
                    + (results.isEmpty()
                            ? ""
                            : " -> " + results.stream().sorted().toList()));
            onCommit.accept(results);
        } catch (SQLException e) {
            if (!e.getSQLState().startsWith("23")) {
                throw e;
            }
            oracle.onStep("backend fails with " + e.getSQLState() + ": " + script);
        }
    }
}
