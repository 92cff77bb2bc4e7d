package io.ibid.cluster.replica;

import io.ibid.core.query.data.ResultRow;
import io.ibid.core.value.Value;
import io.ibid.peer.engine.Profile;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.ReplicaFolder;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.testkit.Wait;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A replica of the database {@code app}, with the events that its listener has received. */
final class TestReplica implements Replica.Listener, AutoCloseable {

    private static final Value.Struct KEYS = ReplicaFolder.newKeyFiles("app");

    final Replica replica;
    private volatile @Nullable OpenDatabase database;
    private volatile ReplicaStatus.@Nullable State reported;

    TestReplica(Path data, String name, ReplicationLog log) {
        this(data, name, log, ReplicaObjects.NONE);
    }

    TestReplica(Path data, String name, ReplicationLog log, ReplicaObjects objects) {
        Path folder = data.resolve(name);
        ReplicaFolder.prepare(DatabaseOptions.peer(folder, "app"), new ReplicaFolder.Marker("test", log.name()), KEYS);
        this.replica = Replica.open(options(folder), name, log, objects, this);
    }

    static DatabaseOptions options(Path folder) {
        return new DatabaseOptions(folder, "app", Profile.SMALL, true, 2, Map.of());
    }

    @Override
    public void leading(OpenDatabase opened) {
        database = opened;
    }

    @Override
    public void steppingDown(OpenDatabase closing) {
        database = null;
    }

    @Override
    public void changed(ReplicaStatus status) {
        reported = status.state();
    }

    OpenDatabase lead() {
        replica.lead();
        await(ReplicaStatus.State.LEADING);
        return Objects.requireNonNull(database);
    }

    /** Waits until the listener has been notified of a state. */
    ReplicaStatus await(ReplicaStatus.State state) {
        await(() -> reported == state && replica.status().state() == state);
        return replica.status();
    }

    void await(BooleanSupplier condition) {
        Wait.explained(replica::status).untilTrue(condition::getAsBoolean);
    }

    StoreHash hash() {
        return replica.hash(Wait.LIMIT);
    }

    static List<ResultRow> run(OpenDatabase database, String statement) {
        try (Execution execution = database.execute(statement, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
            return execution.rest();
        }
    }

    static void insert(OpenDatabase database, Object id) {
        run(database, "INSERT INTO things DOCUMENTS ({'_id': '" + id + "', 'n': 1})");
    }

    static int count(OpenDatabase database) {
        return run(database, "SELECT _id FROM things").size();
    }

    @Override
    public void close() {
        replica.close();
    }
}
