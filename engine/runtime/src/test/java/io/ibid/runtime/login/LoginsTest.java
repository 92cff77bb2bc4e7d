package io.ibid.runtime.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Attestation;
import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Login;
import io.ibid.core.auth.LoginSets;
import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.WritePermit;
import io.ibid.core.env.Clock;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Timers;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.runtime.link.ServerAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The driver of logins in virtual time. Each server accepts every token as the name of a user, for a minute. */
class LoginsTest {
    private static final ServerAddress MAIN = ServerAddress.parse("https://main.test");
    private static final ServerAddress OTHER = ServerAddress.parse("https://other.test");
    private static final long OFFLOAD_MS = 10;
    private static final String SETS =
            "{'rules': {}, 'values': {'mine': [7]}, 'truncated': ['mine'], 'limited': [], 'skipping': ['mine'], 'evaluatedAt': 5}";

    private final Host host = new Host();
    private final List<String> events = new ArrayList<>();
    private Logins logins = open();

    private record Credential(String user) implements LoginCredential {
        @Override
        public @Nullable WritePermit permit() {
            return null;
        }

        static @Nullable Credential read(Value.Struct fields) {
            return fields.get("certificate") instanceof Value.Text(String user) ? new Credential(user) : null;
        }

        @Override
        public Grant grant() {
            return new Grant(user, Permissions.ALL, Value.Struct.EMPTY, false, 1, 2);
        }

        @Override
        public @Nullable LoginCredential successor() {
            return null;
        }

        @Override
        public @Nullable Attestation attestation() {
            return null;
        }

        @Override
        public PeerKey authorityKey() {
            return PeerKey.of(HexFormat.of().parseHex("03" + "ca".repeat(PeerKey.LENGTH - 1)));
        }

        @Override
        public Value.Struct.Builder addTo(Value.Struct.Builder fields) {
            return fields.put("certificate", Value.of(user));
        }
    }

    private record Task(long atMs, long order, Runnable work) {}

    private final class Host implements Clock, Timers, LoginStore, LoginHttp, LoginTarget {
        private final PriorityQueue<Task> tasks =
                new PriorityQueue<>(Comparator.comparingLong(Task::atMs).thenComparingLong(Task::order));
        private long nowMs = 1_000;
        private long order;
        private int loginRequests;
        private final List<Long> exchangesAtMs = new ArrayList<>();
        private int status = 200;
        private String suffix = "+";
        private byte @Nullable [] stored;

        void advance(long ms) {
            long endMs = nowMs + ms;
            while (!tasks.isEmpty() && tasks.peek().atMs() <= endMs) {
                Task next = tasks.remove();
                nowMs = next.atMs();
                next.work().run();
            }
            nowMs = endMs;
        }

        @Override
        public Timer after(long delayMs, Runnable work) {
            Task task = new Task(nowMs + delayMs, order++, work);
            tasks.add(task);
            return () -> tasks.remove(task);
        }

        @Override
        public long wallMs() {
            return nowMs;
        }

        @Override
        public long monotonicMs() {
            return nowMs;
        }

        @Override
        public byte @Nullable [] read() {
            return stored;
        }

        @Override
        public void write(byte[] content) {
            stored = content;
            events.add("saved");
        }

        @Override
        public void delete() {
            stored = null;
        }

        @Override
        public Connection open(ServerAddress server) {
            return new Connection() {
                @Override
                public void send(URI uri, @Nullable String json, Listener listener) {
                    listener.onBytes(respond(json).replace('\'', '"').getBytes(StandardCharsets.UTF_8));
                    listener.onComplete(json == null ? 200 : status);
                }

                @Override
                public void close() {}
            };
        }

