package io.ibid.postgres.store;

import io.ibid.peer.runtime.OpenDatabase;

/** The parts of a connector that Ibid's store holds. Thread-safe. */
public final class ConnectorStore {
    private final OpenDatabase database;
    private final ConnectorFeed events;
    private final StoredConfiguration configuration;
    private final StoredCheckpoint checkpoint;
    private final CheckpointedWriter writer;

    public ConnectorStore(OpenDatabase database, int feed) {
        this.database = database;
        this.events = new ConnectorFeed(database, feed);
        this.configuration = new StoredConfiguration(database.feeds(), feed);
        this.checkpoint = new StoredCheckpoint(database.feeds(), feed, events, configuration);
        this.writer = new CheckpointedWriter(database.feeds(), feed, events, configuration);
    }

    public StoredCheckpoint checkpoint() {
        return checkpoint;
    }

    public CheckpointedWriter writer() {
        return writer;
    }

    public OpenDatabase database() {
        return database;
    }

    public ConnectorFeed feed() {
        return events;
    }

    public StoredConfiguration configuration() {
        return configuration;
    }

    public TableRecords.Repair repairEndingNow() {
        return new TableRecords.Repair(
                database.publishedCommit(), database.clock().wallMs());
    }
}
