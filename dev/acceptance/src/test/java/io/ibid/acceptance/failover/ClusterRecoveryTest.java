package io.ibid.acceptance.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.acceptance.TestKafka;
import io.ibid.acceptance.processes.Child;
import io.ibid.acceptance.releases.ReleasedBuild;
import io.ibid.cli.Main;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.folder.FileTree;
import io.ibid.testbed.ClusterFailure;
import io.ibid.testbed.IbidProcess;
import io.ibid.testbed.LocalCluster;
import io.ibid.testkit.Wait;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A cluster's archive with real brokers, servers and commands. */
@Tag("long")
class ClusterRecoveryTest {
    private static final String COUNTED = "COLLECTION products (stock COUNTER)";
    private static final String STOCK = "SELECT * FROM products";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private LocalCluster cluster(String name) {
        return new LocalCluster(folder.resolve(name), TestKafka.bootstrap(), Child.API_KEY, LocalCluster.SMALL_JVM);
    }

    private String archive() {
        return "--archive=" + folder.resolve("archive");
    }

    @Test
    void an_undo_after_a_failover_keeps_the_sales_of_an_offline_till() throws Exception {
        String key = "--encryption-key=" + folder.resolve("data.key");
        run("keygen", "--encryption", folder.resolve("data.key").toString());
        String photo;
        Instant beforeMistake;
        try (LocalCluster cluster = cluster("old")) {
            List<IbidProcess> servers =
                    cluster.startServers(2, archive(), key, "--checkpoint-interval=1", "--log-level=info");
            cluster.create("/api/v5/databases", "{\"id\": \"north\"}");
            cluster.timeToWrite("north");
            cluster.awaitHealthy();
            execute(
                    cluster,
                    "INSERT INTO " + COUNTED
                            + " DOCUMENTS ({'_id': 1, 'name': 'tea', 'stock': 100}) ON ID CONFLICT DO NOTHING");
            IbidProcess till = cluster.startOutsider(
                    "till", "peer", "--connect=" + servers.getFirst().url(), "--subscribe=" + STOCK);
            Wait.until(() -> till.execute(STOCK).body(), body -> body.contains("tea"));
            till.stop();
            run("dql", "--data=" + till.data(), "UPDATE " + COUNTED + " APPLY stock INCREMENT BY -7 WHERE _id = 1");
            awaitArchived(cluster, "demo");
            awaitArchived(cluster, "north");

            // The archive is away, so only the log has the photo and the mistake when the leader dies with its disk.
            Files.move(folder.resolve("archive/ibid-archive"), folder.resolve("marker"));
            IbidProcess leader = cluster.awaitLeader("demo");
            photo = upload(leader);
            beforeMistake = Instant.now();
            execute(cluster, "DELETE FROM products WHERE true");
            Wait.until(() -> ask(leader, "status"), status -> status.contains("cannot be written"));
            awaitTrimming(cluster, leader);
            leader.kill();
            FileTree.delete(leader.data());
            cluster.timeToWrite("demo");
            Files.move(folder.resolve("marker"), folder.resolve("archive/ibid-archive"));
            leader.start();
            cluster.awaitHealthy();
            awaitArchived(cluster, "demo");
            IbidProcess follower = servers.get(1 - servers.indexOf(cluster.awaitLeader("demo")));
            assertThat(ask(follower, "undo", "--from=" + beforeMistake, "--to=" + Instant.now(), "--apply"))
                    .contains("products: 1 restored");

            till.start();
            for (IbidProcess peer : List.of(till, follower)) {
                Wait.until(() -> peer.execute(STOCK).body(), body -> body.contains("\"name\":\"tea\",\"stock\":93"));
            }
            cluster.awaitEqualHashes();
            awaitArchived(cluster, "demo");
            assertThat(ask(follower, "doctor"))
                    .contains("All is well", "Archive: ")
                    .doesNotContain("Last backup");
            assertThat(follower.get("/demo/metrics").body()).contains("ibid_server_archive_lag_seconds");
        }
        assertThat(run("check", archive(), key)).contains("database north", "has no damage");
        String before = "--data=" + folder.resolve("before");
        run("restore", archive(), key, before, "--until=" + beforeMistake);
        assertThat(run("dql", before, key, STOCK)).contains("100");
        continueWithoutKafka(key, photo);
    }

