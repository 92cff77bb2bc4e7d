package io.ibid.server.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoAuthenticationCallback;
import io.ibid.DittoAuthenticationProvider;
import io.ibid.DittoAuthenticationStatus;
import io.ibid.DittoAuthenticator;
import io.ibid.DittoConfig;
import io.ibid.DittoException;
import io.ibid.DittoFactory;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.HttpListener;
import io.ibid.peer.runtime.HttpOptions;
import io.ibid.peer.runtime.HttpServer;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.testkit.Wait;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application that connects to a server, as the quick starts do it. */
@Tag("slow")
class ServerAppTest {
    @TempDir
    Path directory;

    private OpenDatabase server;
    private HttpServer http;

    @BeforeEach
    void open() {
        server = OpenDatabase.open(DatabaseOptions.server(directory.resolve("server"), "tasks"));
        http = HttpListener.find().start(server, new HttpOptions("127.0.0.1", 0, "a key for these tests", "token"));
        server.sync().start(List.of(), List.of());
    }

    @AfterEach
    void close() {
        http.close();
        server.close();
    }

    private Ditto app(String name) {
        return DittoFactory.create(new DittoConfig.Builder("tasks")
                .serverConnect("http://127.0.0.1:" + http.port())
                .persistenceDirectory(directory.resolve(name))
                .build());
    }

    private long tasksOfTheServer() {
        try (Execution result =
                server.execute("SELECT COUNT(*) AS n FROM tasks", Value.Struct.EMPTY, ExecuteOptions.STANDARD)) {
            return ((Value.Int) result.next().value().get("n")).value();
        }
    }

    private void awaitTasksOfTheServer(long number) {
        Wait.until(this::tasksOfTheServer, tasks -> tasks == number);
    }

