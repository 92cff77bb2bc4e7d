package io.ibid.server.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoAuthenticationProvider;
import io.ibid.DittoAuthenticator;
import io.ibid.DittoConfig;
import io.ibid.DittoException;
import io.ibid.DittoFactory;
import io.ibid.DittoLog;
import io.ibid.DittoLogLevel;
import io.ibid.DittoLogger;
import io.ibid.DittoQueryResult;
import io.ibid.peer.runtime.HttpListener;
import io.ibid.peer.runtime.HttpOptions;
import io.ibid.peer.runtime.HttpServer;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.testkit.Wait;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An application that connects to a server, as the guides write one: expiration handler, subscription, observer,
 * statements, presence.
 */
@Tag("slow")
class ServerModeTest {
    private static final String TOKEN = "open sesame";

    @TempDir
    Path directory;

    private OpenDatabase server;
    private HttpServer http;

    @BeforeEach
    void open() {
        server = OpenDatabase.open(DatabaseOptions.server(directory.resolve("server"), "shop"));
        http = HttpListener.find().start(server, new HttpOptions("127.0.0.1", 0, "a key for these tests", TOKEN));
        server.sync().start(List.of(), List.of());
    }

    @AfterEach
    void close() {
        http.close();
        server.close();
    }

    private Ditto device(String name) {
        return DittoFactory.create(new DittoConfig.Builder("shop")
                .serverConnect("http://127.0.0.1:" + http.port())
                .persistenceDirectory(directory.resolve(name))
                .build());
    }

    private static <T> T await(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(Wait.LIMIT_SECONDS, TimeUnit.SECONDS);
    }

    @Test
    void two_applications_sync_over_a_server_that_they_log_in_at() throws Exception {
        try (Ditto one = device("one");
                Ditto two = device("two")) {
            List<Duration> asked = new CopyOnWriteArrayList<>();
            for (Ditto ditto : List.of(one, two)) {
                ditto.getAuth().setExpirationHandler((it, left) -> {
                    asked.add(left);
                    return it.getAuth()
                            .login(TOKEN, DittoAuthenticationProvider.development())
                            .thenRun(() -> {});
                });
                ditto.getSync().registerSubscription("SELECT * FROM tasks");
                ditto.getSync().start();
            }
            BlockingQueue<String> seen = new LinkedBlockingQueue<>();
            two.getStore().registerObserver("SELECT * FROM tasks", result -> {
                for (var item : result.getItems()) {
                    seen.add(item.getValue().get("title").asString());
                }
            });
            long commit;
            try (DittoQueryResult result = await(one.getStore()
                    .executeRaw("INSERT INTO tasks DOCUMENTS (:task)", Map.of("task", Map.of("title", "buy milk"))))) {
                commit = result.getCommitId();
            }
            assertThat(seen.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).isEqualTo("buy milk");
            await(one.getSync().whenSyncedToServer(commit));
            assertThat(asked).startsWith(Duration.ZERO);
            assertThat(one.getAuth().getStatus().isAuthenticated()).isTrue();
            assertThat(one.getPresence().getGraph().getLocalPeer().isConnectedToDittoServer())
                    .isTrue();
            assertThat(one.getPresence().getGraph().getRemotePeers()).isEmpty();
            one.getAuth().logout();
            assertThat(one.getSync().isActive()).isFalse();
            assertThat(one.getAuth().getStatus().isAuthenticated()).isFalse();
        }
    }

    @Test
    void a_user_who_takes_a_while_to_log_in_is_waited_for_without_a_complaint() throws Exception {
        List<String> told = new CopyOnWriteArrayList<>();
        try (Ditto ditto = device("one")) {
            DittoLogger.setCustomLogCallback((level, message) -> told.add(message));
            ditto.getAuth().setExpirationHandler((it, left) -> {
                Thread.sleep(1_000);
                return it.getAuth()
                        .login(TOKEN, DittoAuthenticationProvider.development())
                        .thenRun(() -> {});
            });
            ditto.getSync().start();
            Wait.until(() -> ditto.getPresence().getGraph().getLocalPeer().isConnectedToDittoServer());
            assertThat(told).noneMatch(line -> line.contains("cannot connect"));
        }
    }