        private String respond(@Nullable String json) {
            if (json == null) {
                return "{'challenge': 'c'}";
            }
            if (((Value.Struct) Json.parse(json)).get("exchange") instanceof Value.Text(String former)) {
                exchangesAtMs.add(nowMs);
                return "{'jwt': '%s', 'certificate': 'ann', 'expirationSeconds': 60, 'sets': %s}"
                        .formatted(former + suffix, SETS);
            }
            String user = ((Value.Text) ((Value.Struct) Json.parse(json)).get("token")).value();
            return "{'jwt': 'jwt-%d', 'userID': '%s', 'certificate': '%s', 'expirationSeconds': 60, 'sets': %s}"
                    .formatted(++loginRequests, user, user, SETS);
        }

        @Override
        public void setRoutingHint(long hint) {}

        @Override
        public void setLogin(Login login, Runnable applied, Consumer<IbidException> failed) {
            events.add(login.equals(Login.NONE) ? "nobody" : login.grant().userId());
            applied.run();
        }

        @Override
        public StoreId storeId() {
            return new StoreId(1, 2);
        }

        @Override
        public String revocationsDigest() {
            return "";
        }

        @Override
        public void addRevocations(List<byte[]> encodings, PeerKey authority, Runnable done) {
            done.run();
        }
    }

    private Logins open() {
        LoginHost effects = new LoginHost(
                "pk",
                challenge -> challenge,
                Credential::read,
                host,
                host,
                (work, done) -> host.after(OFFLOAD_MS, () -> {
                    work.run();
                    done.accept(null);
                }));
        return new Logins("shop", effects, host, host, host, task -> host.after(0, task));
    }

    private void logIn(ServerAddress server, String user) {
        logins.logIn(server, new Logins.Secret("staff", user), null, outcome -> events.add("returned"));
    }

    private void dial(ServerAddress server) {
        logins.awaitToken(server, events::add, failure -> events.add(failure.text()));
    }

    @Test
    void the_database_learns_of_a_login_before_a_dial_and_the_user_shows_once_it_is_saved() {
        logins.expect(MAIN);
        dial(MAIN);
        logIn(MAIN, "ann");

        host.advance(2 * OFFLOAD_MS);
        assertThat(events).containsExactly("ann", "jwt-1");
        assertThat(logins.view().userInEffect(MAIN)).isNull();

        host.advance(OFFLOAD_MS);
        assertThat(events).containsExactly("ann", "jwt-1", "saved", "returned");
        assertThat(logins.view().userInEffect(MAIN)).isEqualTo("ann");
    }

    @Test
    void a_logout_during_the_saving_of_a_login_lasts_through_a_restart() {
        logIn(MAIN, "ann");
        host.advance(2 * OFFLOAD_MS);
        logins.logOut(MAIN, () -> events.add("logged out"));
        logins.close(() -> events.add("closed"));
        host.advance(100);
        assertThat(events).containsExactly("ann", "nobody", "saved", "saved", "returned", "logged out", "closed");

        logins = open();
        logins.expect(MAIN);
        assertThat(logins.view().identifying()).isNull();
    }

    @Test
    void a_secret_is_used_at_a_dial_and_renewed_only_while_the_server_is_dialled() {
        logins.use(MAIN, "staff", () -> new Logins.Secret("staff", "ann"));
        logins.setDialled(List.of(MAIN.toString()));
        host.advance(10_000);
        assertThat(host.loginRequests).isZero();

        dial(MAIN);
        host.advance(29_000);
        assertThat(host.loginRequests).isOne();
        host.advance(2_000);
        assertThat(host.loginRequests).isEqualTo(2);

        logins.setDialled(List.of());
        host.advance(120_000);
        assertThat(host.loginRequests).isEqualTo(2);
    }

    @Test
    void a_renewal_resumes_whichever_of_its_steps_a_full_heap_has_aborted() {
        logins.use(MAIN, "staff", () -> new Logins.Secret("staff", "ann"));
        logins.setDialled(List.of(MAIN.toString()));
        dial(MAIN);
        host.advance(1_000);
        for (long sinceDueMs = -OFFLOAD_MS / 2; sinceDueMs < 3 * OFFLOAD_MS; sinceDueMs += OFFLOAD_MS) {
            ServerLogin before = logins.view().current(MAIN);
            host.advance(before.untilHalf().toMillis() + sinceDueMs);
            host.tasks.clear();
            logins.restartAfterFullHeap();
            host.advance(1_000);
            assertThat(logins.view().current(MAIN).credential()).isNotEqualTo(before.credential());
        }
    }

