package io.ibid.cluster.archive;

import io.ibid.cluster.control.ControlRecord;
import io.ibid.cluster.control.ControlState;
import io.ibid.cluster.replica.MemoryLog;
import io.ibid.cluster.replica.Replica;
import io.ibid.cluster.replica.ReplicaObjects;
import io.ibid.cluster.replica.ReplicaStatus;
import io.ibid.core.value.Value;
import io.ibid.peer.engine.Profile;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.backup.BackupSource;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.ReplicaFolder;
import io.ibid.runtime.encryption.EncryptionKey;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.server.database.DatabaseArchive;
import io.ibid.server.database.Databases;
import io.ibid.testkit.Wait;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One server of a cluster with one database, whose log is in memory. */
final class ArchivedReplica implements Replica.Listener, AutoCloseable {
    final MemoryLog.Client log;
    final Replica replica;
    private final String id;
    private final @Nullable ClusterArchive archive;
    private final Host host;

    /**
     * @param first the cluster's first database
     * @param settings null for a server without an archive
     */
    ArchivedReplica(
            DatabaseOptions first,
            String id,
            MemoryLog shared,
            Supplier<ControlState> catalog,
            @Nullable ArchiveSettings settings) {
        this.id = id;
        this.log = shared.client();
        DatabaseOptions options = first.sibling(id);
        for (ControlRecord.Create database : catalog.get().databases()) {
            ReplicaFolder.prepare(
                    first.sibling(database.id()),
                    new ReplicaFolder.Marker("test", database.topic()),
                    database.keyFiles());
        }
        this.host = new Host(options);
        this.archive = settings == null
                ? null
                : new ClusterArchive(settings, first, catalog.get().topics().getFirst(), catalog);
        if (archive != null) {
            archive.start();
            host.attach(archive::add);
            options = archive.recording(options, shared::client);
        }
        this.replica = Replica.open(options, String.valueOf(options.directory()), log, ReplicaObjects.NONE, this);
    }

    static DatabaseOptions first(Path data, @Nullable EncryptionKey key) {
        return new DatabaseOptions(
                        data.resolve(ArchivedServer.MAIN), ArchivedServer.MAIN, Profile.SMALL, true, 2, Map.of())
                .encryptedWith(key);
    }

    static ControlRecord.Create creation(String id) {
        return new ControlRecord.Create(id, id + "-topic", ReplicaFolder.newKeyFiles(id));
    }

    @Override
    public void leading(OpenDatabase database) {
        host.serve(database);
    }

    @Override
    public void steppingDown(OpenDatabase database) {
        host.close();
    }

    @Override
    public void changed(ReplicaStatus status) {}

    void lead() {
        replica.lead();
        Wait.until(replica::status, status -> status.state() == ReplicaStatus.State.LEADING);
    }

    OpenDatabase database() {
        return host.main().open();
    }

    /** Returns the statement's commit. */
    long execute(String statement) {
        try (Execution execution = database().execute(statement, Value.Struct.EMPTY, ExecuteOptions.STANDARD)) {
            return execution.commitId();
        }
    }

    long order(int number) {
        return execute("INSERT INTO orders DOCUMENTS ({'_id': " + number + "})");
    }

    DatabaseArchive archive() {
        return Objects.requireNonNull(Objects.requireNonNull(archive).of(id));
    }

    long neededOffset() {
        return Objects.requireNonNull(archive).neededOffset(id);
    }

    void flush() {
        CompletableFuture<Void> flush = archive().flush();
        Wait.explained(archive()::status).untilTrue(flush::isDone);
        flush.join();
    }

    @Override
    public void close() {
        log.reads = true;
        log.appends = true;
        try (archive) {
            replica.close();
        }
    }

    /** Hosts the database without the features of a server. */
    private static final class Host extends Databases {
        Host(DatabaseOptions options) {
            super(options);
        }

        void serve(OpenDatabase database) {
            host(database);
        }

        @Override
        public Collection<String> ids() {
            return List.of(mainId());
        }

        @Override
        public Map<String, String> unavailable() {
            return Map.of();
        }

        @Override
        protected String spellingOf(String id) {
            return id;
        }

        @Override
        public int dropsOf(String id) {
            return 0;
        }

        @Override
        public boolean isServed(String id) {
            return true;
        }

        @Override
        public String create(String id) {
            throw new UnsupportedOperationException();
        }

        @Override
        public String drop(String id) {
            throw new UnsupportedOperationException();
        }

        @Override
        public List<BackupSource> backupSources() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {
            unhost(mainId());
        }
    }
}
