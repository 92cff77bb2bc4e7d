package io.ibid.postgres.session;

import static io.ibid.postgres.store.ConnectorThreshold.CONNECTOR_CATALOG_POLL_MS;
import static io.ibid.postgres.store.ConnectorThreshold.CONNECTOR_HEARTBEAT_MS;

import io.ibid.postgres.store.WithdrawnFields;
import io.ibid.postgres.table.Table;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Polls the catalog, since a migration leaves no trace in the replication stream. Confined to its worker's thread. */
public final class CatalogWatch implements ConnectorTask {
    private final ConnectorSession session;
    private final Worker worker;
    private final Connection sql;

    /** By collection, the catalog's version at the last attempt to publish a replacement of its table. */
    private final Map<String, String> declined = new HashMap<>();

    /** By collection, the fields that were last removed from the rejections. */
    private Map<String, Set<String>> withdrawn = Map.of();

    public CatalogWatch(ConnectorSession session, Worker worker) throws SQLException, InterruptedException {
        this.session = session;
        this.worker = worker;
        this.sql = worker.own(session.connect());
    }

    @Override
    public void step() throws SQLException, InterruptedException {
        session.requireAllowed();
        Map<String, Table> current;
        try {
            session.requireAsynchronous(sql);
            current = session.reloadTables(sql);
        } catch (StreamOutage outage) {
            session.restartPull(); // the stream itself need not notice an outage
            throw outage;
        }
        session.followed().publishReplacements(sql, declined);
        if (session.store().configuration().tables().rereads().keySet().stream().anyMatch(current::containsKey)) {
            session.positions().heartbeat(sql); // wakes the pull, which runs the backfill
        }
        withdrawFields(current);
        worker.onSuccess();
    }

    private void withdrawFields(Map<String, Table> tables) throws InterruptedException {
        Map<String, Set<String>> due = tables.values().stream()
                .filter(table -> !table.withdrawnFields().isEmpty())
                .collect(Collectors.toMap(Table::collection, Table::withdrawnFields));
        if (!withdrawn.entrySet().containsAll(due.entrySet())) {
            WithdrawnFields.removeFromRejections(session.store().database(), due);
        }
        withdrawn = due;
    }

    @Override
    public void awaitWork() throws InterruptedException {
        Thread.sleep(CONNECTOR_HEARTBEAT_MS.cap(CONNECTOR_CATALOG_POLL_MS.value()));
    }
}