    @Test
    void a_secret_that_was_replaced_while_it_was_read_does_not_log_its_user_in() {
        logins.use(MAIN, "staff", () -> new Logins.Secret("staff", "ann"));
        dial(MAIN);
        host.advance(OFFLOAD_MS / 2);
        logins.logOut(MAIN, () -> {});
        logins.use(MAIN, "staff", () -> new Logins.Secret("staff", "ben"));
        host.advance(100);

        assertThat(events).containsExactly("ben", "saved", "jwt-1");
    }

    private void outdateLogin() {
        logIn(MAIN, "ann");
        host.advance(100);
        logins.onOutdated(MAIN, "jwt-1");
        events.clear();
    }

    @Test
    void a_dial_exchanges_an_outdated_token_at_once_but_only_once_a_second_and_keeps_its_lifetime() {
        outdateLogin();
        ServerLogin before = logins.view().current(MAIN);
        dial(MAIN);
        host.advance(3 * OFFLOAD_MS);
        assertThat(events).containsExactly("jwt-1+", "saved");

        logins.onOutdated(MAIN, "jwt-1+");
        dial(MAIN);
        host.advance(5_000);
        assertThat(host.exchangesAtMs).containsExactly(1_110L, 2_110L);
        assertThat(logins.view().current(MAIN))
                .isEqualTo(before.with("jwt-1++", before.certified(), null, before.sets()));
        assertThat(open().view().current(MAIN).credential()).isEqualTo("jwt-1++");
    }

    @Test
    void a_dial_continues_if_the_exchange_brings_the_same_token() {
        outdateLogin();
        host.suffix = "";
        dial(MAIN);
        host.advance(5_000);
        assertThat(events).contains("jwt-1");
        assertThat(host.exchangesAtMs).hasSize(1);
    }

    @Test
    void a_failed_exchange_keeps_the_login_and_after_a_rejected_one_the_dial_shows_the_old_token() {
        outdateLogin();
        for (int status : List.of(503, 401, 200)) {
            host.status = status;
            dial(MAIN);
            host.advance(2_000);
            assertThat(logins.view().userInEffect(MAIN)).isEqualTo("ann");
        }
        assertThat(host.exchangesAtMs).hasSize(2);
        assertThat(events).hasSize(3).endsWith("jwt-1").first().asString().contains("503");
    }

    @Test
    void a_failing_provider_is_not_reported_as_an_unreachable_server() {
        host.status = 503;
        List<LoginOutcome> outcomes = new ArrayList<>();
        logins.logIn(MAIN, new Logins.Secret("staff", "ann"), null, outcomes::add);
        host.advance(100);

        assertThat(((LoginOutcome.Failed) outcomes.getFirst()).error())
                .hasMessageStartingWith("Cannot log in at the server")
                .hasMessageContaining("503");
    }

    @Test
    void the_sets_of_a_login_last_through_a_restart() {
        connect();

        assertThat(open().view().current(MAIN).sets())
                .isEqualTo(LoginSets.ofValue(Json.parse(SETS.replace('\'', '"'))));
        assertThat(logins.view().isIdentifiedBy(MAIN)).isTrue();
        assertThat(logins.view().isIdentifiedBy(OTHER)).isFalse();
    }

    private void connect() {
        logIn(MAIN, "ann");
        host.advance(100);
        logins.setDialled(List.of(MAIN.toString()));
        events.clear();
    }

    @Test
    void refreshes_back_off_under_constant_requests_until_those_pause() {
        connect();
        for (int i = 0; i < 170; i++) {
            logins.refreshCredential(MAIN);
            host.advance(100);
            assertThat(logins.view().userInEffect(MAIN)).isEqualTo("ann");
        }
        host.advance(12_000);
        logins.refreshCredential(MAIN);
        host.advance(20_000);

        assertThat(host.exchangesAtMs).map(ms -> ms / 1_000).containsExactly(1L, 2L, 4L, 8L, 16L, 28L, 30L);
    }

