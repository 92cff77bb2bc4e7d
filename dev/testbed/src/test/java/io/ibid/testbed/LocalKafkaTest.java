package io.ibid.testbed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalKafkaTest {
    private static final KafkaJars NO_JARS = new KafkaJars("absent.jar");

    @TempDir
    private Path folder;

    @Test
    void a_folder_keeps_its_brokers_and_ports_until_a_port_is_given() {
        String first = bootstrap(3, null);

        assertThat(first.split(",")).hasSize(3).doesNotHaveDuplicates();
        assertThat(bootstrap(null, null)).isEqualTo(first);
        assertThat(bootstrap(3, 9092)).isEqualTo("127.0.0.1:9092,127.0.0.1:9093,127.0.0.1:9094");
        assertThat(bootstrap(null, null)).startsWith("127.0.0.1:9092,");
        assertThatThrownBy(() -> bootstrap(1, null)).hasMessageContaining("--brokers 3");
    }

    @Test
    void a_folder_with_other_files_is_left_alone() throws IOException {
        Files.writeString(folder.resolve("notes.txt"), "mine");

        assertThatThrownBy(() -> bootstrap(1, null)).hasMessageContaining("holds other files");
        assertThat(folder.toFile().list()).containsExactly("notes.txt");
    }

    @Test
    void a_damaged_layout_is_named() throws IOException {
        Files.writeString(folder.resolve(KafkaLayout.FILE), "ports=many");

        assertThatThrownBy(() -> bootstrap(1, null)).hasMessageContaining(KafkaLayout.FILE + " is damaged");
    }

    @Test
    @Tag("slow")
    void a_broker_that_exits_is_reported_with_its_cause() {
        assertThatThrownBy(() -> LocalKafka.open(folder, 1, null, NO_JARS).start())
                .hasMessageContainingAll("broker 1 exited before it was ready", "ClassNotFoundException", "output.log");
    }

    @Test
    void a_release_must_have_the_brokers_jar() throws IOException {
        assertThatThrownBy(() -> KafkaJars.ofRelease(folder)).hasMessageContaining("IBID_KAFKA_HOME is " + folder);

        Files.createFile(Files.createDirectory(folder.resolve("libs")).resolve("kafka_2.13-4.4.0.jar"));
        assertThat(KafkaJars.ofRelease(folder).classPath())
                .startsWith(folder.resolve("libs").toString());
    }

    private String bootstrap(Integer brokers, Integer port) {
        try (LocalKafka kafka = LocalKafka.open(folder, brokers, port, NO_JARS)) {
            return kafka.bootstrap();
        }
    }
}
