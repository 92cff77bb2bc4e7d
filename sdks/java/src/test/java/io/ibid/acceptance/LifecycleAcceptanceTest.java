package io.ibid.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoClosedException;
import io.ibid.DittoConfig;
import io.ibid.DittoException;
import io.ibid.DittoFactory;
import io.ibid.DittoStoreObserver;
import io.ibid.DittoSyncSubscription;
import io.ibid.testkit.Command;
import io.ibid.testkit.Wait;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName(
        "Open/lock: second open fails fast; close idempotent; reopen works; everything local works " + "before start.")
class LifecycleAcceptanceTest extends OneInstance {
    @Test
    void a_second_open_fails() {

        assertThatThrownBy(() -> peers.open("a"))
                .isInstanceOfSatisfying(DittoException.StoreException.class, e -> {
                    assertThat(e.getCode()).isEqualTo("store/persistence-directory-locked");
                    assertThat(e.getReason())
                            .isEqualTo(new DittoException.StoreExceptionReason.PersistenceDirectoryLocked());
                })
                .hasMessageContaining(directory.resolve("a").toString());
    }

    @Test
    void many_threads_may_close_an_instance_at_once() throws Exception {
        Peers.insert(ditto, "orders", Map.of("_id", "1"));
        List<Thread> threads = IntStream.range(0, 4)
                .mapToObj(i -> Peers.startThread(ditto::close))
                .toList();
        ditto.close();
        for (Thread thread : threads) {
            thread.join();
        }
        assertThat(ditto.isClosed()).isTrue();
        assertThat(Peers.count(peers.open("a"), "orders")).isEqualTo(1);
    }

    @Test
    void everything_local_works_before_start() throws Exception {
        List<Integer> seen = new CopyOnWriteArrayList<>();
        ditto.store.registerObserver(
                "SELECT * FROM orders", result -> seen.add(result.getItems().size()));
        Peers.insert(ditto, "orders", Map.of("_id", "1"));
        Wait.until(() -> seen.contains(1));
        assertThat(ditto.sync.isActive()).isFalse();
        assertThat(ditto.getPresence().getGraph().getRemotePeers()).isEmpty();
        assertThat(ditto.isActivated()).isTrue();
    }

    @Test
    void a_closed_instance_serves_only_its_configuration() throws Exception {
        DittoStoreObserver observer = ditto.getStore().registerObserver("SELECT * FROM orders", result -> {});
        DittoSyncSubscription subscription = ditto.getSync().registerSubscription("SELECT * FROM orders");
        ditto.close();
        assertThat(observer.isClosed()).isTrue();
        assertThat(subscription.isClosed()).isTrue();
        observer.close();
        subscription.close();
        String code = "store/closed";
        assertThatThrownBy(() -> ditto.getSync().start())
                .isInstanceOfSatisfying(
                        DittoException.StoreException.class,
                        e -> assertThat(e.getCode()).isEqualTo(code));
        assertThatThrownBy(() -> ditto.getSync().registerSubscription("SELECT * FROM orders"))
                .isInstanceOfSatisfying(
                        DittoException.StoreException.class,
                        e -> assertThat(e.getCode()).isEqualTo(code));
        assertThatThrownBy(() -> ditto.getStore().registerObserver("SELECT * FROM orders", result -> {}))
                .isInstanceOfSatisfying(
                        DittoException.StoreException.class,
                        e -> assertThat(e.getCode()).isEqualTo(code));
        assertThatThrownBy(() -> ditto.getPresence().setPeerMetadata(Map.of("a", 1)))
                .isInstanceOfSatisfying(
                        DittoException.StoreException.class,
                        e -> assertThat(e.getCode()).isEqualTo(code));
        assertThatThrownBy(() -> ditto.getPresence().getGraph()).isInstanceOf(DittoClosedException.class);
        assertThatThrownBy(() -> ditto.getDiskUsage().getCurrent()).isInstanceOf(DittoClosedException.class);
        assertThatThrownBy(() -> ditto.setDeviceName("x")).isInstanceOf(DittoClosedException.class);
        ditto.stopSync();
        assertThat(ditto.getConfig().getDatabaseId()).isEqualTo("shop");
        assertThat(ditto.getAbsolutePersistenceDirectory())
                .isEqualTo(directory.resolve("a").toString());
        assertThat(ditto.getDeviceName()).isNotEmpty();
    }

