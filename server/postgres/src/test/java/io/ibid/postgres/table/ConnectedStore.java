package io.ibid.postgres.table;

import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.server.feed.Connector;
import io.ibid.server.feed.ConnectorStatus;
import io.ibid.server.feed.Connectors;
import io.ibid.server.feed.FeedHosts;
import io.ibid.server.routing.Role;
import io.ibid.testkit.Wait;
import java.nio.file.Path;
import java.util.List;

/** A server's store with the connector of a {@link TestDatabase}. */
public final class ConnectedStore implements AutoCloseable {
    private final OpenDatabase store;
    private final Connectors connectors;

    /** Opens the folder, and creates the connector unless the folder has it. */
    public ConnectedStore(Path folder, Value.Struct request) throws InterruptedException {
        store = OpenDatabase.open(DatabaseOptions.server(folder, "demo"));
        connectors = new Connectors(store, () -> new FeedHosts(List.of("*")));
        if (connectors.list().isEmpty()) {
            connectors.create(request, Role.ADMIN);
        }
    }

    public ConnectorStatus status() {
        return connectors.show("shop");
    }

    /** Waits until the copy has ended, and PostgreSQL has confirmed all changes. */
    public void settle() {
        Wait.until(
                this::status,
                status -> status.progress().state() == Connector.State.STREAMING && status.pendingEvents() == 0);
    }

    public void startResync(Connector.Keep keep) throws InterruptedException {
        connectors.resync("shop", keep);
    }

    public void resync(Connector.Keep keep) throws InterruptedException {
        startResync(keep);
        settle();
    }

    public List<Value> execute(String dql) {
        try (Execution execution = store.execute(dql, Value.Struct.EMPTY, ExecuteOptions.STANDARD)) {
            return execution.rest().stream().<Value>map(row -> row.value()).toList();
        }
    }

    /** Deletes the connector with its slot, and closes the store. */
    @Override
    public void close() {
        try (OpenDatabase closedStore = store;
                Connectors closedConnectors = connectors) {
            connectors.delete("shop", true);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
