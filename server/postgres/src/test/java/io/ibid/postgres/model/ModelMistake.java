package io.ibid.postgres.model;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.postgres.model.WriteOracle.Row;
import io.ibid.postgres.session.ConnectorTask;
import io.ibid.server.feed.Connector;
import io.ibid.server.http.Rejection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** A DELETE or an UPDATE of a whole table, on either side, and its undo. The undo must be right, or refuse before it writes. */
final class ModelMistake {
    /** An undo of this table may not refuse. */
    private static final String PLAIN = "products";

    private static final int IDLE_ROUNDS_MAX = 10;
    private static final Value WRONG = Value.of("wrong");

    private final ModelWorld world;
    private final WriteOracle oracle;
    private final ModelStore server;
    private final ModelConnector connector;
    private final String table;
    private final Map<Row, Value.Struct> before;
    private final String request;
    private final int position;
    private boolean isRefused;

    /** Makes the mistake. The connector must have caught up. */
    ModelMistake(ModelWorld world, ModelStore server, ModelConnector connector)
            throws SQLException, InterruptedException {
        this.world = world;
        this.oracle = world.oracle();
        this.server = server;
        this.connector = connector;
        table = world.oneIn(3) ? world.pick(List.of("sales", "members", "accounts", "clients")) : PLAIN;
        position = world.postgres().historyPosition();
        before = world.postgres().rows();
        // An undo leaves an evicted document alone.
        before.keySet().removeIf(row -> !row.table().equals(table) || oracle.wasEvicted(row));
        before.keySet().forEach(oracle::onMistake);

        boolean isAssignable = !table.equals("sales") && !table.equals("members");
        boolean isOfServer = isAssignable && world.oneIn(2);
        String statement =
                (isAssignable && world.oneIn(4) ? "UPDATE " + table + " SET label = 'wrong'" : "DELETE FROM " + table)
                        + before.keySet().stream()
                                .map(row -> ", " + row.id())
                                .collect(Collectors.joining(
                                        "", isOfServer ? " WHERE _id IN (0" : " WHERE id IN (0", ")"));
        long first = server.database().publishedCommit() + 1;
        if (isOfServer) {
            oracle.onStep("server: " + statement);
            server.execute(statement);
        } else {
            world.transact(statement, ids -> {});
            connector.step(ConnectorTask.Kind.PULL);
        }
        request = "{'from': %d, 'to': %d, 'collections': ['%s'], 'apply': true}"
                .formatted(first, server.database().publishedCommit(), table);
    }

    void undo() {
        if (before.isEmpty()) {
            return;
        }
        if (!connector.isStreaming() || connector.status().progress().state() != Connector.State.STREAMING) {
            letConnectorWork(0);
        }
        oracle.onStep("the operator undoes the mistake in " + table);
        world.clock().advance(1);
        try {
            server.archive()
                    .undo(server.database(), connector.connectors().beginUndo(), request, this::letConnectorWork);
        } catch (Rejection refusal) {
            if (table.equals(PLAIN) || !refusal.getMessage().startsWith("nothing was undone")) {
                throw refusal;
            }
            oracle.onStep("the undo refuses");
            isRefused = true;
            before.keySet().forEach(row -> oracle.onBackendWrite(row, world.schema().label));
        }
    }

    private boolean letConnectorWork(int idleRounds) {
        try {
            connector.drain();
        } catch (SQLException | InterruptedException e) {
            throw new AssertionError("the connector's steps have failed during an undo", e);
        }
        world.clock().advance(1_000);
        return idleRounds < IDLE_ROUNDS_MAX;
    }

    /** Returns what is wrong once the connector has caught up. The workload checks the counter and the list. */
    List<String> violations(ModelOutcome outcome) {
        List<String> found = new ArrayList<>();
        before.forEach((row, old) -> {
            Value.Struct now = outcome.rows().get(row);
            boolean isBack = now != null && !now.get("label").equals(WRONG);
            if (isRefused
                    ? outcome.hasHad(row, world.schema().label, old.get("label"), position)
                    : !(isBack && fixedPart(now).equals(fixedPart(old)))) {
                found.add("the undo has " + (isRefused ? "refused, but written " : "not brought back ")
                        + Json.write(old) + "; " + outcome.describe(row));
            }
        });
        return found;
    }

    /** Returns the columns that nobody updates. */
    private static Value.Struct fixedPart(Value.Struct row) {
        return row.with("label", Value.MISSING).with("sold", Value.MISSING).with("parts", Value.MISSING);
    }
}