    @Test
    void an_app_that_ignores_a_refused_login_is_warned_once_with_the_reason() throws Exception {
        List<String> warnings = new CopyOnWriteArrayList<>();
        try (Ditto ditto = DittoFactory.create(new DittoConfig.Builder("other")
                .serverConnect("http://127.0.0.1:" + http.port())
                .persistenceDirectory(directory.resolve("other"))
                .build())) {
            DittoLogger.setCustomLogCallback((level, message) -> {
                if (level == DittoLogLevel.WARNING && (message.contains("no database") || message.equals("marker"))) {
                    warnings.add(message);
                }
            });
            ditto.getAuth()
                    .setExpirationHandler((it, left) -> it.getAuth()
                            .login(TOKEN, DittoAuthenticationProvider.development())
                            .thenRun(() -> {}));
            ditto.getSync().start();
            Wait.until(() -> !warnings.isEmpty());
            await(ditto.getAuth().login(TOKEN, DittoAuthenticationProvider.development()));
            DittoLog.w("test", "marker");
            Wait.until(() -> warnings.remove("marker")); // the callback is called in order
            assertThat(warnings)
                    .singleElement()
                    .asString()
                    .contains("no database \"other\"; it serves \"shop\" (set with --database)");
        } finally {
            DittoLogger.unsetCustomLogCallback();
        }
    }

    @Test
    void a_wrong_token_gives_a_failed_login_result() throws Exception {
        try (Ditto ditto = device("one")) {
            DittoAuthenticator auth = ditto.getAuth();
            BlockingQueue<DittoAuthenticator.LoginResult> logins = new LinkedBlockingQueue<>();
            auth.setExpirationHandler((it, left) -> it.getAuth()
                    .login("wrong", DittoAuthenticationProvider.development())
                    .thenAccept(logins::add));
            ditto.store.execute("INSERT INTO tasks DOCUMENTS ({'_id': 1})").close();
            ditto.getSync().start();
            DittoAuthenticator.LoginResult refused = logins.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS);
            assertThat(refused.exception())
                    .isInstanceOfSatisfying(
                            DittoException.AuthenticationException.class,
                            e -> assertThat(e.getCode()).isEqualTo("authentication/failed-to-authenticate"));
            try (Ditto later = device("later")) {
                later.getAuth()
                        .setExpirationHandler((it, left) -> it.getAuth()
                                .login(TOKEN, DittoAuthenticationProvider.development())
                                .thenRun(() -> {}));
                later.getSync().start();
                Wait.until(() -> later.getPresence().getGraph().getLocalPeer().isConnectedToDittoServer());
            }
            assertThat(ditto.getPresence().getGraph().getLocalPeer().isConnectedToDittoServer())
                    .isFalse();
            Wait.until(() -> ditto.getSync().isActive());
        }
    }

    @Test
    void start_fails_without_a_handler_or_required_tls() throws Exception {
        try (Ditto ditto = device("one")) {
            assertThatThrownBy(() -> ditto.getSync().start())
                    .isInstanceOf(DittoException.AuthenticationException.class);
        }
        try (Ditto ditto = DittoFactory.create(new DittoConfig.Builder("shop")
                .serverConnect("http://192.0.2.1:80")
                .persistenceDirectory(directory.resolve("two"))
                .build())) {
            ditto.getAuth()
                    .setExpirationHandler(
                            (it, left) -> it.getAuth().login("t", "p").thenRun(() -> {}));
            assertThatThrownBy(() -> ditto.getSync().start())
                    .isInstanceOfSatisfying(
                            DittoException.TransportException.class,
                            e -> assertThat(e.getCode()).isEqualTo("transport/tls-required"));
        }
    }
}
