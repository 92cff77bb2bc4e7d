package io.ibid.acceptance.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.TestKafka;
import io.ibid.cli.Main;
import io.ibid.cli.admin.ClusterStatus;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.testbed.IbidProcess;
import io.ibid.testbed.LocalCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The options of {@code serve} for a cluster, and how other commands treat a cluster and its folders. */
class ClusterCommandsTest {
    private static final String API_KEY = "0123456789abcdef";
    /** No test connects to this broker: each start that names it is rejected earlier. */
    private static final String BROKER = "--kafka=127.0.0.1:1";

    @TempDir
    private Path folder;

    private record Result(int code, String out, String err) {}

    private static Result run(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = Main.run(new PrintWriter(out), new PrintWriter(err), arguments);
        return new Result(code, out.toString(), err.toString());
    }

    /** Returns the error of a start that is rejected before it creates anything. */
    private String refusal(String... options) {
        Path data = folder.resolve("data");
        Result result = run(Stream.concat(Stream.of("serve", "--data=" + data), Stream.of(options))
                .toArray(String[]::new));
        assertThat(result.code()).as(result.err()).isEqualTo(2);
        assertThat(data).doesNotExist();
        return result.err();
    }

    private String key(int bytes) throws IOException {
        return "--cluster-key=" + Files.write(folder.resolve("key"), new byte[bytes]);
    }

    @Test
    void a_missing_or_unusable_key_is_refused_with_the_remedy() throws IOException {
        assertThat(refusal(BROKER)).contains("--kafka needs --cluster-key FILE", "keygen FILE");
        assertThat(refusal(BROKER, "--cluster-key=" + folder.resolve("absent")))
                .contains("no such file", "keygen FILE");
        assertThat(refusal(BROKER, key(31))).contains("has 31 bytes, and needs 32", "keygen FILE");
        assertThat(refusal(BROKER, key((1 << 20) + 1))).contains("larger than 1048576 bytes");
    }

    @Test
    void a_cluster_needs_an_object_store() throws IOException {
        assertThat(refusal(BROKER, key(32))).contains("--kafka needs --object-store");
    }

    @Test
    void the_options_of_a_cluster_need_kafka() throws IOException {
        for (String option : new String[] {key(32), "--kafka-config=x", "--cluster-address=a:1", "--object-store=x"}) {
            assertThat(refusal(option)).contains(option.substring(0, option.indexOf('=')), "only be used with --kafka");
        }
    }

    @Test
    void bad_addresses_and_unsafe_client_settings_are_refused() throws IOException {
        Path unsafe = Files.writeString(folder.resolve("client.properties"), "acks=1\n");

        assertThat(refusal("--kafka=localhost", key(32))).contains("--kafka: 'localhost' is not the address");
        assertThat(refusal(BROKER, key(32), "--cluster-address=4041")).contains("--cluster-address 4041 is not");
        assertThat(refusal(BROKER, key(32), "--kafka-config=" + unsafe))
                .contains(unsafe + ":", "acks=1 could lose data");
    }

    @Test
    void a_recovery_needs_a_choice() {
        assertThat(run("databases", "recover", "shop").err()).contains("needs --keep replica or --keep log");
    }

    @Test
    void the_status_shows_servers_leaders_lag_and_errors_as_text() {
        String cluster = """
                {"id": "0123", "kafka": {"brokers": "k:1", "error": "timed out"}, "warnings": ["one broker"],
                 "servers": [
                   {"name": "a\\u001b", "address": "a:1", "url": "http://a", "version": "1", "leads": ["demo"], "error": null},
                   {"name": "b", "address": "b:1", "url": "http://b", "version": "1", "leads": [], "error": null}],
                 "databases": [{"id": "demo", "replicas": [
                   {"server": "a:1", "role": "leader", "lag": 0, "error": null},
                   {"server": "b:1", "role": "failed", "lag": 17, "error": "the disk is full"}]}]}""";
        StringWriter out = new StringWriter();

        new ClusterStatus((Value.Struct) Json.parse(cluster)).print(new PrintWriter(out));

        assertThat(out.toString())
                .contains("2 servers in the cluster 0123, on Kafka at k:1")
                .containsPattern("demo.*http://a.*leader.*0")
                .containsPattern("demo.*http://b.*failed.*17.*the disk is full")
                .contains("Kafka does not respond: timed out", "warning: one broker")
                .doesNotContain("\u001b");
    }

    @Test
    @Tag("long")
    void the_folder_of_a_stopped_replica_is_read_only() {
        String data;
        try (LocalCluster cluster = new LocalCluster(folder, TestKafka.bootstrap(), API_KEY, LocalCluster.SMALL_JVM)) {
            IbidProcess server = cluster.startServers(1).getFirst();
            cluster.retry(any -> any.execute("INSERT INTO cars DOCUMENTS ({'_id': 'kept'}) ON ID CONFLICT DO NOTHING"));
            assertThat(run("status", "--url", server.url(), "--api-key", API_KEY)
                            .out())
                    .contains("1 server in the cluster")
                    .containsPattern("demo.*" + server.url());
            String[] recover = {
                "databases", "recover", "demo", "--keep=log", "--url", server.url(), "--api-key", API_KEY
            };
            assertThat(run(recover).err()).contains("cannot recover the database demo: it is not halted");
            server.stop();
            data = "--data=" + server.data();
        }

        assertThat(run("dql", data, "SELECT * FROM cars").out()).contains("kept");
        assertThat(run("check", data).code()).isZero();
        assertThat(run("dql", data, "DELETE FROM cars").err()).contains("only the cluster may change it");
        for (String command : new String[] {"serve", "peer"}) {
            Result alone = run(command, data);
            assertThat(alone.code()).isEqualTo(1);
            assertThat(alone.err()).contains("is a replica in the cluster", "serve --kafka");
        }
        assertThat(run("dql", data, "SELECT * FROM cars").out()).contains("kept");
    }
}
