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
import io.ibid.core.env.Randomness;
import io.ibid.core.env.Timers;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.runtime.link.ServerAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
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

    private final class Host implements Clock, Timers, Randomness, LoginStore, LoginHttp, LoginTarget {
        private final PriorityQueue<Task> tasks =
                new PriorityQueue<>(Comparator.comparingLong(Task::atMs).thenComparingLong(Task::order));
        private long nowMs = 1_000;
        private long order;
        private int loginRequests;
        private final List<Long> exchangesAtMs = new ArrayList<>();
        private int status = 200;
        private String suffix = "+";
        private byte @Nullable [] stored;
        private boolean isDiskFull;
        private final List<String> revokedUsers = new ArrayList<>();
        private final Random random = new Random(1);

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
        public void write(byte[] content) throws IOException {
            if (isDiskFull) {
                throw new IOException("the disk is full");
            }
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
        public void fill(byte[] bytes) {
            random.nextBytes(bytes);
        }

        @Override
        public long below(long bound) {
            return random.nextLong(bound);
        }

        @Override
        public boolean isRevoked(Grant grant) {
            return revokedUsers.contains(grant.userId());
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
                    try {
                        work.run();
                    } catch (UncheckedIOException failure) {
                        done.accept(failure);
                        return;
                    }
                    done.accept(null);
                }));
        return new Logins("shop", effects, host, host, host, host, task -> host.after(0, task));
    }

    private void logIn(ServerAddress server, String user) {
        logins.logIn(server, new Logins.Secret("staff", user), null, outcome -> events.add("returned"));
    }

    private void dial(ServerAddress server) {
        logins.awaitToken(server, events::add, failure -> events.add(failure.text()));
    }

    @Test
    void the_user_shows_only_once_the_login_is_saved() {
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
    void a_secret_is_used_only_while_its_server_is_dialled() {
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
    void a_dial_exchanges_an_outdated_token_at_most_once_a_second() {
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
    void a_failed_exchange_keeps_the_login() {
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
    void only_a_second_server_takes_over_from_an_expired_login() {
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

    // ---- switching users

    private static final String DONE = "done";

    private String outcomeOf(Consumer<Consumer<@Nullable Throwable>> operation) {
        List<String> outcomes = new ArrayList<>();
        operation.accept(failure -> outcomes.add(failure == null ? DONE : failure.getMessage()));
        host.advance(100);
        assertThat(outcomes).hasSize(1);
        return outcomes.getFirst();
    }

    /** Each user's secret is the name with an exclamation mark. */
    private void remember(String... users) {
        for (String user : users) {
            logIn(MAIN, user);
            host.advance(100);
            assertThat(outcomeOf(done -> logins.remember(MAIN, user + "!", null, done)))
                    .isEqualTo(DONE);
        }
    }

    private String switchTo(String user, String secret) {
        return outcomeOf(done -> logins.switchTo(MAIN, user, secret, done));
    }

    private void leave(Departure departure) {
        logins.leave(MAIN, departure, () -> {});
        host.advance(100);
    }

    private void killAndRestart() {
        host.tasks.clear();
        logins = open();
        logins.expect(MAIN);
        host.advance(100);
    }

    private @Nullable String user() {
        return logins.view().userInEffect(MAIN);
    }

    private String savedText() {
        return new String(host.stored, StandardCharsets.UTF_8);
    }

    @Test
    void a_lock_lasts_through_a_restart_until_a_user_gives_the_own_secret() {
        remember("ben", "ann");
        leave(Departure.LOCK);
        killAndRestart();
        assertThat(logins.view().identifying()).isNull();
        assertThat(logins.rememberedUsers(MAIN)).containsExactly("ann", "ben");
        assertThat(logins.rememberedUsers(OTHER)).isEmpty();

        assertThat(switchTo("ben", "ann!")).endsWith("attempts left: 9");
        assertThat(user()).isNull();
        assertThat(switchTo("ben", "ben!")).isEqualTo(DONE);
        killAndRestart();
        assertThat(user()).isEqualTo("ben");
        assertThat(host.loginRequests).isEqualTo(2);
        assertThat(savedText()).doesNotContain("ben!");
    }

    @Test
    void a_logout_erases_only_the_present_users_remembered_login() {
        remember("ben", "ann");
        leave(Departure.LOGOUT);
        assertThat(savedText()).doesNotContain("ann");
        assertThat(switchTo("ann", "ann!")).contains("remembers no login");
        assertThat(logins.rememberedUsers(MAIN)).containsExactly("ben");
    }

    @Test
    void a_logout_after_closing_keeps_the_other_remembered_logins() {
        remember("ben", "ann");
        logins.close(() -> {});
        logins.leaveAfterClose(MAIN, Departure.LOGOUT);
        killAndRestart();
        assertThat(user()).isNull();
        assertThat(logins.rememberedUsers(MAIN)).containsExactly("ben");
    }

    @Test
    void the_tenth_wrong_secret_in_a_row_erases_the_login() {
        remember("ann", "ben");
        switchTo("ann", "0");
        switchTo("ann", "ann!");
        switchTo("ben", "ben!");
        for (int left = 9; left > 0; left--) {
            assertThat(switchTo("ann", "0")).endsWith("attempts left: " + left);
            killAndRestart();
        }
        assertThat(switchTo("ann", "0")).contains("was erased");
        assertThat(savedText()).doesNotContain("ann");
        assertThat(user()).isEqualTo("ben");
    }

    @Test
    void an_attempt_counts_even_if_a_kill_interrupts_its_check() {
        remember("ann");
        for (int i = 0; i < 10; i++) {
            assertThat(logins.rememberedUsers(MAIN)).containsExactly("ann");
            logins.switchTo(MAIN, "ann", "0", failure -> {});
            host.advance(OFFLOAD_MS);
            killAndRestart();
        }
        assertThat(logins.rememberedUsers(MAIN)).isEmpty();
    }

    @Test
    void no_secret_is_checked_while_the_attempt_cannot_be_saved() {
        remember("ann", "ben");
        host.isDiskFull = true;
        assertThat(List.of(switchTo("ann", "0"), switchTo("ann", "ann!")))
                .allMatch(text -> text.startsWith("Cannot save"));
        host.isDiskFull = false;
        assertThat(switchTo("ann", "0")).endsWith("attempts left: 9");
    }

    @Test
    void a_remembered_login_expires_unless_it_is_renewed() {
        remember("ann", "ben");
        host.advance(40_000);
        logIn(MAIN, "ben");
        host.advance(40_000);
        leave(Departure.LOCK);
        assertThat(logins.rememberedUsers(MAIN)).containsExactly("ben");
        assertThat(switchTo("ann", "ann!")).contains("has expired");
        assertThat(switchTo("ben", "ben!")).isEqualTo(DONE);

        logIn(MAIN, "ann");
        host.advance(100);
        assertThat(logins.rememberedUsers(MAIN)).containsExactly("ben");
    }

    @Test
    void a_login_that_the_server_has_rejected_cannot_be_switched_to() {
        remember("ann");
        logins.onRejected(MAIN, "jwt-1");
        leave(Departure.LOCK);
        killAndRestart();
        assertThat(switchTo("ann", "ann!")).contains("has expired");
    }

    @Test
    void a_revocation_during_the_check_of_the_secret_erases_the_login() {
        remember("ann", "ben");
        host.after(OFFLOAD_MS + 1, () -> {
            host.revokedUsers.add("ann");
            logins.forgetRevoked();
        });
        assertThat(switchTo("ann", "ann!")).contains("remembers no login");
        assertThat(savedText()).doesNotContain("ann");
    }

    @Test
    void a_damaged_entry_costs_only_its_own_user_the_login() {
        remember("ann", "ben");
        host.stored = savedText().replaceFirst("salt", "sale").getBytes(StandardCharsets.UTF_8);
        killAndRestart();
        assertThat(logins.rememberedUsers(MAIN)).containsExactly("ben");
    }

    @Test
    void a_secret_is_not_remembered_for_the_user_who_has_come_meanwhile() {
        remember("ann");
        assertThat(outcomeOf(done -> logins.remember(MAIN, "ben!", "ben", done)))
                .contains("the user has changed");
    }

    @Test
    void a_handler_that_was_called_before_a_switch_does_not_bring_the_former_user_back() {
        remember("ben", "ann");
        logins.handlers(MAIN).add(new ExpirationHandler() {
            @Override
            public Runnable call(Duration left, Runnable done) {
                events.add("called");
                return () -> {};
            }

            @Override
            public String name() {
                return "slow";
            }

            @Override
            public String resultName() {
                return "stage";
            }
        });
        logins.setDialled(List.of(MAIN.toString()));
        host.advance(31_000);
        assertThat(events).contains("called");
        switchTo("ben", "ben!");
        host.advance(1_000);

        logIn(MAIN, "ann");
        host.advance(100);
        assertThat(user()).isEqualTo("ben");
    }
}
