package io.ibid.cluster.node;

import static io.ibid.cluster.node.TestCluster.OPERATOR_KEY;
import static io.ibid.cluster.node.TestCluster.rows;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.cluster.ClusterKey;
import io.ibid.cluster.KafkaSettings;
import io.ibid.cluster.TestKafka;
import io.ibid.cluster.control.Topics;
import io.ibid.cluster.node.TestCluster.Node;
import io.ibid.cluster.objects.ObjectStoreSettings;
import io.ibid.cluster.placement.Membership;
import io.ibid.cluster.placement.ServerInfo;
import io.ibid.cluster.placement.Standing;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.peer.encryption.JcaProvider;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.Inspection;
import io.ibid.peer.transport.tls.PeerCredential;
import io.ibid.peer.transport.tls.Pem;
import io.ibid.runtime.encryption.EncryptionKey;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.Logins;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.testkit.Planted;
import io.ibid.testkit.Wait;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.crypto.SecretKey;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whole servers in one JVM, on a real broker. */
@Tag("slow")
class ClusterNodeTest {
    @TempDir
    Path root;

    private TestCluster cluster;

    @BeforeEach
    void connect() {
        // No server dies here, so a busy machine need not look like a failure.
        Map<String, String> patient = Map.of("session.timeout.ms", "20000", "default.api.timeout.ms", "60000");
        cluster = new TestCluster(root, KafkaSettings.of(TestKafka.bootstrap(), patient));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void databases_follow_servers_that_join_or_leave() {
        Node a = cluster.start("a");
        a.create("shop");
        a.put("demo", "first");
        a.put("shop", "first");

        Node b = cluster.start("b");
        Wait.until(b::loads, List.of(1, 1)::equals);
        b.put("demo", "second");
        b.put("shop", "second");
        Value.Struct status =
                Wait.until(() -> a.json("GET", "/api/v5/cluster?hashes=true", ""), ClusterNodeTest::hasEqualHashes);
        assertThat(status.get("warnings").toString()).contains("only one broker", "min.insync.replicas=1");
        assertThat(b.call("GET", "/metrics", "").body())
                .contains("ibid_cluster_servers ", "ibid_cluster_lag_records{database=\"shop\"}");

        a.stop();
        Wait.until(b::loads, List.of(2)::equals);
        assertThat(b.ids("demo")).containsExactlyInAnyOrder("first", "second");
        assertThat(b.ids("shop")).containsExactlyInAnyOrder("first", "second");

        assertThat(b.call("DELETE", "/api/v5/databases/demo", "").statusCode()).isEqualTo(409);
        assertThat(b.call("DELETE", "/api/v5/databases/shop", "").statusCode()).isIn(200, 404);
        Wait.until(() -> Files.exists(root.resolve("b/shop")), exists -> !exists);
        Wait.until(cluster::topics, topics -> topics.size() == 2);
        b.create("shop");
        b.put("shop", "third");

        // This server missed the drop, and still has the folder of the first shop.
        Node returned = cluster.start("a");
        Wait.until(() -> returned.json("GET", "/api/v5/cluster?hashes=true", ""), ClusterNodeTest::hasEqualHashes);
        assertThat(returned.ids("shop")).containsExactly("third");
    }

    @Test
    @Tag("long")
    void a_key_rotation_holds_across_the_cluster() throws IOException {
        String authority = "/api/v5/auth/authority";
        Node a = cluster.start("a");
        Node b = cluster.start("b");
        Value.Struct rotated = b.json("POST", authority + "/rotate", "");
        for (Node node : List.of(a, b)) {
            Wait.until(() -> listenerAuthority(node), rotated.get("certificate")::equals);
        }
        List<SecretKey> secrets = discoverySecrets(a);
        a.stop();
        assertThat(b.json("GET", authority, "")).isEqualTo(rotated);
        assertThat(discoverySecrets(b)).hasSize(2).isEqualTo(secrets);
        Value.Struct retired = b.json("POST", authority + "/retire", "");

        Node returned = cluster.start("a");
        assertThat(listenerAuthority(returned)).isEqualTo(rotated.get("certificate"));
        b.stop();
        assertThat(returned.json("GET", authority, "")).isEqualTo(retired);
    }

    @Test
    @Tag("long")
    void a_joining_server_stores_its_replica_encrypted() {
        String secret = "planted-secret";
        NodeOptions first = encrypted("a");
        String photo;
        try (OpenDatabase single = OpenDatabase.open(first.main());
                HeldBlob content = single.attachments()
                        .add(new ByteArrayInputStream(secret.repeat(21_000).getBytes(UTF_8)))) {
            photo = content.id().toString();
        }
        Node a = cluster.start(first, TestCluster.OPERATOR_KEY);
        a.create("shop");
        a.put("shop", secret);
        Node b = cluster.start(encrypted("b"), TestCluster.OPERATOR_KEY);
        a.stop();
        assertThat(b.ids("shop")).containsExactly(secret);
        assertThat(b.call("GET", "/api/v5/attachments/" + photo, "").body()).isEqualTo(secret.repeat(21_000));
        assertThat(b.call("GET", "/api/v5/backup", "").body())
                .contains("ibid_encryption", "shop/store", "ibid backup sha256");
        for (String server : List.of("a", "b")) {
            assertThat(Planted.filesWith(root.resolve(server), secret, photo, "PRIVATE KEY"))
                    .isEmpty();
        }
        assertThatThrownBy(() -> cluster.start("a")).hasMessageContaining("--encryption-key");
    }

    private NodeOptions encrypted(String name) {
        DatabaseOptions main = cluster.options(name, "demo")
                .main()
                .encryptedWith(new EncryptionKey(JcaProvider.INSTANCE, JcaProvider.INSTANCE.randomBytes(32)));
        ObjectStoreSettings objects = ObjectStoreSettings.folder(root.resolve("objects"), Duration.ofMinutes(10));
        return new NodeOptions(cluster.kafka, cluster.key, main, name, objects, NodeOptions.Upstream.NONE);
    }

    @Test
    @Tag("long")
    void the_limits_of_a_database_hold_at_every_server() throws Exception {
        Node a = cluster.start("a");
        a.create("shop");
        Node b = cluster.start("b");
        Wait.until(b::loads, List.of(1, 1)::equals);
        a.execute("shop", "CREATE INDEX IF NOT EXISTS by_k ON orders (k)");
        a.execute(
                "shop",
                IntStream.range(0, 500)
                        .mapToObj(i -> "({'_id': " + i + ", 'k': 1})")
                        .collect(Collectors.joining(
                                ",", "INSERT INTO orders DOCUMENTS ", " ON ID CONFLICT DO NOTHING")));
        String limits = "/shop/api/v5/limits";
        String execute = "/shop/api/v5/store/execute";
        b.json("POST", limits, "{\"runningStatements\": 2}");
        String noisy = createKey(a, "noisy");
        String join = "{\"statement\": \"SELECT COUNT(*) FROM orders a JOIN orders b ON b.k = a.k"
                + " JOIN orders c ON c.k = b.k JOIN orders d ON d.k = c.k\"}";
        List<CompletableFuture<Integer>> joins = Stream.of(a, b, a, b, a, b)
                .map(node -> CompletableFuture.supplyAsync(
                        () -> node.send("POST", execute, join, noisy).statusCode(), Thread::startVirtualThread))
                .toList();
        String fourWait = "admission_held{database=\"shop\",resource=\"waiting_statements\"} 4.0";
        Node leader = Wait.until(
                        () -> Stream.of(a, b)
                                .filter(node ->
                                        node.call("GET", "/metrics", "").body().contains(fourWait))
                                .findAny(),
                        Optional::isPresent)
                .orElseThrow();
        Node follower = leader.equals(a) ? b : a;
        leader.put("demo", "of a neighbour");
        follower.put("shop", "of the operator");
        assertThat(joins).noneMatch(CompletableFuture::isDone);
        follower.json("DELETE", "/shop/api/v5/keys/noisy", "");
        assertThat(joins).map(CompletableFuture::join).containsOnly(401);

        String limited = createKey(follower, "limited");
        follower.json("POST", limits, "{\"keyRate\": \"1/h\"}");
        String lookup = "{\"statement\": \"SELECT * FROM things\"}";
        assertThat(leader.send("POST", execute, lookup, limited).statusCode()).isEqualTo(200);
        HttpResponse<String> forwarded = follower.send("POST", execute, lookup, limited);
        assertThat(forwarded.statusCode()).isEqualTo(429);
        assertThat(forwarded.headers().firstValue("Retry-After")).isPresent();

        leader.stop();
        Wait.until(() -> follower.send("POST", execute, lookup, limited).statusCode() == 429);
        follower.json("POST", limits, "{\"diskBytes\": 1}");
        String insert = "{\"statement\": \"INSERT INTO things DOCUMENTS ({'n': 1})\"}";
        Wait.until(() -> follower.send("POST", execute, insert, OPERATOR_KEY).statusCode() == 507);
        follower.put("demo", "beside a full database");
    }

    private static String createKey(Node node, String name) {
        String body = "{\"name\": \"" + name + "\", \"role\": \"read\"}";
        return ((Value.Text) node.json("POST", "/shop/api/v5/keys", body).get("key")).value();
    }

    /** Returns the discovery secrets that a device gets with a login at this server. */
    private static List<SecretKey> discoverySecrets(Node node) throws IOException {
        try (OpenDatabase device = OpenDatabase.open(DatabaseOptions.peer(null, "demo"))) {
            PeerCredential login = (PeerCredential) device.sync()
                    .logins()
                    .login(ServerAddress.parse("http://127.0.0.1:" + node.server.port()), Logins.DEVELOPMENT, "token")
                    .certified();
            assertThat(login.discoverySecret()).isNotNull();
            return login.discoverySecrets();
        }
    }

    private static Value listenerAuthority(Node node) {
        List<String> seen = new CopyOnWriteArrayList<>();
        node.server.followAuthority(certificate -> seen.add(Pem.of(certificate)));
        return Value.of(seen.getFirst());
    }

    static boolean hasEqualHashes(Value.Struct status) {
        return rows(status, "databases").stream().allMatch(database -> {
            List<Value> hashes = rows(database, "replicas").stream()
                    .map(replica -> replica.get("hash"))
                    .toList();
            return hashes.size() == 2
                    && hashes.getFirst() instanceof Value.Text
                    && hashes.getFirst().equals(hashes.getLast());
        });
    }

    @Test
    @Tag("long")
    void all_servers_share_one_operator_key() {
        Node a = cluster.start(cluster.options("a", "demo"), null);
        String generated = a.server.generatedApiKey();
        Node b = cluster.start(cluster.options("b", "demo"), null);
        assertThat(b.server.generatedApiKey()).isNull();
        assertThat(b.send("GET", "/api/v5/cluster", "", generated).statusCode()).isEqualTo(200);

        b.stop();
        cluster.start("b");

        Wait.until(() -> a.send("GET", "/api/v5/cluster", "", OPERATOR_KEY).statusCode(), status -> status == 200);
        assertThat(Wait.until(
                        () -> a.send("GET", "/api/v5/cluster", "", generated).statusCode(), status -> status < 500))
                .isEqualTo(401);
    }

    @Test
    void a_server_whose_replica_fails_forwards_to_another() {
        NodeOptions sound = cluster.options("b", "demo");
        NodeOptions.Upstream failing = new NodeOptions.Upstream(List.of(), database -> {
            throw new IbidException(ErrorCode.STORE_BACKEND, "the disk is full");
        });
        Node a = cluster.start("a");
        Node b = cluster.start(
                new NodeOptions(sound.kafka(), sound.key(), sound.main(), "b", sound.objectStore(), failing),
                OPERATOR_KEY);

        a.stop();
        Wait.until(() -> b.call("GET", "/api/v5/cluster", "").body(), status -> status.contains("the disk is full"));
        cluster.start("a");

        b.put("demo", "forwarded");
        assertThat(b.ids("demo")).containsExactly("forwarded");
    }

    @Test
    void a_server_stays_out_of_a_cluster_with_a_member_before_0_6_0() {
        Node a = cluster.start("a");
        ServerInfo old = new ServerInfo("old", "127.0.0.1:1", "http://127.0.0.1:1", "demo", "0.5.0");
        String remedy = "The server old of this cluster runs a release before 0.6.0";
        try (Topics topics = new Topics(cluster.kafka, cluster.key);
                Membership member =
                        new Membership(cluster.kafka, cluster.key, topics.control(), old, new NoReplicas())) {
            Wait.until(() -> a.call("GET", "/api/v5/cluster", "").body(), status -> status.contains(remedy));

            assertThatThrownBy(() -> cluster.start("b")).hasMessageContaining(remedy);
        }
    }

    private record NoReplicas() implements Membership.Replicas {
        @Override
        public Map<String, Standing> standings() {
            return Map.of();
        }

        @Override
        public void lead(Set<String> topics) {}
    }

    @Test
    void a_start_that_would_harm_the_cluster_or_the_folder_is_refused() throws Exception {
        NodeOptions options = cluster.options("a", "demo");
        Node a = cluster.start("a");
        a.put("demo", "kept");
        assertRefused(options, "in use");
        a.stop();

        assertRefused(cluster.options("b", "dmeo"), "the cluster has no database dmeo, only demo", "--database demo");
        assertRefused(cluster.options("b", "DEMO"), "--database demo");
        DatabaseOptions empty = cluster.options("c", "demo").main();
        assertRefused(
                new NodeOptions(
                        cluster.kafka,
                        ClusterKey.random(),
                        empty,
                        "c",
                        options.objectStore(),
                        options.upstream(),
                        null,
                        false),
                "fits no cluster",
                "--new-cluster");
        assertRefused(
                new NodeOptions(
                        cluster.kafka,
                        ClusterKey.random(),
                        options.main(),
                        "a",
                        options.objectStore(),
                        options.upstream()),
                "belongs to the cluster " + cluster.key.clusterId(),
                "use the key file of the other servers");

        String topic = cluster.topics().stream()
                .filter(name -> name.contains("-demo-"))
                .findFirst()
                .orElseThrow();
        cluster.setRetention(topic);
        assertRefused(options, topic, "could lose data", "retention.ms=86400000");

        cluster.deleteTopics();
        Wait.until(cluster::topics, List::isEmpty);
        assertRefused(options, "does not have the topic ibid-" + cluster.key.clusterId() + "-control");

        assertThat(Inspection.run(options.main())).isEmpty();
        try (OpenDatabase alone = OpenDatabase.open(options.main())) {
            assertThatThrownBy(() -> alone.execute("DELETE FROM things", Value.Struct.EMPTY, ExecuteOptions.STANDARD)
                            .close())
                    .hasMessageContaining("only the cluster may change it");
        }
    }

    private static void assertRefused(NodeOptions options, String... words) {
        assertThatThrownBy(() -> ClusterNode.open(options).close()).hasMessageContainingAll(words);
    }
}
