package io.ibid.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.cluster.ClusterKey;
import io.ibid.cluster.KafkaSettings;
import io.ibid.cluster.control.Topics;
import io.ibid.cluster.node.TestCluster.Node;
import io.ibid.peer.transport.tls.CertificateAuthority;
import io.ibid.peer.transport.tls.Pem;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.testbed.KafkaJars;
import io.ibid.testkit.Command;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker whose only listener for clients demands TLS and a SASL password. */
@Tag("long")
class SecuredKafkaTest {
    private static final String LOGIN = "org.apache.kafka.common.security.plain.PlainLoginModule required ";

    @TempDir
    static Path root;

    private static Process broker;
    private static int port;

    @BeforeAll
    static void startBroker() throws Exception {
        CertificateAuthority authority = authority("ca");
        authority("other-ca");
        CertificateAuthority.HostCertificate host = authority.issueForHosts(
                List.of("127.0.0.1"),
                Instant.now().minus(Duration.ofDays(1)),
                Instant.now().plus(Duration.ofDays(1)));
        Path keyStore = Files.writeString(
                root.resolve("broker.pem"),
                Pem.of(host.privateKey()) + Pem.of(host.chain().getFirst()));
        String configuration = Files.writeString(root.resolve("server.properties"), configuration(keyStore))
                .toString();
        Process format = java(
                "kafka.tools.StorageTool", "format", "-t", Uuid.randomUuid().toString(), "-c", configuration);
        assertThat(format.waitFor())
                .as(Files.readString(root.resolve("broker.log")))
                .isZero();
        broker = java("kafka.Kafka", configuration);
        Wait.until(SecuredKafkaTest::isListening, listening -> listening);
    }

    @AfterAll
    static void stopBroker() {
        if (broker != null) {
            broker.destroyForcibly().onExit().join();
        }
    }

    @Test
    void servers_hand_over_through_a_secured_broker() {
        try (TestCluster cluster = new TestCluster(root.resolve("servers"), settings("secret", "ca"))) {
            Node a = cluster.start("a");
            Node b = cluster.start("b");
            b.put("demo", "first");
            a.stop();

            assertThat(b.ids("demo")).containsExactly("first");
        }
    }

    @Test
    void a_wrong_password_is_reported_without_quoting_it() {
        assertThatThrownBy(() -> connect(settings("hunter2", "ca")))
                .hasMessageStartingWith("cannot log in to Kafka at 127.0.0.1:" + port)
                .hasMessageContaining("Invalid username or password")
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void a_certificate_of_another_authority_is_named() {
        assertThatThrownBy(() -> connect(settings("secret", "other-ca")))
                .hasMessageStartingWith("cannot set up TLS with Kafka at 127.0.0.1:" + port)
                .hasMessageContaining("certification path");
    }

    @Test
    void missing_settings_are_named() {
        assertThatThrownBy(() -> connect(KafkaSettings.of("127.0.0.1:" + port)))
                .hasMessageContainingAll("security.protocol=PLAINTEXT", "TLS and SASL");
    }

    private static void connect(KafkaSettings settings) {
        new Topics(settings, ClusterKey.random()).close();
    }

    private static KafkaSettings settings(String password, String authority) {
        return KafkaSettings.of(
                "127.0.0.1:" + port,
                Map.of(
                        "security.protocol", "SASL_SSL",
                        "sasl.mechanism", "PLAIN",
                        "sasl.jaas.config", LOGIN + "username=\"ibid\" password=\"" + password + "\";",
                        "ssl.truststore.type", "PEM",
                        "ssl.truststore.location",
                                root.resolve(authority + ".pem").toString()));
    }

    private static CertificateAuthority authority(String name) throws IOException {
        Files.createDirectories(root.resolve(name).resolve("ditto_auth"));
        CertificateAuthority authority = CertificateAuthority.open(root.resolve(name), name, DataCipher.NONE);
        Files.writeString(root.resolve(name + ".pem"), Pem.of(authority.certificate()));
        return authority;
    }

    private static String configuration(Path keyStore) throws IOException {
        try (ServerSocket clients = freePort();
                ServerSocket brokers = freePort();
                ServerSocket controller = freePort()) {
            port = clients.getLocalPort();
            return """
                    node.id=1
                    process.roles=broker,controller
                    log.dirs=%4$s
                    listeners=CLIENTS://127.0.0.1:%1$d,BROKERS://127.0.0.1:%2$d,CONTROLLER://127.0.0.1:%3$d
                    listener.security.protocol.map=CLIENTS:SASL_SSL,BROKERS:PLAINTEXT,CONTROLLER:PLAINTEXT
                    inter.broker.listener.name=BROKERS
                    controller.listener.names=CONTROLLER
                    controller.quorum.voters=1@127.0.0.1:%3$d
                    offsets.topic.replication.factor=1
                    offsets.topic.num.partitions=1
                    log.cleaner.dedupe.buffer.size=8388608
                    sasl.enabled.mechanisms=PLAIN
                    listener.name.clients.plain.sasl.jaas.config=%6$s user_ibid="secret";
                    ssl.keystore.type=PEM
                    ssl.keystore.location=%5$s
                    """.formatted(
                    port, brokers.getLocalPort(), controller.getLocalPort(), root.resolve("kafka"), keyStore, LOGIN);
        }
    }

    private static ServerSocket freePort() throws IOException {
        return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    private static boolean isListening() {
        assertThat(broker.isAlive()).as("the broker runs").isTrue();
        try (Socket probe = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return probe.isConnected();
        } catch (IOException notYet) {
            return false;
        }
    }

    private static Process java(String... arguments) throws IOException {
        return Command.java(
                        "-Xmx512m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        KafkaJars.find().classPath())
                .arguments((Object[]) arguments)
                .outputTo(root.resolve("broker.log"))
                .start();
    }
}
