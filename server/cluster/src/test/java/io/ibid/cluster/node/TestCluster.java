package io.ibid.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.cluster.ClusterKey;
import io.ibid.cluster.KafkaErrors;
import io.ibid.cluster.KafkaSettings;
import io.ibid.cluster.control.Topics;
import io.ibid.cluster.objects.ObjectStoreSettings;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/** Servers of a new cluster in this JVM. Closing it stops them and deletes its topics. */
final class TestCluster implements AutoCloseable {
    static final String OPERATOR_KEY = "0123456789abcdef";

    final ClusterKey key = ClusterKey.random();
    final KafkaSettings kafka;

    private final Path root;
    private final HttpClient client = HttpClient.newHttpClient();
    private final List<Node> running = new CopyOnWriteArrayList<>();

    TestCluster(Path root, KafkaSettings kafka) {
        this.root = root;
        this.kafka = kafka;
    }

    NodeOptions options(String name, String database) {
        DatabaseOptions main = DatabaseOptions.server(root.resolve(name).resolve(database), database);
        ObjectStoreSettings objects = ObjectStoreSettings.folder(root.resolve("objects"), Duration.ofMinutes(10));
        return new NodeOptions(kafka, key, main, name, objects, NodeOptions.Upstream.NONE);
    }

    Node start(String name) {
        return start(options(name, "demo"), OPERATOR_KEY);
    }

    Node start(NodeOptions options, @Nullable String operatorKey) {
        ClusterNode node = ClusterNode.open(options);
        Server server;
        try {
            server = Server.start(
                    node,
                    new ServerOptions("127.0.0.1", 0)
                            .operatorKey(operatorKey)
                            .extraMeters(node.meters())
                            .archive(node.archive()));
        } catch (RuntimeException e) {
            node.close();
            throw e;
        }
        Node started = new Node(node, server);
        running.add(started);
        try {
            node.awaitReady(server);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
        return started;
    }

    List<String> topics() {
        try (Topics topics = new Topics(kafka, key)) {
            return topics.names().stream()
                    .filter(name -> name.contains(key.clusterId()))
                    .toList();
        }
    }

    void setRetention(String topic) throws Exception {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        AlterConfigOp oneDay = new AlterConfigOp(new ConfigEntry("retention.ms", "86400000"), AlterConfigOp.OpType.SET);
        try (Admin admin = Admin.create(kafka.admin("test"))) {
            admin.incrementalAlterConfigs(Map.of(resource, List.of(oneDay)))
                    .all()
                    .get();
            Wait.until(
                    () -> KafkaErrors.await(
                                    admin.describeConfigs(List.of(resource)).all())
                            .get(resource),
                    config -> config.get("retention.ms").value().equals("86400000"));
        }
    }

    void deleteTopics() {
        try (Topics topics = new Topics(kafka, key)) {
            topics.delete(topics());
        }
    }

    @Override
    public void close() {
        running.forEach(Node::stop);
        client.shutdownNow();
        deleteTopics();
    }

    static List<Value.Struct> rows(Value.Struct parent, String name) {
        return ((Value.Array) parent.get(name))
                .elements().stream().map(Value.Struct.class::cast).toList();
    }

    final class Node {
        final ClusterNode node;
        final Server server;

        Node(ClusterNode node, Server server) {
            this.node = node;
            this.server = server;
        }

        HttpResponse<String> send(String method, String path, String body, String apiKey) {
            return send(method, path, "application/json", body, apiKey);
        }

        HttpResponse<String> send(String method, String path, String contentType, String body, String apiKey) {
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + path))
                    .header("Authorization", "Bearer " + apiKey)
                    .header("Content-Type", contentType)
                    .method(method, HttpRequest.BodyPublishers.ofString(body))
                    .build();
            try {
                return client.send(request, HttpResponse.BodyHandlers.ofString());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }

        /** Repeats the request while the cluster is unavailable, as it may be on a busy machine. */
        HttpResponse<String> call(String method, String path, String body) {
            return Wait.until(() -> send(method, path, body, OPERATOR_KEY), response -> response.statusCode() < 503);
        }

        Value.Struct json(String method, String path, String body) {
            HttpResponse<String> response = call(method, path, body);
            assertThat(response.statusCode()).as(response.body()).isBetween(200, 201);
            return (Value.Struct) Json.parse(response.body());
        }

        void create(String database) {
            assertThat(call("POST", "/api/v5/databases", "{\"id\": \"" + database + "\", \"restore\": true}")
                            .statusCode())
                    .isIn(201, 409);
        }

        /** The statement must be safe to repeat. */
        List<Value.Struct> execute(String database, String statement) {
            String body = Json.write(Value.Struct.of(Map.of("statement", Value.of(statement))));
            return rows(json("POST", "/" + database + "/api/v5/store/execute", body), "items");
        }

        void put(String database, String id) {
            execute(database, "INSERT INTO things DOCUMENTS ({'_id': '" + id + "'}) ON ID CONFLICT DO NOTHING");
        }

        List<String> ids(String database) {
            return execute(database, "SELECT _id FROM things").stream()
                    .map(row -> ((Value.Text) row.get("_id")).value())
                    .toList();
        }

        /** How many databases each server leads, in ascending order. */
        List<Integer> loads() {
            return rows(json("GET", "/api/v5/cluster", ""), "servers").stream()
                    .map(row -> ((Value.Array) row.get("leads")).elements().size())
                    .sorted()
                    .toList();
        }

        /** As SIGTERM does. */
        void stop() {
            running.remove(this);
            try (node;
                    server) {
                server.drain(Duration.ZERO, Duration.ofSeconds(15));
            }
        }
    }
}
