package io.ibid.acceptance.failover;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.ibid.acceptance.processes.Child;
import io.ibid.acceptance.releases.ReleasedBuild;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.testbed.IbidProcess;
import io.ibid.testbed.LocalCluster;
import io.ibid.testbed.LocalKafka;
import io.ibid.testbed.Reply;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Permissions by membership with real processes: devices of the releases, a regional server, and a cluster. */
@Tag("long")
class MembershipProcessesTest {
    private static final String ACCEPTED = """
            {"authenticated": true, "userID": "ann", "expirationSeconds": 36000, "permissions": {
              "sets": [{"name": "mine", "query": "SELECT _id FROM jobs WHERE assignee = :user"}],
              "read": {"queriesByCollection": {"jobs": ["_id IN {{mine}}"]}},
              "write": {"queriesByCollection": {"jobs": ["_id IN {{mine}}"]}}}}
            """;
    private static final String INSERT =
            "INSERT INTO jobs DOCUMENTS ({'_id': 'a', 'assignee': 'ann'}), ({'_id': 'b'}), ({'_id': 'c'}) ON ID CONFLICT DO NOTHING";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private final AtomicInteger logins = new AtomicInteger();
    private HttpServer webhook;

    @BeforeEach
    void startWebhook() throws IOException {
        webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        webhook.createContext("/", call -> {
            try (call) {
                logins.incrementAndGet();
                call.sendResponseHeaders(200, 0);
                call.getResponseBody().write(ACCEPTED.getBytes(StandardCharsets.UTF_8));
            }
        });
        webhook.start();
    }

    @AfterEach
    void stopWebhook() {
        webhook.stop(0);
    }

    private String provider() {
        return "--auth-webhook=staff=http://127.0.0.1:" + webhook.getAddress().getPort();
    }

    private static String[] loggingInAt(IbidProcess server, String... command) {
        return Stream.concat(
                        Stream.of(command),
                        Stream.of("--connect=" + server.url(), "--login=staff:ann", "--subscribe=SELECT * FROM jobs"))
                .toArray(String[]::new);
    }

    private static String assignOnly(String job) {
        return "UPDATE jobs SET assignee = CASE WHEN _id = '" + job + "' THEN 'ann' ELSE 'ben' END";
    }

    /** Also checks that no version has arrived that takes a job from Ann. */
    private static void awaitJobs(IbidProcess device, String... ids) {
        Wait.until("the jobs " + List.of(ids) + " at " + device, () -> {
            Reply jobs = device.execute("SELECT * FROM jobs ORDER BY _id");
            assertThat(jobs.body()).doesNotContain("ben");
            return jobs.isAcknowledged()
                    && jobs.items().stream()
                            .map(job -> job.get("_id"))
                            .toList()
                            .equals(Stream.of(ids).<Value>map(Value::of).toList());
        });
    }

    @Test
    void a_regional_server_exchanges_its_token() throws Exception {
        try (LocalCluster processes = new LocalCluster(folder, "unused", Child.API_KEY, LocalCluster.SMALL_JVM)) {
            IbidProcess server =
                    processes.startOutsider("central", "serve", "--peer=127.0.0.1:0", "--auth-timeout=25", provider());
            server.execute(INSERT);

            IbidProcess region = processes.startOutsider("region", loggingInAt(server, "serve", "--peer=127.0.0.1:0"));
            awaitJobs(region, "a");
            logins.set(0);
            String firstToken = tokenOf(region);
            server.execute(assignOnly("c"));
            awaitJobs(region, "a", "c");
            assertThat(logins).hasValue(0);
            assertThat(export(server, firstToken)).isEqualTo("{\"_id\":\"c\",\"assignee\":\"ann\"}\n");
        }
    }

