package io.ibid.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoException;
import io.ibid.DittoFactory;
import io.ibid.testkit.WindowsRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(WindowsRules.class)
class DeleteStoreAcceptanceTest extends OneInstance {
    private Path folder;

    @BeforeEach
    void fill() {
        folder = directory.resolve("a");
        Peers.insert(ditto, "cars", Map.of("_id", "c1"));
    }

    private static String key(Ditto ditto) {
        return ditto.getPresence().getGraph().getLocalPeer().getPeerKey();
    }

    @Test
    void a_deleted_database_opens_empty_as_a_new_device() {
        String before = key(ditto);
        ditto.getSmallPeerInfo().setMetadata(Map.of("user", "Ada"));
        ditto.close();
        DittoFactory.deleteStore(ditto.getConfig());
        assertThat(folder).doesNotExist();
        DittoFactory.deleteStore("shop", folder.toString());
        assertThat(folder).doesNotExist();

        Ditto fresh = peers.open("a");
        assertThat(Peers.count(fresh, "cars")).isZero();
        assertThat(key(fresh)).isNotEqualTo(before);
        assertThat(fresh.getSmallPeerInfo().getMetadata()).isEmpty();
    }

    @Test
    void an_open_database_and_one_of_another_id_are_refused_and_stay() {
        assertThatThrownBy(() -> DittoFactory.deleteStore("shop", folder))
                .isInstanceOfSatisfying(
                        DittoException.class,
                        e -> assertThat(e.getCode()).isEqualTo("store/persistence-directory-locked"));
        ditto.close();
        assertThatThrownBy(() -> DittoFactory.deleteStore("other", folder.toFile()))
                .hasMessageContaining("holds the database \"shop\", not \"other\"");
        assertThat(Peers.count(peers.open("a"), "cars")).isOne();
    }

    @Test
    void files_of_the_application_stay() throws IOException {
        ditto.close();
        Path own = Files.writeString(folder.resolve("ditto_notes.txt"), "mine");
        DittoFactory.deleteStore("shop", directory);
        assertThat(folder.resolve("ditto_store")).exists();
        DittoFactory.deleteStore("shop", folder);
        try (Stream<Path> left = Files.list(folder)) {
            assertThat(left).containsExactly(own);
        }
    }

    @Test
    void a_folder_of_node_is_neither_opened_nor_deleted() throws IOException {
        ditto.close();
        DittoFactory.deleteStore("shop", folder);
        Files.createDirectories(folder);
        Path marker = Files.writeString(folder.resolve("ibid_format"), "ibid directory 3, for Node\n");

        assertThatThrownBy(() -> peers.open("a")).hasMessageContaining("for Node");
        assertThatThrownBy(() -> DittoFactory.deleteStore("shop", folder)).hasMessageContaining("for Node");
        assertThat(marker).hasContent("ibid directory 3, for Node");
        assertThat(folder.resolve("ditto_store")).doesNotExist();
    }

    @Test
    void the_next_open_completes_an_interrupted_deletion() throws IOException {
        ditto.close();
        Files.writeString(folder.resolve("ibid_format"), "ibid directory, partly deleted\n");
        try (Stream<Path> files = Files.walk(folder)) {
            List<Path> manifests = files.filter(
                            file -> file.getFileName().toString().matches("CURRENT|.*manifest.*"))
                    .toList();
            assertThat(manifests).isNotEmpty();
            for (Path manifest : manifests) {
                Files.delete(manifest);
            }
        }
        assertThat(Peers.count(peers.open("a"), "cars")).isZero();
    }
}