    private void continueWithoutKafka(String key, String photo) {
        try (LocalCluster cluster = cluster("new")) {
            IbidProcess first = cluster.addServer(archive(), key);
            assertThatThrownBy(first::start).isInstanceOf(ClusterFailure.class);
            assertThat(first.log()).content().contains("belongs to another cluster", "restore --archive");
            assertThat(run("restore", archive(), key, "--data=" + first.data()))
                    .contains("restored demo", "restored north");
            first.start();
            assertThat(execute(cluster, STOCK)).contains("\"stock\":93");
            assertThat(first.get("/api/v5/attachments/" + photo).body()).hasSize(300_000);
            execute(cluster, "UPDATE products SET name = 'jam' WHERE true");
            awaitArchived(cluster, "north");
            awaitArchived(cluster, "demo");
        }
        String again = "--data=" + folder.resolve("again");
        run("restore", archive(), key, again);
        assertThat(run("dql", again, key, STOCK)).contains("jam");
    }

    @Test
    void a_single_server_takes_its_archive_into_a_cluster_where_a_term_without_it_is_a_gap() throws Exception {
        String released = ReleasedBuild.V0_6_0.classPath();
        List<Instant> times = new ArrayList<>();
        try (LocalCluster cluster = cluster("mixed")) {
            IbidProcess current = cluster.addServer(archive());
            IbidProcess single =
                    cluster.addOutsider(current.toString(), "serve", "--peer=127.0.0.1:0", archive(), "--archive-sync");
            single.useBuild(released);
            single.start();
            single.post("/api/v5/databases", "{\"id\": \"north\"}");
            single.execute("INSERT INTO products DOCUMENTS ({'_id': 1, 'name': 'tea'})");
            times.add(Instant.now());
            single.stop();
            current.start();
            awaitArchived(cluster, "north");
            awaitArchived(cluster, "demo");

            IbidProcess older = cluster.addServer();
            older.useBuild(released);
            older.start();
            cluster.awaitEqualHashes();
            assertThat(ask(current, "status")).contains("do not share one archive", older.url() + " has none");
            current.stop();
            execute(cluster, "UPDATE products SET name = 'jam' WHERE true");
            times.add(Instant.now());
            current.start();
            cluster.awaitEqualHashes();
            older.stop();
            awaitArchived(cluster, "north");
            awaitArchived(cluster, "demo");
        }
        String early = "--data=" + folder.resolve("early");
        String newest = "--data=" + folder.resolve("newest");
        assertThat(run("restore", archive(), early, "--until=" + times.getFirst()))
                .contains("restored north");
        assertThat(run("dql", early, STOCK)).contains("tea");
        assertThat(run(1, "restore", archive(), newest, "--until=" + times.getLast()))
                .contains("has a gap");
        run("restore", archive(), newest);
        assertThat(run("dql", newest, STOCK)).contains("jam");
        run("check", archive());
    }

