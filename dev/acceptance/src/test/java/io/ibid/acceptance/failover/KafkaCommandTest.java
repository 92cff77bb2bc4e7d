package io.ibid.acceptance.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.ibid.acceptance.Launched;
import io.ibid.acceptance.processes.Child;
import io.ibid.cluster.KafkaSettings;
import io.ibid.testkit.Command;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class KafkaCommandTest {
    @TempDir
    private Path folder;

    private final List<Process> started = new ArrayList<>();

    @AfterEach
    void stop() {
        started.forEach(process -> process.destroyForcibly().onExit().join());
    }

    @Test
    void the_broker_keeps_its_state_between_runs_of_the_command() throws Exception {
        Process first = start();
        String ready = first.inputReader().readLine();
        assertThat(ready).as(this::log).matches("ready kafka=127\\.0\\.0\\.1:\\d+");
        String brokers = ready.substring("ready kafka=".length());
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(KafkaSettings.of(brokers).producer("test"))) {
            producer.send(new ProducerRecord<>("notes", "kept".getBytes(StandardCharsets.UTF_8)))
                    .get();
        }
        assertThat(Child.run(folder, "kafka", "--data", data()).err()).contains("run already");

        int port = Integer.parseInt(brokers.substring(brokers.indexOf(':') + 1));
        try (Socket toBroker = new Socket(InetAddress.getLoopbackAddress(), port)) {
            toBroker.setSoTimeout(Wait.LIMIT_MS);
            first.destroyForcibly().waitFor();
            awaitEnd(toBroker);
        }

        Process second = start();
        assertThat(second.inputReader().readLine()).as(this::log).isEqualTo(ready);
        Child.Ended consumer = Child.run(
                folder,
                "kafka",
                "console-consumer",
                "--bootstrap-server=" + brokers,
                "--topic=notes",
                "--partition=0",
                "--offset=earliest",
                "--max-messages=1");
        assertThat(consumer.out()).as(consumer.err()).isEqualToIgnoringNewLines("kept");
        assertThat(consumer.err()).doesNotContain("SLF4J");

        ProcessHandle broker = broker();
        second.destroy();
        assertThat(second.waitFor()).as(this::log).isZero();
        assertThat(broker.isAlive()).isFalse();

        Child.Ended resized = Child.run(folder, "kafka", "--data", data(), "--brokers=3");
        assertThat(resized.code()).isEqualTo(1);
        assertThat(resized.err()).contains("was created with --brokers 1");
    }

    /**
     * An orphan may stay in the process table, so its socket shows when it has ended. A timeout is not a
     * SocketException.
     */
    private static void awaitEnd(Socket socket) throws IOException {
        try {
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        } catch (SocketException reset) {
            assertThat(reset).hasMessageContaining("reset");
        }
    }

    private Process start() throws IOException {
        List<String> command = Launched.ibid("-Xmx64m", "-XX:+UseSerialGC");
        command.addAll(List.of("kafka", "--data", data()));
        started.add(Command.of(command).errorsTo(folder.resolve("stderr")).start());
        return started.getLast();
    }

    /** The file and the message name the same process. */
    private ProcessHandle broker() throws IOException {
        String pid = Files.readString(Path.of(data(), "broker-1", "pid")).strip();
        assertThat(log()).contains("broker 1: pid " + pid);
        return ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
    }

    private String data() {
        return folder.resolve("kafka data").toString();
    }

    private String log() {
        return contentOf(folder.resolve("stderr").toFile());
    }
}
