package io.ibid.server.auth;

import static io.ibid.core.threshold.TransportThreshold.KEY_USE_CLOSE_MS;
import static io.ibid.core.threshold.TransportThreshold.KEY_USE_SAVE_MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.server.routing.Principal;
import io.ibid.server.routing.Role;
import io.ibid.testkit.Wait;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A key's creator, last use and end. */
final class KeyLifeTest {
    private static final String NAMESPACE = "api_keys";
    private static final Executor THREADS = Thread::startVirtualThread;

    private volatile Instant now = Instant.parse("2030-01-01T00:00:00Z");
    private OpenDatabase database;
    private ApiKeys keys;

    @BeforeEach
    void open(@TempDir Path folder) {
        database = OpenDatabase.open(DatabaseOptions.server(folder, "demo"));
        keys = new ApiKeys(database, () -> now);
    }

    @AfterEach
    void close() {
        keys.close();
        database.close();
    }

    private Principal create(String name, Duration lifetime, Principal creator) {
        KeyRequest request = new KeyRequest(name, Role.ADMIN, null, lifetime == null ? null : now.plus(lifetime));
        return keys.verify(keys.create(request, creator).secret());
    }

    private void reopen() {
        keys.close();
        keys = new ApiKeys(database, () -> now);
    }

    @Test
    void a_key_expires_with_its_creator_at_the_latest() {
        Principal brief = create("a", Duration.ofSeconds(60), Principal.OPERATOR);
        Principal endless = create("b", null, brief);
        create("c", Duration.ofDays(1), endless);
        create("d", Duration.ofSeconds(59), brief);

        assertThat(keys.list())
                .extracting(key -> key.createdBy() + " " + Duration.between(now, key.expiresAt()))
                .containsExactly("operator PT1M", "key:a PT1M", "key:b PT1M", "key:a PT59S");
        now = now.plusSeconds(60);
        assertThat(endless.isValid()).isFalse();
        assertThatThrownBy(() -> create("e", null, endless)).hasMessageContaining("has expired");
    }

    @Test
    void a_revocation_ends_exactly_the_descendants_of_its_key() {
        Principal root = create("root", null, Principal.OPERATOR);
        Principal child = create("child", null, root);
        create("grandchild", null, create("leaked", null, child));
        create("sibling", null, root);
        reopen();

        assertThat(keys.revoke("child").descendants())
                .extracting(IssuedKey::name)
                .containsExactly("grandchild", "leaked");

        assertThat(database.localState().list(NAMESPACE)).containsOnlyKeys("root", "sibling");
    }

    @Test
    void a_revocation_applies_before_it_gets_the_write_lock() {
        Principal leaked = create("leaked", null, Principal.OPERATOR);
        CompletableFuture<ApiKeys.Created> child;
        CompletableFuture<ApiKeys.Revoked> revoked;
        try (HeldWriteLock lock = new HeldWriteLock(database)) {
            child = CompletableFuture.supplyAsync(
                    () -> keys.create(new KeyRequest("child", Role.ADMIN, null, null), leaked), THREADS);
            Wait.until(() -> keys.list().size() == 2);
            revoked = CompletableFuture.supplyAsync(() -> keys.revoke("leaked"), THREADS);
            Wait.until(() -> !leaked.isValid());
            assertThat(revoked).isNotDone();
        }

        assertThat(revoked.join().descendants()).hasSize(1);
        assertThat(keys.verify(child.join().secret())).isNull();
        assertThat(database.localState().list(NAMESPACE)).isEmpty();
    }

    @Test
    void keys_whose_creator_an_earlier_release_has_revoked_end_although_its_name_is_used_again() {
        create("grandchild", null, create("child", null, create("root", null, Principal.OPERATOR)));
        keys.close();
        database.localState().put(NAMESPACE, "root", Json.parse("""
                {"name": "root", "role": "admin", "permissions": null, "createdAt": "2029-01-01T00:00:00Z", "expiresAt": null, "sha256": "00"}
                """));
        keys = new ApiKeys(database, () -> now);

        assertThat(keys.list())
                .extracting(key -> key.name() + " " + key.createdBy())
                .containsExactly("root null");
        create("child", null, Principal.OPERATOR);
        assertThat(database.localState().list(NAMESPACE)).containsOnlyKeys("root", "child");
    }

    @Test
    void the_last_use_is_tracked_without_the_write_lock() {
        String secret = keys.create(new KeyRequest("a", Role.READ, null, null), Principal.OPERATOR)
                .secret();
        assertThat(keys.list().getFirst().lastUsedAt()).isNull();
        try (HeldWriteLock lock = new HeldWriteLock(database)) {
            keys.verify(secret);
            now = now.plusSeconds(5);
            keys.verify(secret);
            assertThat(keys.list().getFirst().lastUsedAt()).isEqualTo(now);
        }
        reopen();
        assertThat(keys.list().getFirst().lastUsedAt()).isEqualTo(now);
    }

    static void usesAreStoredTogetherAndDelayNoStop(Path folder, Tuning tuning) {
        try (OpenDatabase database = OpenDatabase.open(DatabaseOptions.server(folder, "demo"))) {
            try (Tuning.Scope scope = tuning.with(KEY_USE_SAVE_MS, 1).install();
                    ApiKeys keys = used(database, "periodic")) {
                Wait.until(() -> isUseStored(database, "periodic"));
            }
            try (Tuning.Scope scope =
                    tuning.with(KEY_USE_CLOSE_MS, Wait.LIMIT_MS).install()) {
                used(database, "stopped").close();
                assertThat(isUseStored(database, "stopped")).isTrue();
            }
            try (Tuning.Scope scope = tuning.with(KEY_USE_CLOSE_MS, 1).install()) {
                ApiKeys keys = used(database, "blocked");
                try (HeldWriteLock lock = new HeldWriteLock(database)) {
                    keys.close();
                    assertThat(isUseStored(database, "blocked")).isFalse();
                }
            }
        }
    }

    private static ApiKeys used(OpenDatabase database, String name) {
        ApiKeys keys = new ApiKeys(database, InstantSource.system());
        keys.verify(keys.create(new KeyRequest(name, Role.READ, null, null), Principal.OPERATOR)
                .secret());
        return keys;
    }

    private static boolean isUseStored(OpenDatabase database, String name) {
        return ((Value.Struct) database.localState().get(NAMESPACE, name)).get("lastUsedAt") instanceof Value.Text;
    }
}
