package io.ibid.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoEncryptionKey;
import io.ibid.DittoException;
import io.ibid.DittoFactory;
import io.ibid.testkit.WindowsRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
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

    /** Writes a document in a database that has a server, and never starts sync. */
    private DittoConfig.Builder withOfflineWork(@Nullable DittoEncryptionKey key) {
        DittoConfig.Builder config = new DittoConfig.Builder("shop")
                .persistenceDirectory(directory.resolve("offline"))
                .serverConnect("http://127.0.0.1:1")
                .encryptionKey(key);
        try (Ditto offline = DittoFactory.create(config.build())) {
            Peers.insert(offline, "cars", Map.of("_id", "c2"));
        }
        return config;
    }

    @Test
    void undelivered_work_is_deleted_only_on_request() {
        DittoConfig config = withOfflineWork(null).build();
        assertThatThrownBy(() -> DittoFactory.deleteStore("shop", directory.resolve("offline")))
                .isInstanceOfSatisfying(
                        DittoException.class, e -> assertThat(e.getCode()).isEqualTo("sync/undelivered"))
                .hasMessageContaining("c2 in cars");
        try (Ditto kept = DittoFactory.create(config)) {
            assertThat(Peers.count(kept, "cars")).isOne();
        }
        DittoFactory.discardStore(config);
        assertThat(directory.resolve("offline")).doesNotExist();
    }

    @Test
    void encrypted_work_is_found_only_with_its_key() {
        DittoConfig.Builder config = withOfflineWork(DittoEncryptionKey.raw(new byte[32]));
        assertThatThrownBy(() -> DittoFactory.deleteStore(config.build())).hasMessageContaining("the server lacks");
        DittoFactory.deleteStore(config.encryptionKey(null).build());
        assertThat(directory.resolve("offline")).doesNotExist();
    }

    @Test
    void a_damaged_store_is_deleted_with_its_work() throws IOException {
        DittoConfig config = withOfflineWork(null).build();
        try (Stream<Path> files = Files.list(directory.resolve("offline/ditto_store"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.writeString(file, "damaged");
            }
        }
        DittoFactory.deleteStore(config);
        assertThat(directory.resolve("offline")).doesNotExist();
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
    void a_refused_deletion_leaves_the_database_whole() {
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