    @Test
    void a_refresh_is_repeated_if_it_was_requested_in_flight_or_a_renewal_has_overtaken_it() {
        connect();
        logins.refreshCredential(MAIN);
        host.advance(OFFLOAD_MS);
        logins.refreshCredential(MAIN);
        host.advance(5_000);
        assertThat(logins.view().current(MAIN).credential()).isEqualTo("jwt-1++");

        logIn(MAIN, "ann");
        host.advance(OFFLOAD_MS / 2);
        logins.refreshCredential(MAIN);
        host.advance(5_000);
        assertThat(logins.view().current(MAIN).credential()).isEqualTo("jwt-2+");
    }

    @Test
    void a_failed_refresh_is_retried_until_a_dial_which_does_not_wait_for_it() {
        connect();
        host.status = 503;
        logins.refreshCredential(MAIN);
        host.advance(5_000);
        dial(MAIN);
        host.advance(0);
        assertThat(events).containsExactly("jwt-1");

        host.advance(20_000);
        assertThat(host.exchangesAtMs).map(ms -> ms / 1_000).containsExactly(1L, 2L, 4L);
    }

    @Test
    void a_refresh_does_not_undo_a_logout() {
        connect();
        logins.refreshCredential(MAIN);
        host.advance(OFFLOAD_MS);
        logins.logOut(MAIN, () -> {});
        host.advance(2_000);

        assertThat(events).containsExactly("nobody", "saved");
    }

    @Test
    void a_rejection_shows_once_a_restart_cannot_undo_it() {
        connect();
        logins.onRejected(MAIN, "jwt-1");
        assertThat(logins.view().current(MAIN)).isNull();
        assertThat(logins.view().userInEffect(MAIN)).isEqualTo("ann");

        host.advance(OFFLOAD_MS);
        assertThat(logins.view().userInEffect(MAIN)).isNull();
        assertThat(open().view().current(MAIN)).isNull();
    }

    @Test
    void an_exchange_does_not_undo_a_logout() {
        outdateLogin();
        dial(MAIN);
        host.advance(OFFLOAD_MS);
        logins.logOut(MAIN, () -> {});
        host.advance(2_000);
        assertThat(events).containsExactly("nobody", "not logged in to this server", "saved");
    }

    @Test
    void an_exchange_does_not_undo_a_change_of_user() {
        outdateLogin();
        logIn(MAIN, "ben");
        host.advance(OFFLOAD_MS / 2);
        dial(MAIN);
        host.advance(2_000);
        assertThat(host.exchangesAtMs).hasSize(1);
        assertThat(events).containsExactly("ben", "saved", "returned", "jwt-2");
    }

    @Test
    void a_dial_that_waits_for_a_login_ends_when_sync_stops() {
        logins.expect(MAIN);
        logins.setDialled(List.of(MAIN.toString()));
        dial(MAIN);
        host.advance(100);
        logins.setDialled(List.of());
        logIn(MAIN, "ann");
        host.advance(100);

        assertThat(events).containsExactly("not logged in to this server", "ann", "saved", "returned");
    }

    @Test
    void the_second_server_identifies_the_device_once_the_first_login_expires_but_a_guest_never_does() {
        ServerAddress further = ServerAddress.parse("https://further.test");
        logins.useAsGuest(further);
        dial(further);
        host.advance(100);
        assertThat(logins.view().current(further)).isNotNull();
        assertThat(logins.view().hasServer()).isFalse();

        logIn(MAIN, "ann");
        host.advance(30_000);
        logIn(OTHER, "ben");
        host.advance(29_000);
        assertThat(events).contains("ann").doesNotContain("ben", "development");
        host.advance(2_000);
        assertThat(events).endsWith("ben");
    }
}
