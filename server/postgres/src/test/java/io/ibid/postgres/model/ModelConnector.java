package io.ibid.postgres.model;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.postgres.PostgresConnectorType;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.session.ConnectorTask;
import io.ibid.postgres.session.TaskScheduler;
import io.ibid.postgres.session.Worker;
import io.ibid.postgres.table.SetupSql;
import io.ibid.postgres.table.TableChoice;
import io.ibid.server.feed.Connector;
import io.ibid.server.feed.ConnectorStatus;
import io.ibid.server.feed.Connectors;
import io.ibid.server.feed.FeedHosts;
import io.ibid.server.http.Fields;
import io.ibid.server.routing.Role;
import io.ibid.testbed.LocalPostgres;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;

/** The connector {@code shop} without threads. The model calls the steps of its tasks. */
final class ModelConnector implements TaskScheduler, AutoCloseable {
    static final String NAME = "shop";

    private static final int ROUNDS_MAX = 300;

    private final ModelWorld world;
    private final ModelStore server;
    private final RejectionOracle rejections;
    private Connectors connectors;
    private ConnectorSession session;

    ModelConnector(ModelWorld world, ModelStore server, RejectionOracle rejections)
            throws SQLException, InterruptedException {
        this.world = world;
        this.server = server;
        this.rejections = rejections;
        Value.Struct request = Value.Struct.builder()
                .put("name", Value.of(NAME))
                .put("postgres", Value.of(world.postgres().server().url("postgres")))
                .put("password", Value.of(world.postgres().server().password()))
                .put("tables", Json.parse(ModelSchema.OPTIONS))
                .build();
        world.postgres()
                .sql(LocalPostgres.asPlainOwner(
                        SetupSql.of(NAME, LocalPostgres.USER, TableChoice.parse(new Fields(request)))));
        // The push compares this column with the times of the devices.
        world.postgres().sql("""
                CREATE SEQUENCE clock_ms;
                ALTER TABLE ibid.rejections ALTER rejected_at SET DEFAULT to_timestamp(pg_sequence_last_value('clock_ms') / 1000.0)""");
        open();
        connectors.create(request, Role.ADMIN);
    }

    private void open() {
        connectors = new Connectors(
                server.database(), () -> new FeedHosts(List.of("*")), () -> new PostgresConnectorType(this));
    }

    /** Stops between two steps, which loses all that a kill would lose, and starts again after the action. */
    void restart(Runnable meanwhile) {
        connectors.close();
        world.postgres().endOtherConnections();
        meanwhile.run();
        open();
    }

    Connectors connectors() {
        return connectors;
    }

    ConnectorStatus status() {
        return connectors.show(NAME);
    }

    boolean isHalted() {
        return session.progress().state() == Connector.State.HALTED;
    }

    boolean isStreaming() {
        return session.isStreaming();
    }

    void step(ConnectorTask.Kind kind) throws SQLException, InterruptedException {
        world.clock().advance(1);
        Worker worker = session.worker(kind);
        List<Value.Struct> requested = List.of();
        if (kind == ConnectorTask.Kind.PULL && worker.isOpen()) {
            world.postgres().markStream();
        } else if (kind == ConnectorTask.Kind.PUSH) {
            world.postgres().sql("SELECT setval('clock_ms', " + nowMs() + ")");
            requested = rejections.requested();
        }
        worker.step();
        Connector.Problem problem = session.progress().problem();
        if (problem != null && problem.error().equals("internal error")) {
            throw new AssertionError("the step " + kind + " has failed with an internal error, which the log shows");
        }
        rejections.recordRetries(requested);
        if (kind == ConnectorTask.Kind.PULL) {
            rejections.checkNew();
        }
    }

    /** Runs the tasks until they have done what they can without the passing of time, or until the connector halts. */
    void drain() throws SQLException, InterruptedException {
        for (int round = 0; !isHalted(); round++) {
            if (round == ROUNDS_MAX) {
                throw new AssertionError("the connector stalls: " + status());
            }
            boolean wasOpen = areTasksOpen();
            boolean wasIdle = isIdle();
            if (wasIdle || status().progress().state() != Connector.State.COPYING) {
                step(ConnectorTask.Kind.WATCH);
            }
            if (status().progress().state() == Connector.State.FAILING) {
                step(ConnectorTask.Kind.MONITOR);
            }
            step(ConnectorTask.Kind.PUSH);
            wasIdle &= isIdle();
            step(ConnectorTask.Kind.PULL);
            if (wasOpen && wasIdle && areTasksOpen() && isIdle()) {
                return;
            }
        }
    }

    private boolean areTasksOpen() {
        return Stream.of(ConnectorTask.Kind.PULL, ConnectorTask.Kind.PUSH, ConnectorTask.Kind.WATCH)
                .map(session::worker)
                .allMatch(Worker::isOpen);
    }

    private boolean isIdle() {
        return session.progress().state() == Connector.State.STREAMING
                && session.store().checkpoint().get().confirmed().sequence()
                        == session.feed().lastSequence();
    }

    @Override
    public void start(ConnectorSession started) {
        session = started;
    }

    @Override
    public long monotonicMs() {
        return world.clock().monotonicMs();
    }

    @Override
    public long nowMs() {
        return world.clock().wallMs();
    }

    @Override
    public void close() {
        connectors.close();
    }
}