    @Test
    void a_released_device_follows_its_memberships_in_one_mesh_with_a_new_device() throws Exception {
        try (LocalCluster processes = new LocalCluster(folder, "unused", Child.API_KEY, LocalCluster.SMALL_JVM)) {
            IbidProcess server =
                    processes.startOutsider("central", "serve", "--peer=127.0.0.1:0", "--auth-timeout=25", provider());
            server.execute(INSERT);
            String address =
                    "127.0.0.1:" + processes.addOutsider("reserved", "peer").port();
            IbidProcess recent = processes.startOutsider("recent", loggingInAt(server, "peer", "--listen=" + address));
            IbidProcess old = processes.addOutsider("old", loggingInAt(server, "peer", "--connect=" + address));
            old.useBuild(ReleasedBuild.V0_6_0.classPath());
            old.start();
            awaitJobs(old, "a");
            server.execute(assignOnly("b"));
            awaitJobs(old, "b");
            awaitJobs(recent, "b");

            server.execute(IntStream.range(0, 500)
                    .mapToObj("({'_id': '%0100d', 'assignee': 'ann'})"::formatted)
                    .collect(Collectors.joining(", ", "INSERT INTO jobs DOCUMENTS ", "")));
            awaitRow(recent, "SELECT COUNT(*) AS n FROM jobs", "501");
            awaitRow(recent, "SELECT cause FROM system:sync_diagnosis", "set_exceeds_credential");
            assertThat(export(server, tokenOf(recent))).hasLineCount(501);
            awaitRow(old, "SELECT COUNT(*) AS n FROM jobs", "501");

            server.stop();
            old.execute("UPDATE jobs SET question = 'asked' WHERE _id = 'b'");
            awaitRow(recent, "SELECT * FROM jobs WHERE _id = 'b'", "asked");
            recent.execute("UPDATE jobs SET answer = 'given'");
            awaitRow(old, "SELECT * FROM jobs WHERE _id = 'b'", "given");
            assertThat(recent.execute("SELECT * FROM system:sync_diagnosis").body())
                    .doesNotContain("relay_not_permitted", "permission_denied");
            server.start();
            awaitRow(server, "SELECT COUNT(answer) AS n FROM jobs", "501");
        }
    }

    private static void awaitRow(IbidProcess process, String query, String text) {
        Wait.until(text + " at " + process, () -> {
            Reply reply = process.execute(query);
            return reply.isAcknowledged()
                    && reply.items().stream().anyMatch(row -> Json.write(row).contains(text));
        });
    }

    @Test
    void a_device_at_a_follower_exchanges_its_token_across_a_failover() throws Exception {
        LocalKafka kafka = LocalKafka.start(folder.resolve("kafka"), 1);
        try (LocalCluster cluster =
                new LocalCluster(folder, kafka.bootstrap(), Child.API_KEY, LocalCluster.SMALL_JVM)) {
            List<IbidProcess> servers = cluster.startServers(2, provider(), Workloads.patientStart(folder));
            cluster.retry(server -> server.execute(INSERT));
            IbidProcess leader = cluster.awaitLeader(LocalCluster.MAIN_DATABASE);
            IbidProcess follower = servers.get(1 - servers.indexOf(leader));
            IbidProcess device = cluster.startOutsider("device", loggingInAt(follower, "peer"));
            awaitJobs(device, "a");
            logins.set(0);
            String firstToken = tokenOf(device);
            cluster.retry(server -> server.execute(assignOnly("b")));
            assertThat(export(follower, firstToken)).isEqualTo("{\"_id\":\"b\",\"assignee\":\"ann\"}\n");
            awaitJobs(device, "b");

            device.pause();
            cluster.retry(server -> server.execute(assignOnly("c")));
            leader.kill();
            device.resume();
            awaitJobs(device, "c");
            cluster.retry(server -> server.execute(assignOnly("a")));
            awaitJobs(device, "a");
            assertThat(logins).hasValue(0);
        } finally {
            kafka.kill();
            kafka.close();
        }
    }

    private static String tokenOf(IbidProcess device) throws IOException {
        try (Stream<Path> files = Files.walk(device.data())) {
            Path kept = files.filter(file -> file.getFileName().toString().startsWith("login"))
                    .findFirst()
                    .orElseThrow();
            Value.Struct login = (Value.Struct) ((Value.Struct) Json.parse(Files.readString(kept))).value(0);
            return ((Value.Text) login.get("credential")).value();
        }
    }

    private static String export(IbidProcess server, String token) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(server.url() + "/api/v5/export?collection=jobs"))
                .header("Authorization", token)
                .build();
        try (HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            return client.send(request, HttpResponse.BodyHandlers.ofString()).body();
        }
    }
}
