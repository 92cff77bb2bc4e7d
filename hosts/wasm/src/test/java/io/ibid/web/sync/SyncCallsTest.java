package io.ibid.web.sync;

import static io.ibid.core.threshold.TransportThreshold.LOGIN_HANDLER_MS;
import static io.ibid.core.threshold.TransportThreshold.LOGIN_RESPONSE_BYTES;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Cbor;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.runtime.calls.tabs.LastLogout;
import io.ibid.runtime.calls.tabs.QueuedSaves;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.Logins;
import io.ibid.web.TestEngine;
import io.ibid.web.engine.TestCalls.Sent;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The order of events among pages, logins and dials. The JavaScript tests have a real server. */
class SyncCallsTest {
    private final TestEngine engine =
            new TestEngine(struct("{'databaseID': 'shop', 'connect': {'mode': 'server', 'url': 'http://localhost'}}"));
    private final FakeNetwork network = engine.network;
    private long lastId;

    @AfterEach
    void close() {
        engine.close();
    }

    private static Value.Struct struct(String json) {
        return (Value.Struct) Json.parse(json.replace('\'', '"'));
    }

    private Sent call(String page, String method, String json) {
        Sent sent = engine.page.send(page, ++lastId, method, struct(json));
        engine.host.settle();
        return sent;
    }

    private Sent start(String page) {
        return call(page, "sync.start", "{'hasHandler': true, 'sinceMs': " + Long.MAX_VALUE + "}");
    }

    private static Value logout(long logoutMs, @Nullable Long stoppedSinceMs) {
        return struct("{'logoutMs': " + logoutMs + ", 'stoppedSinceMs': " + stoppedSinceMs + "}");
    }

    private static Value status(@Nullable String user) {
        return Value.Struct.EMPTY
                .with("userID", user == null ? Value.NULL : Value.of(user))
                .with("isAuthenticated", Value.of(user != null));
    }

    private void respond(String json) {
        network.requests.getLast().respond(200, json.replace('\'', '"'));
        engine.host.settle();
    }

    private Sent beginLogin() {
        Sent login = call("a", "auth.login", "{'provider': 'staff', 'token': 't'}");
        respond("{'challenge': 'c'}");
        return login;
    }

    private static String acceptance(String user) {
        return "{'jwt': 'jwt-of-" + user + "', 'userID': '" + user + "', 'expirationSeconds': 86400}";
    }

