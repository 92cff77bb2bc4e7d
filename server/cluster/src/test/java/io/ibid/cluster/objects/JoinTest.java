package io.ibid.cluster.objects;

import static io.ibid.cluster.objects.Replicas.assertAttached;
import static io.ibid.cluster.objects.Replicas.assertSameStore;
import static io.ibid.cluster.objects.Replicas.attach;
import static io.ibid.cluster.objects.Replicas.count;
import static io.ibid.cluster.objects.Replicas.insert;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.cluster.replica.ConfirmedSnapshot;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.StoreId;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.backup.BackupSource;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.server.backup.BackupFile;
import io.ibid.server.backup.BackupWriter;
import io.ibid.server.backup.Restore;
import io.ibid.server.database.LocalDatabases;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A single server with the databases main and shop joins a cluster. */
@Tag("slow")
class JoinTest {
    private static final Duration RARELY = Duration.ofDays(1);

    @TempDir
    Path folder;

    private Replicas cluster;
    private DatabaseOptions main;
    private AttachmentId attachment;

    /** Stands in for the death of the process: the code under test catches no errors. */
    private static final class Crash extends Error {}

    @BeforeEach
    void runSingleServer() {
        cluster = new Replicas(folder);
        main = cluster.options("single", "main");
        // A command has created the main database, so it has sorted files. The other folders get RocksDB.
        OpenDatabase.open(DatabaseOptions.peer(main.directory(), "main")).close();
        try (OpenDatabase database = OpenDatabase.open(main);
                LocalDatabases databases = new LocalDatabases(database)) {
            insert(database);
            OpenDatabase shop = databases.require(databases.create("shop")).open();
            insert(shop);
            attachment = attach(shop);
        }
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private static StoreId storeId(DatabaseOptions options) {
        try (DatabaseDirectory directory = new DatabaseDirectory(options);
                Snapshot snapshot = directory.durable().snapshot()) {
            return Metadata.identity(snapshot).storeId();
        }
    }

    private static StoreId storeId(Replicas.Server server) {
        try (ConfirmedSnapshot state = server.replica.confirmedSnapshot(Wait.LIMIT)) {
            return Metadata.identity(state.snapshot()).storeId();
        }
    }

    /** The cluster, with a call of the observer before and after each step. */
    private Join.Cluster observed(Consumer<String> observer) {
        return new Join.Cluster() {
            @Override
            public String topicOf(String id) {
                return cluster.topicOf(id);
            }

            @Override
            public void inheritDrops(String id, int count) {
                cluster.inheritDrops(id, count);
            }

            @Override
            public String createTopic(String id) {
                observer.accept("shipping " + id);
                return cluster.createTopic(id);
            }

            @Override
            public void deleteTopic(String topic) {
                cluster.deleteTopic(topic);
            }

            @Override
            public boolean publish(String id, String topic, Path from, DataCipher cipher) {
                observer.accept("publishing " + id);
                boolean hasWon = cluster.publish(id, topic, from, cipher);
                observer.accept("published " + id);
                return hasWon;
            }
        };
    }

    private void crashAt(String step, ClusterObjects objects) {
        Join.Cluster crashing = observed(reached -> {
            if (reached.equals(step)) {
                throw new Crash();
            }
        });
        assertThatThrownBy(() -> Join.run(main, objects, crashing)).as(step).isInstanceOf(Crash.class);
    }

    private void assertStillSingle() {
        for (DatabaseOptions options : List.of(main, main.sibling("shop"))) {
            try (OpenDatabase database = OpenDatabase.open(options)) {
                assertThat(count(database)).isEqualTo(1);
            }
        }
    }

    @Test
    void aJoinSurvivesACrashAtEachStepAndKeepsTheStoreId() {
        StoreId before = storeId(main.sibling("shop"));
        ClusterObjects objects = cluster.objects(RARELY);

        crashAt("shipping shop", objects);
        try (OpenDatabase aloneAgain = OpenDatabase.open(main)) {
            insert(aloneAgain);
        }
        crashAt("published main", objects);
        crashAt("publishing shop", objects);
        crashAt("published shop", objects);
        Join.run(main, objects, cluster);
        Join.run(main, objects, observed(step -> assertThat(step).isNull()));

        Replicas.Server shop = cluster.start("other", "shop", objects);
        assertSameStore(cluster.start("single", "shop", objects), shop);
        assertAttached(shop.lead(), attachment);
        assertThat(storeId(shop)).isEqualTo(before);
        assertThat(count(cluster.start("single", "main", objects).lead())).isEqualTo(2);
    }

    @Test
    @Tag("long")
    void aTakenIdRefusesAllDatabasesAndLeavesNothingBehind() {
        ClusterObjects objects = cluster.objects(RARELY);
        Join.Cluster racing = observed(step -> {
            if (step.equals("shipping shop")) {
                cluster.create("shop");
            }
        });

        for (int start = 0; start < 2; start++) {
            assertThatThrownBy(() -> Join.run(main, objects, racing))
                    .hasMessageContainingAll(
                            main.sibling("shop").directory().toString(), "already has a database shop");
        }

        assertThat(cluster.createdTopics).containsExactly(cluster.topicOf("shop"));
        assertThat(cluster.topicOf("main")).isNull();
        assertStillSingle();
    }

    @Test
    @Tag("long")
    void aBackupOfFollowersRestoresIntoASingleServerAndIntoAnotherCluster() throws IOException {
        StoreId original = storeId(main);
        ClusterObjects objects = cluster.objects(RARELY);
        Join.run(main, objects, cluster);
        cluster.create("later");
        insert(cluster.start("single", "later", objects).lead());
        List<DatabaseObjects> followers = List.of("later", "main", "shop").stream()
                .map(id -> cluster.start("follower", id, objects).objects)
                .toList();

        Path file = folder.resolve("backup");
        List<BackupSource> sources = ClusterBackup.sources("main", followers);
        try (OutputStream out = Files.newOutputStream(file)) {
            BackupWriter.write(sources, out);
        } finally {
            sources.forEach(BackupSource::close);
        }
        try (BackupFile backup = BackupFile.open(file, null)) {
            Restore.run(backup, folder.resolve("alone"), Restore.OnDamage.REFUSE);
            Restore.run(backup, folder.resolve("second/restored"), Restore.OnDamage.REFUSE);
        }

        try (OpenDatabase database = OpenDatabase.open(cluster.options("alone", "main"));
                LocalDatabases databases = new LocalDatabases(database)) {
            databases.start();
            assertThat(count(databases.require("later").open())).isEqualTo(1);
            assertAttached(databases.require("shop").open(), attachment);
        }
        try (Replicas second = new Replicas(folder.resolve("second"))) {
            ClusterObjects secondObjects = second.objects(RARELY);
            Join.run(second.options("restored", "main"), secondObjects, second);
            Replicas.Server restored = second.start("other", "main", secondObjects);
            assertThat(count(restored.lead())).isEqualTo(1);
            assertThat(storeId(restored)).isNotEqualTo(original);
            assertThat(second.topicOf("later")).isNotNull();
        }
    }
}
