package io.ibid.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoException;
import io.ibid.DittoFactory;
import io.ibid.DittoPeer;
import io.ibid.core.env.Logs;
import io.ibid.testkit.Wait;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** System parameters in the configuration, and the parameters about logs and presence. */
class SystemParametersAcceptanceTest extends OneInstance {

    private DittoConfig config(Map<String, ?> parameters) {
        return Peers.config("shop")
                .persistenceDirectory(directory.resolve("configured"))
                .systemParameters(parameters)
                .build();
    }

    private static String answer(Ditto ditto, String statement) {
        return ditto.store.execute(statement).getItems().getFirst().getJsonString();
    }

    @Test
    void configured_parameters_last_for_one_opening() {
        Map<String, ?> large = Map.of("text", "x".repeat(5_000));
        DittoConfig config = config(Map.of(
                "DOCUMENT_SIZE_HARD_LIMIT_BYTES",
                2048,
                "document_size_soft_limit_bytes",
                1024,
                "dql_strict_mode",
                true));
        try (Ditto limited = new Ditto(config)) {
            assertThatThrownBy(() -> Peers.insert(limited, "notes", large)).hasMessageContaining("2048");
            limited.store.execute("ALTER SYSTEM SET dql_strict_mode = false");
            assertThat(answer(limited, "ALTER SYSTEM RESET dql_strict_mode")).isEqualTo("{\"dql_strict_mode\":true}");
            assertThat(limited.getConfig().getSystemParameters()).isEqualTo(config.getSystemParameters());
        }
        try (Ditto plain = DittoFactory.create(config.withSystemParameters(Map.of()))) {
            Peers.insert(plain, "notes", large);
            assertThat(plain.getConfig()).isNotEqualTo(config);
        }
    }

    @Test
    void a_bad_one_fails_the_open_before_a_folder_is_made() {
        Map<Map<String, ?>, String> causes = Map.of(
                Map.of("dql_strict_mod", true), "did you mean 'dql_strict_mode'?",
                Map.of("dql_strict_mode", "true"), "dql_strict_mode takes a boolean",
                Map.of("dql_strict_mode", new Object()), "dql_strict_mode cannot be set",
                Map.of("dql_strict_mode", true, "DQL_STRICT_MODE", false), "dql_strict_mode is set twice");
        causes.forEach((parameters, cause) -> assertThatThrownBy(() -> DittoFactory.create(config(parameters)))
                .isInstanceOf(DittoException.ValidationException.class)
                .hasMessageContaining(cause));
        assertThat(directory.resolve("configured")).doesNotExist();
    }

    @Test
    void log_files_follow_their_parameters() throws Exception {
        Path logs = directory.resolve("configured/ditto_logs");
        try (Ditto logging = DittoFactory.create(config(Map.of("rotating_log_file_max_size_mb", 2)))) {
            logMegabytes(1);
            assertThat(Files.size(logs.resolve("ibid.log"))).isGreaterThan(1 << 20);
            logging.store.execute("ALTER SYSTEM SET rotating_log_file_max_size_mb = 1");
            logging.store.execute("ALTER SYSTEM SET rotating_log_file_max_files_on_disk = 2");
            logMegabytes(3);
            try (Stream<Path> files = Files.list(logs)) {
                assertThat(files).hasSize(2);
            }
        }
    }

    private static void logMegabytes(int megabytes) {
        for (int i = 0; i < 16 * megabytes; i++) {
            Logs.of("io.ibid").debug("x".repeat(64 << 10));
        }
    }

    @Test
    @Tag("slow")
    void without_multihop_a_peer_neither_relays_nor_shows_distant_peers() throws Exception {
        Ditto middle = peers.open("middle");
        Ditto far = peers.open("far");
        middle.store.execute("ALTER SYSTEM SET presence_use_multihop = false");
        Peers.connect(middle, ditto, far);
        middle.setDeviceName("middle");
        far.setDeviceName("far");
        List.of(middle, ditto, far).forEach(Ditto::startSync);
        // The middle peer's metadata travels behind everything that it would have relayed before.
        Wait.until(() -> seenBy(middle).contains("far"));
        middle.getPresence().setPeerMetadata(Map.of("after", true));
        Wait.until(() -> ditto.getPresence().getGraph().getRemotePeers().stream()
                .anyMatch(peer -> peer.getPeerMetadataJsonString().contains("after")));
        assertThat(seenBy(ditto)).containsExactly("middle");

        middle.store.execute("ALTER SYSTEM SET presence_use_multihop = true");
        Wait.until(() -> seenBy(ditto).contains("far"));

        ditto.store.execute("ALTER SYSTEM SET presence_use_multihop = false");
        assertThat(seenBy(ditto)).containsExactly("middle");
    }

    private static List<String> seenBy(Ditto ditto) {
        return ditto.getPresence().getGraph().getRemotePeers().stream()
                .map(DittoPeer::getDeviceName)
                .toList();
    }
}