    private void logIn(String user) {
        beginLogin();
        respond(acceptance(user));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "sync.subscribe | SELECT * FROM cars",
                "store.execute | INSERT INTO system:sync_subscriptions DOCUMENTS (:row)"
            })
    void an_eviction_directly_after_the_first_subscription_retains_undelivered_changes(String method, String query) {
        try (TestEngine alone = new TestEngine()) {
            alone.page
                    .send(
                            "store.execute",
                            struct("{'query': 'INSERT INTO cars DOCUMENTS (:car)', 'args': {'car': {'_id': 1}}}"))
                    .reply();

            alone.page.send(
                    method, struct("{'query': '" + query + "', 'args': {'row': {'query': 'SELECT * FROM cars'}}}"));
            alone.page
                    .send("store.execute", struct("{'query': 'EVICT FROM cars WHERE true'}"))
                    .reply();

            Sent hidden = alone.page.send(
                    "store.execute", struct("{'query': 'SELECT documents FROM system:unsynced_evictions'}"));
            byte[] row = Cbor.encode(struct("{'documents': 1}"));
            byte[] rows = ByteBuffer.allocate(Integer.BYTES + row.length)
                    .putInt(row.length)
                    .put(row)
                    .array();
            assertThat(((Value.Struct) hidden.reply()).get("rows")).isEqualTo(new Value.Binary(rows));
        }
    }

    @Test
    void one_page_at_a_time_is_asked_to_log_in() {
        start("a");
        Sent first = call("a", "auth.handler", "{}");
        Sent second = call("b", "auth.handler", "{}");
        engine.host.advance(LOGIN_HANDLER_MS.value());
        assertThat(first.events()).hasSize(1);
        assertThat(second.events()).isEmpty();
        engine.host.advance(Logins.CHECK_INTERVAL_MS);
        assertThat(second.events()).hasSize(1);
        engine.page.disconnect("b");
        assertThat(first.events()).hasSize(2);
    }

    @Test
    void a_logout_overrides_a_login_in_flight_on_any_page() {
        logIn("ann");
        Sent logouts = call("b", "page.logouts", "{}");
        start("b");
        Sent handler = call("b", "auth.handler", "{}");
        Sent late = beginLogin();
        call("a", "auth.logout", "{'sinceMs': 1, 'removesHandlers': true}");
        respond(acceptance("ann"));
        assertThat(Json.write(late.reply())).contains("the login was discarded");
        assertThat(logouts.events()).containsExactly(logout(0, null), logout(1, Long.MAX_VALUE));
        start("a");
        engine.host.advance(60_000);
        assertThat(handler.events()).isEmpty();
        assertThat(network.sockets).singleElement().matches(socket -> socket.isClosed);
    }

    @Test
    void a_logout_waits_for_the_saves_of_another_page() {
        logIn("ann");
        call("b", "page.saving", "{}");
        call("a", "auth.logout", "{'sinceMs': 1}");
        start("a");
        assertThat(call("b", "auth.status", "{}").reply()).isEqualTo(status("ann"));

        engine.page.disconnect("b");
        engine.host.advance(1);
        assertThat(call("a", "auth.status", "{}").reply()).isEqualTo(status(null));
        assertThat(call("a", "sync.isActive", "{}").reply()).isEqualTo(Value.TRUE);
    }

    @Test
    void a_frozen_page_delays_a_logout_only_briefly() {
        logIn("ann");
        call("b", "page.saving", "{}");
        call("a", "auth.logout", "{'sinceMs': 1}");
        engine.host.advance(QueuedSaves.WAIT_MS);
        assertThat(call("a", "auth.status", "{}").reply()).isEqualTo(status(null));
    }

    @Test
    void a_logout_voids_only_earlier_calls_of_pages_that_have_not_seen_it() {
        String logout = "{'sinceMs': 50, 'seenLogoutMs': 0}";
        call("a", "auth.logout", logout);
        logIn("ben");
        Sent missed = call("b", "page.logouts", "{}");
        Sent later = call("a", "page.logouts", "{}");
        Sent withClockSetBack = call("c", "page.logouts", "{}");
        call("b", "sync.start", "{'hasHandler': true, 'sinceMs': 49, 'seenLogoutMs': 0}");
        call("a", "sync.start", "{'hasHandler': true, 'sinceMs': 50, 'seenLogoutMs': 0}");
        call("c", "sync.start", "{'hasHandler': true, 'sinceMs': 1, 'seenLogoutMs': 50}");
        call("a", "auth.logout", logout).reply();

        Sent stale = call("b", "auth.login", "{'provider': 'staff', 'token': 't', 'sinceMs': 49, 'seenLogoutMs': 0}");

        assertThat(missed.events()).containsExactly(logout(50, null), logout(50, 49L));
        assertThat(later.events()).containsExactly(logout(50, null));
        assertThat(withClockSetBack.events()).containsExactly(logout(50, null));
        assertThat(Json.write(stale.reply())).contains("the login was discarded");
        assertThat(call("a", "auth.status", "{}").reply()).isEqualTo(status("ben"));
        engine.host.advance(LastLogout.TAKEOVER_MS);
        assertThat(call("a", "sync.isActive", "{}").reply()).isEqualTo(Value.TRUE);
    }

    @Test
    void all_pages_follow_the_newest_lock_or_switch() {
        logIn("ann");
        call("a", "auth.remember", "{'secret': '1111'}").reply();
        Sent status = call("b", "auth.observe", "{}");
        Sent logouts = call("b", "page.logouts", "{}");
        start("b");

        call("a", "auth.lock", "{'sinceMs': 50, 'seenLogoutMs': 0}").reply();
        assertThat(logouts.events()).containsExactly(logout(0, null), logout(50, Long.MAX_VALUE));
        call("c", "auth.switchTo", "{'userID': 'ann', 'secret': '1111', 'sinceMs': 49, 'seenLogoutMs': 0}");
        assertThat(call("a", "auth.status", "{}").reply()).isEqualTo(status(null));

        call("a", "auth.switchTo", "{'userID': 'ann', 'secret': '1111', 'sinceMs': 51, 'seenLogoutMs': 50}")
                .reply();
        assertThat(status.events()).containsExactly(status("ann"), status(null), status("ann"));
    }

    @Test
    void the_status_shows_each_change_of_the_login_at_once() {
        Sent status = call("b", "auth.observe", "{}");
        beginLogin();
        respond("{'jwt': 'jwt-of-ann', 'userID': 'ann', 'expirationSeconds': 62}");
        assertThat(status.events()).hasSize(2);
        engine.host.advance(62_001);
        assertThat(status.events()).hasSize(3);
        logIn("ben");
        call("a", "auth.logout", "{'sinceMs': 7}");

        assertThat(status.events())
                .containsExactly(status(null), status("ann"), status(null), status("ben"), status(null));
    }

    @Test
    void a_watch_of_the_status_does_not_wake_a_client_without_a_login() {
        engine.host.advance(60_000);
        long unwatched = turnsOfAMinute();
        Sent status = call("b", "auth.observe", "{}");
        assertThat(turnsOfAMinute()).isLessThanOrEqualTo(unwatched + 1);
        assertThat(status.events()).containsExactly(status(null));
    }

    private long turnsOfAMinute() {
        long before = engine.host.turns();
        engine.host.advance(60_000);
        return engine.host.turns() - before;
    }

    @Test
    void a_slow_renewal_does_not_bring_the_former_user_back() {
        logIn("ann");
        Sent renewal = beginLogin();
        FakeNetwork.FakeRequest slow = network.requests.getLast();
        logIn("ben");
        slow.respond(200, Json.write(struct(acceptance("ann"))));
        engine.host.settle();
        assertThat(Json.write(renewal.reply())).contains("the login was discarded");
    }

    @Test
    void a_link_shows_the_user_who_has_logged_in_during_its_dial() {
        logIn("ann");
        start("a");
        logIn("ben");
        network.sockets.getLast().listener.onOpen();
        engine.host.settle();
        assertThat(new String(network.sockets.getLast().sent.getFirst(), ISO_8859_1))
                .contains("jwt-of-ben");
    }

    @Test
    void a_new_leader_syncs_on_behalf_of_all_pages() {
        call(
                "a",
                "transports.set",
                "{'connect': {'websocketUrls': ['ws://localhost/']}, 'global': {'routingHint': 7}}");
        logIn("ann");
        call("a", "sync.start", "{'hasHandler': true, 'sinceMs': 0}");
        engine.host.advance(LastLogout.TAKEOVER_MS - 1);
        call("b", "sync.start", "{'hasHandler': true, 'sinceMs': 0}");
        assertThat(network.sockets).isEmpty();
        engine.host.advance(1_000);
        assertThat(network.sockets)
                .extracting(socket -> socket.url)
                .containsExactly("ws://localhost/_ditto?routing_hint=7");
        assertThat(network.requests)
                .hasSize(2)
                .allMatch(request -> request.url().endsWith("?routing_hint=7"));
        call("a", "sync.stop", "{}").reply();
        assertThat(network.sockets.getLast().isClosed).isFalse();
        engine.page.disconnect("b");
        assertThat(network.sockets.getLast().isClosed).isTrue();
    }

    @Test
    void a_start_that_is_stopped_while_a_new_leader_waits_has_no_effect() {
        logIn("ann");
        Sent start = call("a", "sync.start", "{'hasHandler': true, 'sinceMs': 0}");
        call("a", "sync.stop", "{}");
        engine.host.advance(LastLogout.TAKEOVER_MS);
        assertThat(start.reply()).isEqualTo(Value.NULL);
        assertThat(network.sockets).isEmpty();
    }

    @Test
    void the_urls_of_all_pages_add_up_until_they_leave() {
        start("a");
        call("a", "transports.set", "{'connect': {'websocketUrls': ['ws://localhost:1']}}");
        call("b", "transports.set", "{'connect': {'websocketUrls': ['ws://localhost:2']}}");
        assertThat(call("b", "transports.set", "{'connect': {'websocketUrls': 7}}")
                        .error())
                .startsWith("validation/invalid");
        assertThat(engine.engine.engine().dialling().addresses().toString()).contains("localhost:1", "localhost:2");
        engine.page.disconnect("b");
        assertThat(engine.engine.engine().dialling().addresses().toString())
                .contains("localhost:1")
                .doesNotContain("localhost:2");
    }

    @Test
    void an_invalid_url_is_the_problem_of_its_page_alone() {
        Sent own = call("a", "sync.observe", "{}");
        Sent other = call("b", "sync.observe", "{}");
        call("a", "transports.set", "{'connect': {'websocketUrls': ['ftp://x', 'ws://localhost:1']}}");
        call("b", "transports.set", "{}");
        assertThat(start("b").reply()).isEqualTo(Value.NULL);

        assertThat(engine.engine.engine().dialling().addresses().toString()).contains("localhost:1");
        assertThat(Json.write(own.events().getLast())).contains("\"isActive\":true", "ftp://x");
        assertThat(other.events())
                .hasSize(2)
                .noneMatch(event -> Json.write(event).contains("ftp://x"));
        call("a", "transports.set", "{}");
        assertThat(own.events().getLast()).isEqualTo(other.events().getLast());
    }

    @Test
    void a_setter_takes_effect_before_the_next_statement_although_metadata_is_being_stored() {
        engine.page.send("smallPeerInfo.set", struct("{'metadata': {'shop': 7}}"));
        engine.page.send("sync.start", struct("{'hasHandler': true}"));
        Sent stopped = engine.page.send(
                "store.execute",
                Value.Struct.EMPTY.with(
                        "query", Value.of("SELECT cause FROM system:sync_diagnosis WHERE cause = 'sync_stopped'")));
        assertThat(((Value.Struct) stopped.reply()).get("rows")).isEqualTo(new Value.Binary(new byte[0]));
    }

    @Test
    void the_response_to_a_login_is_bounded() {
        String longest = acceptance("ann")
                + " ".repeat(LOGIN_RESPONSE_BYTES.intValue() - acceptance("ann").length());
        Sent accepted = beginLogin();
        respond(longest);
        assertThat(Json.write(accepted.reply())).contains("\"error\":null");
        Sent rejected = beginLogin();
        respond(longest + " ");
        assertThat(Json.write(rejected.reply())).contains("is longer than");
    }

    @Test
    void only_this_machine_is_reached_without_tls() {
        assertThat(List.of("https://db.test", "http://LOCALHOST:1", "ws://a.localhost", "ws://127.0.0.9", "ws://[::1]"))
                .map(ServerAddress::parse)
                .allMatch(ServerClient::isSafe);
        assertThat(List.of("http://db.test", "ws://localhost.test", "ws://127.0.0.1.test", "ws://192.0.2.1"))
                .map(ServerAddress::parse)
                .noneMatch(ServerClient::isSafe);
    }
}
