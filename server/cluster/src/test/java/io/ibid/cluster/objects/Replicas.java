package io.ibid.cluster.objects;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.cluster.ClusterKey;
import io.ibid.cluster.KafkaSettings;
import io.ibid.cluster.TestKafka;
import io.ibid.cluster.control.Topics;
import io.ibid.cluster.replica.KafkaLog;
import io.ibid.cluster.replica.Replica;
import io.ibid.cluster.replica.ReplicaStatus;
import io.ibid.cluster.replica.StoreHash;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.ReplicaFolder;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.testkit.Wait;
import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/** Replicas on a real broker and a shared folder, without placement and HTTP. The list of databases is in memory. */
final class Replicas implements Join.Cluster, AutoCloseable {

    static final byte[] LARGE_CONTENT = new byte[300_000];

    static {
        new Random(1).nextBytes(LARGE_CONTENT);
    }

    private record Listed(String topic, Value.Struct keyFiles) {}

    final Set<String> createdTopics = new HashSet<>();

    private final Path root;
    private final ClusterKey key = ClusterKey.random();
    private final KafkaSettings kafka = KafkaSettings.of(TestKafka.bootstrap());
    private final Topics topics = new Topics(kafka, key);
    private final Agreement agreement = new MemoryAgreement();
    private final Map<String, Listed> databases = new HashMap<>();
    private final Deque<Runnable> closings = new ArrayDeque<>();

    Replicas(Path root) {
        this.root = root;
    }

    ClusterObjects objects(Duration checkpointInterval) {
        return objectsWith(ObjectStoreSettings.folder(root.resolve("objects"), checkpointInterval));
    }

    ClusterObjects objectsWith(ObjectStoreSettings settings) {
        ClusterObjects objects = ClusterObjects.open(settings, key, kafka, agreement, false);
        closings.push(objects::close);
        return objects;
    }

    Path objectsOf(String id) {
        return root.resolve("objects").resolve(key.clusterId()).resolve(topicOf(id));
    }

    DatabaseOptions options(String server, String id) {
        return DatabaseOptions.server(root.resolve(server).resolve(id), id);
    }

    void create(String id) {
        databases.put(id, new Listed(createTopic(id), ReplicaFolder.newKeyFiles(id)));
    }

    @Override
    public String topicOf(String id) {
        return databases.containsKey(id) ? databases.get(id).topic() : null;
    }

    @Override
    public String createTopic(String id) {
        String topic = topics.createFor(id);
        createdTopics.add(topic);
        return topic;
    }

    @Override
    public void inheritDrops(String databaseId, int count) {}

    @Override
    public void deleteTopic(String topic) {
        topics.delete(List.of(topic));
        createdTopics.remove(topic);
    }

    @Override
    public boolean publish(String id, String topic, Path folder, DataCipher cipher) {
        return databases.putIfAbsent(id, new Listed(topic, ReplicaFolder.keyFiles(folder, id, cipher))) == null;
    }

    /** Waits until the log no longer has the offset. */
    void awaitTrimmed(String id, long offset, Runnable meanwhile) {
        try (Admin admin = Admin.create(kafka.admin("test"))) {
            Wait.until("the trimming of offset " + offset, () -> {
                meanwhile.run();
                return logStart(admin, id) > offset;
            });
        }
    }

    private long logStart(Admin admin, String id) {
        TopicPartition partition = new TopicPartition(topicOf(id), 0);
        try {
            return admin.listOffsets(Map.of(partition, OffsetSpec.earliest()))
                    .partitionResult(partition)
                    .get()
                    .offset();
        } catch (ExecutionException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    Server start(String server, String id, ClusterObjects objects) {
        Listed listed = databases.get(id);
        DatabaseOptions options = options(server, id);
        ReplicaFolder.prepare(options, new ReplicaFolder.Marker(key.clusterId(), listed.topic()), listed.keyFiles());
        Server started = new Server(server, options, listed.topic(), objects);
        closings.push(started::close);
        return started;
    }

    /** One database on one server. */
    final class Server implements Replica.Listener, AutoCloseable {
        final DatabaseOptions options;
        final DatabaseObjects objects;
        final Replica replica;
        private volatile OpenDatabase database;

        Server(String name, DatabaseOptions options, String topic, ClusterObjects cluster) {
            this.options = options;
            this.objects = cluster.forDatabase(options, topic);
            this.replica = Replica.open(options, name, new KafkaLog(kafka, key, topic), objects, this);
            objects.start(replica, () -> Long.MAX_VALUE);
        }

        OpenDatabase lead() {
            Wait.until("a term", () -> {
                assertThat(replica.status().state())
                        .as("%s", replica.status())
                        .isNotEqualTo(ReplicaStatus.State.FAILED);
                replica.lead();
                return database != null;
            });
            return database;
        }

        StoreHash hash() {
            return replica.hash(Wait.LIMIT);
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
        public void changed(ReplicaStatus status) {}

        @Override
        public void close() {
            objects.close();
            replica.close();
        }
    }

    /** A leader may write by itself, so the hashes are compared once their versions are equal. */
    static void assertSameStore(Server first, Server second) {
        Wait.until("equal versions", () -> {
            StoreHash one = first.hash();
            StoreHash other = second.hash();
            if (one.version() == other.version()) {
                assertThat(one).isEqualTo(other);
            }
            return one.version() == other.version();
        });
    }

    static void insert(OpenDatabase database) {
        database.execute("INSERT INTO notes DOCUMENTS ({'n': 1})", Value.Struct.EMPTY, ExecuteOptions.STANDARD)
                .close();
    }

    static int count(OpenDatabase database) {
        try (Execution rows = database.execute("SELECT * FROM notes", Value.Struct.EMPTY, ExecuteOptions.STANDARD)) {
            return rows.rest().size();
        }
    }

    static AttachmentId attach(OpenDatabase database) {
        try (HeldBlob content = database.attachments().add(new ByteArrayInputStream(LARGE_CONTENT))) {
            return content.id();
        }
    }

    static void assertAttached(OpenDatabase database, AttachmentId id) {
        try (HeldBlob content = database.attachments().find(id).orElseThrow()) {
            assertThat(content.read(0, LARGE_CONTENT.length)).isEqualTo(LARGE_CONTENT);
        }
    }

    @Override
    public void close() {
        closings.forEach(Runnable::run);
        topics.delete(createdTopics);
        topics.close();
    }
}