    @Test
    void close_inside_an_observer_does_not_wait_for_it() throws Exception {
        CountDownLatch closed = new CountDownLatch(1);
        ditto.store.registerObserver("SELECT * FROM orders", result -> {
            ditto.close();
            closed.countDown();
        });
        closed.await();
        assertThat(ditto.isClosed()).isTrue();
    }

    @Test
    void close_inside_a_stage_does_not_wait_for_it() throws Exception {
        Peers.await(ditto.getStore().execute("SELECT * FROM orders").thenRun(ditto::close));
        assertThat(ditto.isClosed()).isTrue();
    }

    @Test
    void a_directory_of_another_database_is_refused_naming_both() {
        ditto.close();
        assertThatThrownBy(() -> DittoFactory.create(Peers.config("other")
                        .persistenceDirectory(directory.resolve("a"))
                        .build()))
                .isInstanceOf(DittoException.StoreException.class)
                .hasMessageContaining("shop")
                .hasMessageContaining("other");
    }

    @Test
    void only_a_blank_licence_token_is_rejected() throws Exception {
        ditto.setOfflineOnlyLicenseToken("o2d1c2VyX2lk");
        assertThatThrownBy(() -> ditto.setOfflineOnlyLicenseToken(" "))
                .isInstanceOfSatisfying(
                        DittoException.ActivationException.class,
                        e -> assertThat(e.getCode()).isEqualTo("activation/license-token-verification-failed"))
                .hasMessage("Please provide a valid license token.");
    }

    @Test
    void a_device_name_is_cut_to_254_bytes_of_whole_characters() {
        ditto.setDeviceName("x".repeat(254));
        assertThat(ditto.getDeviceName()).hasSize(254);
        ditto.setDeviceName("ö".repeat(128));
        assertThat(ditto.getDeviceName()).isEqualTo("ö".repeat(127));
        ditto.setDeviceName("x".repeat(251) + "😀");
        assertThat(ditto.getDeviceName()).isEqualTo("x".repeat(251));
    }

    @Test
    void the_configuration_reads_back_without_the_key() throws Exception {
        assertThat(ditto.getConfig().getPersistenceDirectory())
                .isEqualTo(directory.resolve("a").toFile());
        assertThat(Files.exists(directory.resolve("a").resolve("__ditto_lock"))).isTrue();
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        byte[] key = generator.generateKeyPair().getPrivate().getEncoded();
        try (Ditto locked = DittoFactory.create(Peers.config("shop")
                .smallPeersOnlyConnect(Base64.getEncoder().encodeToString(key))
                .persistenceDirectory(directory.resolve("locked"))
                .build())) {
            assertThat(locked.getConfig().getConnect()).isEqualTo(new DittoConfig.Connect.SmallPeersOnly("[REDACTED]"));
        }
    }

    /** Runs in a process of its own, because the test must not write to this process's working directory. */
    @Test
    @Tag("slow")
    void without_a_directory_of_its_own_a_database_lies_below_the_root_by_its_id() throws Exception {
        String said = Command.java(LifecycleAcceptanceTest.class, "-XX:TieredStopAtLevel=1", "-Duser.home=" + directory)
                .in(directory)
                .output();

        assertThat(said.lines())
                .contains(
                        "by default ditto-f3b5f1a2-7c1d-4a54-9f0e-1f0a5b1c2d3e",
                        "by default ditto-Shop",
                        "by default " + Path.of("data", "till"));
    }

    /** The other process. */
    public static void main(String[] arguments) {
        for (DittoConfig.Builder config : List.of(
                Peers.config("F3B5F1A2-7C1D-4A54-9F0E-1F0A5B1C2D3E"),
                Peers.config("Shop"),
                Peers.config("shop").persistenceDirectory("data/till"))) {
            try (Ditto ditto = DittoFactory.create(config.build())) {
                Path root = Ditto.DEFAULT_ROOT_DIRECTORY.toPath().toAbsolutePath();
                System.out.println("by default " + root.relativize(Path.of(ditto.getAbsolutePersistenceDirectory())));
            }
        }
    }
}