    @Test
    void an_app_syncs_after_its_expiration_handler_logs_in() throws Exception {
        BlockingQueue<Duration> asked = new LinkedBlockingQueue<>();
        BlockingQueue<String> titles = new LinkedBlockingQueue<>();
        try (Ditto ditto = app("app")) {
            ditto.getAuth().setExpirationHandler((instance, left) -> {
                asked.add(left);
                return instance.getAuth()
                        .login("token", DittoAuthenticationProvider.development())
                        .thenRun(() -> {});
            });
            assertThat(ditto.getAuth().getStatus().isAuthenticated()).isFalse();
            ditto.getSync().registerSubscription("SELECT * FROM tasks");
            ditto.getStore()
                    .registerObserver(
                            "SELECT * FROM tasks",
                            result -> result.getItems()
                                    .forEach(item -> titles.add(
                                            String.valueOf(item.getValue().get("title"))
                                                    .replace("\"", ""))));
            ditto.getSync().start();
            assertThat(asked.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).isEqualTo(Duration.ZERO);
            ditto.store
                    .execute("INSERT INTO tasks DOCUMENTS (:task)", Map.of("task", Map.of("title", "milk")))
                    .close();
            assertThat(titles.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).isEqualTo("milk");
            awaitTasksOfTheServer(1);
            assertThat(ditto.getAuth().getStatus().isAuthenticated()).isTrue();
            server.execute(
                            "INSERT INTO tasks DOCUMENTS ({'title': 'bread'})",
                            Value.Struct.EMPTY,
                            ExecuteOptions.STANDARD)
                    .close();
            String title = titles.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS);
            while ("milk".equals(title)) {
                title = titles.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS);
            }
            assertThat(title).isEqualTo("bread");
            ditto.getSync().stop();
            assertThat(asked).isEmpty();
            ditto.getAuth().logout();
            assertThat(ditto.getAuth().getStatus().isAuthenticated()).isFalse();
        }
    }

    @Test
    void nothing_syncs_until_the_app_has_a_valid_token() throws Exception {
        AtomicReference<String> token = new AtomicReference<>("wrong");
        BlockingQueue<DittoException> refusals = new LinkedBlockingQueue<>();
        try (Ditto ditto = app("app")) {
            ditto.getAuth().setExpirationHandler((instance, left) -> {
                CompletableFuture<Void> tried = new CompletableFuture<>();
                instance.getAuth().login(token.get(), DittoAuthenticationProvider.development(), exception -> {
                    if (exception != null) {
                        refusals.add(exception);
                    }
                    tried.complete(null);
                });
                return tried;
            });
            ditto.store
                    .execute("INSERT INTO tasks DOCUMENTS ({'title': 'milk'})")
                    .close();
            ditto.getSync().start();
            DittoException rejection = refusals.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS);
            assertThat(rejection).isInstanceOf(DittoException.AuthenticationException.class);
            assertThat(rejection.getCode()).isEqualTo("authentication/failed-to-authenticate");
            assertThat(rejection).hasMessageContaining("the token does not match the server's --dev-token");
            try (Ditto later = app("later")) {
                later.getAuth()
                        .setExpirationHandler((it, left) -> it.getAuth()
                                .login("token", DittoAuthenticationProvider.development())
                                .thenRun(() -> {}));
                later.getSync().start();
                Wait.until(() -> later.getPresence().getGraph().getLocalPeer().isConnectedToDittoServer());
            }
            assertThat(tasksOfTheServer()).isZero();
            token.set("token");
            awaitTasksOfTheServer(1); // it is asked again after a while
        }
    }

    @Test
    @SuppressWarnings("deprecation")
    void a_callback_of_version_4_follows_the_login_status() throws Exception {
        BlockingQueue<Boolean> told = new LinkedBlockingQueue<>();
        BlockingQueue<DittoAuthenticationStatus> observed = new LinkedBlockingQueue<>();
        BlockingQueue<String> answers = new LinkedBlockingQueue<>();
        try (Ditto ditto = app("app")) {
            ditto.auth.observeStatus(observed::add);
            assertThat(observed.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS))
                    .isEqualTo(new DittoAuthenticationStatus(false, null));
            ditto.auth.setCallback(new DittoAuthenticationCallback() {
                @Override
                public void onAuthenticationRequired(DittoAuthenticator authenticator) {
                    authenticator.login(
                            "token",
                            DittoAuthenticationProvider.development().getRawValue(),
                            (clientInfo, exception) -> answers.add(clientInfo + " " + exception));
                }

                @Override
                public void onAuthenticationExpiringSoon(DittoAuthenticator authenticator, long secondsRemaining) {
                    throw new AssertionError(secondsRemaining);
                }

                @Override
                public void onAuthenticationStatusDidChange(DittoAuthenticator authenticator) {
                    told.add(authenticator.getStatus().isAuthenticated());
                }
            });
            ditto.sync.start();
            assertThat(answers.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).endsWith(" null");
            assertThat(told.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();
            assertThat(observed.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS).isAuthenticated())
                    .isTrue();
            ditto.store
                    .execute("INSERT INTO tasks DOCUMENTS ({'title': 'milk'})")
                    .close();
            awaitTasksOfTheServer(1);
            ditto.auth.logout(
                    instance -> instance.store.execute("EVICT FROM tasks").close());
            assertThat(ditto.store.execute("SELECT * FROM tasks").getItems()).isEmpty();
            assertThat(told.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).isFalse();
            assertThat(observed.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS).isAuthenticated())
                    .isFalse();
        }
    }

    @Test
    void a_handler_that_throws_does_not_end_anything() throws Exception {
        AtomicReference<Boolean> fails = new AtomicReference<>(true);
        try (Ditto ditto = app("app")) {
            ditto.getAuth().setExpirationHandler((instance, left) -> {
                if (fails.getAndSet(false)) {
                    throw new IllegalStateException("the app's own mistake");
                }
                return instance.getAuth()
                        .login("token", DittoAuthenticationProvider.development())
                        .thenRun(() -> {});
            });
            ditto.store
                    .execute("INSERT INTO tasks DOCUMENTS ({'title': 'milk'})")
                    .close();
            ditto.getSync().start();
            awaitTasksOfTheServer(1);
        }
    }

    @Test
    void a_server_on_another_machine_has_to_be_reached_by_tls() {
        try (Ditto ditto = DittoFactory.create(new DittoConfig.Builder("tasks")
                .serverConnect("http://192.0.2.1:4080")
                .persistenceDirectory(directory.resolve("far"))
                .build())) {
            ditto.getAuth().setExpirationHandler((instance, left) -> CompletableFuture.completedFuture(null));
            assertThatThrownBy(() -> ditto.getSync().start())
                    .isInstanceOfSatisfying(
                            DittoException.class, e -> assertThat(e.getCode()).isEqualTo("transport/tls-required"));
        }
    }
}