    @Test
    void a_cluster_restores_one_database_or_all_to_a_past_time() {
        Instant before;
        try (LocalCluster cluster = cluster("old")) {
            IbidProcess server =
                    cluster.startServers(1, archive(), "--archive-sync").getFirst();
            cluster.create("/api/v5/databases", "{\"id\": \"north\"}");
            inNorth(cluster, "INSERT INTO products DOCUMENTS ({'_id': 1, 'name': 'tea'}) ON ID CONFLICT DO NOTHING");
            awaitArchived(cluster, "demo");
            before = Instant.now();
            inNorth(cluster, "DELETE FROM products WHERE true");
            ask(server, "databases", "drop", "north");
            IbidProcess joining = cluster.addServer(archive(), "--archive-sync", "--database=north");
            run("restore", archive(), "--database=north", "--until=" + before, "--data=" + joining.data());
            joining.start();
            joining.stop();
            assertThat(inNorth(cluster, STOCK)).contains("tea");
            inNorth(cluster, "UPDATE products SET name = 'jam' WHERE true");
        }
        try (LocalCluster cluster = cluster("new")) {
            IbidProcess first = cluster.addServer(archive());
            run("restore", archive(), "--until=" + before, "--data=" + first.data());
            first.start();
            inNorth(cluster, "UPDATE products SET name = 'oil' WHERE name = 'tea'");
            awaitArchived(cluster, "north");
            awaitArchived(cluster, "demo");
        }
        String choices = run(1, "restore", archive(), "--data=" + folder.resolve("refused"));
        List<String> names = Pattern.compile("--branch (\\w+):")
                .matcher(choices)
                .results()
                .map(choice -> {
                    String data = "--data=" + folder.resolve(choice.group(1));
                    run("restore", archive(), "--branch=" + choice.group(1), data);
                    return run("dql", data, "--database=north", STOCK);
                })
                .toList();
        assertThat(names).hasSize(2).asString().contains("jam", "oil");
        run("check", archive());
    }

    private static String inNorth(LocalCluster cluster, String statement) {
        return cluster.retry(server -> server.execute("north", statement, Value.Struct.EMPTY))
                .body();
    }

    /** Writes until so many checkpoints have followed that only the archive needs the present records of the log. */
    private static void awaitTrimming(LocalCluster cluster, IbidProcess leader) throws Exception {
        Callable<Long> checkpoints = () -> Files.readString(leader.log())
                .lines()
                .filter(line -> line.contains("checkpoint of the database demo at"))
                .count();
        long before = checkpoints.call();
        Wait.until(() -> {
            cluster.timeToWrite("demo");
            return checkpoints.call() >= before + 4;
        });
    }

    private static String execute(LocalCluster cluster, String statement) {
        return cluster.retry(server -> server.execute(statement)).body();
    }

    private static void awaitArchived(LocalCluster cluster, String database) {
        cluster.await(
                "the archive of " + database,
                () -> cluster.retry(server -> server.get("/" + database + "/api/v5/backup-status"))
                        .body(),
                status -> status.contains("\"archiveLagMs\":0,") && status.contains("\"findings\":[]"));
    }

    /** Uploads an attachment that is too large for the log, and returns its id. */
    private static String upload(IbidProcess server) throws Exception {
        String form = "--x\r\nContent-Disposition: form-data; name=\"file\"; filename=\"photo\"\r\n\r\n"
                + "p".repeat(300_000) + "\r\n--x--\r\n";
        HttpRequest request = HttpRequest.newBuilder(URI.create(server.url() + "/api/v5/attachments/upload"))
                .header("Authorization", "Bearer " + Child.API_KEY)
                .header("Content-Type", "multipart/form-data; boundary=x")
                .POST(HttpRequest.BodyPublishers.ofString(form))
                .build();
        try (HttpClient client = HttpClient.newHttpClient()) {
            Value.Struct response = (Value.Struct) Json.parse(
                    client.send(request, HttpResponse.BodyHandlers.ofString()).body());
            return ((Value.Text) response.get("id")).value();
        }
    }

    private static String ask(IbidProcess server, String... words) {
        return run(Stream.concat(Stream.of(words), Stream.of("--url=" + server.url(), "--api-key=" + Child.API_KEY))
                .toArray(String[]::new));
    }

    private static String run(String... words) {
        return run(0, words);
    }

    private static String run(int exitCode, String... words) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        assertThat(Main.run(writer, writer, words)).as("%s", output).isEqualTo(exitCode);
        return output.toString();
    }
}
