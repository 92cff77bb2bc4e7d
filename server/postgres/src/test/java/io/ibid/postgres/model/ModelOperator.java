package io.ibid.postgres.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.value.Value;
import io.ibid.postgres.model.WriteOracle.Row;
import io.ibid.postgres.table.TablesEdit;
import io.ibid.server.feed.Connector;
import io.ibid.server.routing.Role;
import java.sql.SQLException;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Causes the outages of both sides, and recovers from them as the manual says. */
final class ModelOperator {
    private enum Outage {
        RESTORE,
        ROLLBACK
    }

    private final ModelWorld world;
    private final WriteOracle oracle;
    private final ModelStore server;
    private final ModelConnector connector;
    private final RejectionOracle rejections;

    /** What has happened since the connector last caught up. Only these may halt it. */
    private final Set<Outage> outages = EnumSet.noneOf(Outage.class);

    private MemoryStorage backup;

    /** Null while PostgreSQL has no snapshot with the present schema. */
    private @Nullable Integer snapshotStep;

    ModelOperator(ModelWorld world, ModelStore server, ModelConnector connector, RejectionOracle rejections) {
        this.world = world;
        this.oracle = world.oracle();
        this.server = server;
        this.connector = connector;
        this.rejections = rejections;
    }

    void restart() {
        switch (world.random().nextInt(3)) {
            case 0 -> {
                oracle.onStep("the connector restarts");
                connector.restart(() -> {});
            }
            case 1 -> {
                oracle.onStep("the server restarts");
                connector.restart(server::restart);
            }
            default -> {
                oracle.onStep("PostgreSQL ends the connections");
                world.postgres().endOtherConnections();
            }
        }
    }

    void backUp() {
        oracle.onStep("the server is backed up");
        backup = server.backUp();
    }

    void restore() throws InterruptedException {
        boolean losesNothing = world.oneIn(2);
        oracle.onStep("the server is restored from its " + (losesNothing ? "archive" : "backup"));
        connector.restart(() -> server.restore(losesNothing ? server.backUp() : backup));
        outages.add(Outage.RESTORE);
        if (!losesNothing) {
            oracle.onRestoreOfBackup();
        }
        allowAddedColumns();
    }

    /** Brings the options up to date, as after a migration, or after a restore of older ones. */
    void allowAddedColumns() throws InterruptedException {
        TablesEdit edit = new TablesEdit(connector.status().settings());
        Value.Struct before = edit.tables();
        world.schema().added.forEach(column -> edit.setSynced("items." + column.name(), true));
        if (!edit.tables().equals(before)) {
            oracle.onStep("the operator allows the columns " + world.schema().added);
            connector
                    .connectors()
                    .update(ModelConnector.NAME, Value.Struct.EMPTY.with("tables", edit.tables()), Role.ADMIN);
            world.postgres().endOtherConnections();
            oracle.onMigration();
        }
    }

    void snapshotOrRollBack() throws SQLException {
        if (snapshotStep == null) {
            oracle.onStep("PostgreSQL's volume is copied");
            world.postgres().server().snapshot();
            snapshotStep = oracle.step();
            return;
        }
        oracle.onStep("PostgreSQL is rolled back");
        oracle.onRollback(snapshotStep, rejections.outcome());
        world.postgres().rollBack(!world.oneIn(4));
        outages.add(Outage.ROLLBACK);
        dropSnapshot();
    }

    void dropSnapshot() {
        snapshotStep = null;
    }

    void loseSlot() throws SQLException {
        oracle.onStep("the slot is lost");
        world.postgres().dropSlots();
        oracle.onResync(false);
    }

    /** After a restore of the server, the manual allows only to keep PostgreSQL. */
    void resync(boolean prefersIbid) throws InterruptedException {
        boolean keepsIbid = prefersIbid && !outages.contains(Outage.RESTORE);
        oracle.onStep("the operator resyncs, and keeps " + (keepsIbid ? "Ibid" : "PostgreSQL"));
        connector.connectors().resync(ModelConnector.NAME, keepsIbid ? Connector.Keep.IBID : Connector.Keep.POSTGRES);
        world.postgres().endOtherConnections();
        oracle.onResync(keepsIbid);
    }

    void resyncIfHalted() throws InterruptedException {
        if (connector.isHalted()) {
            assertThat(outages)
                    .as(
                            "the cause of the halt %s",
                            connector.status().progress().problem())
                    .isNotEmpty();
            resync(outages.contains(Outage.ROLLBACK) && world.oneIn(3));
        }
    }

    /** Lets the connector do what it can, with one resync if it halts. */
    void catchUp() throws SQLException, InterruptedException {
        connector.drain();
        if (connector.isHalted()) {
            resyncIfHalted();
            connector.drain();
            assertThat(connector.status().progress().problem())
                    .as("the problem after a resync")
                    .isNull();
        }
        outages.clear();
        oracle.onStep("the connector has caught up");
        oracle.onCaughtUp();
    }

    void retryAll() throws InterruptedException {
        if (connector.isStreaming()) {
            oracle.onStep("the operator retries all rejections");
            List<Value.Struct> listed = rejections.rejections();
            connector.connectors().unapplied(ModelConnector.NAME).retry(null);
            rejections.recordRetries(listed);
        }
    }

    void giveUp() throws InterruptedException {
        oracle.onStep("the operator gives up the waiting writes");
        connector.connectors().unapplied(ModelConnector.NAME).giveUp(null);
    }

    void evict(String table) {
        List<Value.Struct> documents = server.documents(table);
        if (!documents.isEmpty()) {
            Row row = Row.of(table, world.pick(documents));
            oracle.onStep("the server evicts " + row);
            server.execute("EVICT FROM " + table + " WHERE _id = " + row.id());
            oracle.onEviction(row);
        }
    }
}
