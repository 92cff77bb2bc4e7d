package io.ibid.server.auth;

import static io.ibid.server.auth.ShopFixture.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoException;
import io.ibid.DittoQueryResult;
import io.ibid.server.RealServer;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A till's undelivered work, through the public SDK and with a real server. Its users may read the menu, and write one
 * shop's orders.
 */
@Tag("slow")
final class SharedTillTest {
    @TempDir
    Path folder;

    private FakeProvider provider;
    private RealServer server;
    private Ditto till;

    @BeforeEach
    void start() throws IOException {
        provider = new FakeProvider();
        server = ShopFixture.server(folder, provider);
        rows(server, "INSERT INTO menu DOCUMENTS ({'_id': 'pie', 'price': 4}), ({'_id': 'tea', 'price': 2})");
        open();
        logIn("ann", "north");
        till.sync.start();
        Wait.until(() -> rows(till, "SELECT * FROM menu").size() == 2);
    }

    @AfterEach
    void stop() {
        till.close();
        server.close();
        provider.close();
    }

    private void open() {
        till = ShopFixture.till(folder, ShopFixture.url(server));
        till.sync.registerSubscription("SELECT * FROM menu");
    }

    private void logIn(String user, String shop) {
        String orders = "'orders':['_id.shop == `" + shop + "`']";
        provider.replies(
                200,
                "{'authenticated':true,'userID':'" + user + "','expirationSeconds':3600,'permissions':{"
                        + "'read':{'everything':false,'queriesByCollection':{'menu':['true']," + orders + "}},"
                        + "'write':{'everything':false,'queriesByCollection':{" + orders + "}}}}");
        ShopFixture.logIn(till);
    }

    private CompletableFuture<Void> write(String statement) {
        try (DittoQueryResult result = till.store.execute(statement)) {
            return till.getSync().whenSyncedToServer(result.getCommitId()).toCompletableFuture();
        }
    }

    private static String insertOrder(String shop) {
        return "INSERT INTO orders DOCUMENTS ({'_id': {'shop': '" + shop + "'}})";
    }

    private CompletableFuture<Void> order(String shop) {
        return write(insertOrder(shop));
    }

    private List<String> undelivered() {
        return rows(
                        till,
                        "SELECT kind || ',' || state || ',' || reason || ',' || user_id AS work FROM system:undelivered")
                .stream()
                .map(row -> row.replaceAll("\"\\w+\":|[\"{}]", ""))
                .toList();
    }

    private void awaitUndelivered(String... expected) {
        Wait.until(() -> undelivered().equals(List.of(expected)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_hidden_order_arrives_under_the_next_users_login(boolean cleansUp) {
        till.sync.stop();
        CompletableFuture<Void> ofAnn = order("north");
        till.getAuth().logout(cleansUp ? ditto -> rows(ditto, "EVICT FROM orders WHERE true") : null);

        logIn("ben", "south");
        assertThat(rows(till, "SELECT * FROM orders")).isEmpty();
        assertThat(ofAnn).isNotDone();
        assertThat(undelivered()).containsExactly("change,hidden,otherUser,ann");
        assertThat(rows(till, "SELECT documents FROM system:unsynced_evictions"))
                .containsExactly("{\"documents\":1}");

        till.sync.start();
        order("south").join();
        ofAnn.join();

        assertThat(rows(server, "SELECT * FROM orders")).hasSize(2);
        assertThat(rows(till, "SELECT _id.shop AS shop FROM orders")).containsExactly("{\"shop\":\"south\"}");
    }

    @Test
    void a_revoked_users_order_holds_back_no_write_of_the_next_user() {
        till.sync.stop();
        CompletableFuture<Void> ofAnn = order("north");
        till.getAuth().logout(null);
        server.call("POST", "/api/v5/auth/revocations", "{'filter':'userID = :u','args':{'u':'ann'}}");

        logIn("ben", "south");
        till.sync.start();
        order("south").join();

        assertThat(ofAnn).isNotDone();
        assertThat(undelivered()).containsExactly("change,hidden,otherUser,ann");
        assertThat(rows(till, "SELECT message FROM system:sync_diagnosis WHERE cause = 'undelivered_work'"))
                .singleElement()
                .asString()
                .contains("ann", "orders");

        logIn("ann", "north");
        ofAnn.join();

        assertThat(rows(server, "SELECT * FROM orders")).hasSize(2);
        assertThat(rows(till, "SELECT _id.shop AS shop FROM orders")).containsExactly("{\"shop\":\"north\"}");
    }

    private void remember(String secret) {
        till.getAuth().remember(secret).toCompletableFuture().join();
    }

    private void switchTo(String user, String secret) {
        till.getAuth().switchTo(user, secret).toCompletableFuture().join();
    }

    @Test
    void users_switch_offline_by_their_secrets() {
        remember("1111");
        logIn("ben", "south");
        remember("2222");
        till.getAuth().lock();
        till.close();
        provider.replies(200, "{'authenticated':false}");
        open();
        assertThat(till.getAuth().getRememberedUsers()).containsExactly("ann", "ben");
        assertThatThrownBy(() -> order("south")).hasMessageContaining("log");
        assertThatThrownBy(() -> switchTo("ann", "2222"))
                .hasCauseInstanceOf(DittoException.AuthenticationException.class);

        switchTo("ann", "1111");
        CompletableFuture<Void> ofAnn = order("north");
        switchTo("ben", "2222");
        assertThat(till.getAuth().getStatus().getUserId()).isEqualTo("ben");
        assertThat(rows(till, "SELECT * FROM orders")).isEmpty();
        assertThatThrownBy(() -> order("north")).isInstanceOf(DittoException.class);

        till.sync.start();
        order("south").join();
        switchTo("ann", "1111");
        ofAnn.join();
        assertThat(rows(server, "SELECT * FROM orders")).hasSize(2);
    }

    private void changeAuthority(String step) {
        assertThat(server.call("POST", "/api/v5/auth/authority/" + step, null).statusCode())
                .isEqualTo(200);
    }

    private String savedAuthorities() throws IOException {
        return Pattern.compile("\"caCertificates\":\\[[^]]*]")
                .matcher(Files.readString(folder.resolve(ShopFixture.TILL).resolve("ditto_auth/logins")))
                .results()
                .map(list -> list.group().contains(",") ? "two" : "one")
                .collect(Collectors.joining(" "));
    }

    @Test
    void a_login_removes_a_retired_authority_from_the_remembered_logins() throws IOException {
        till.sync.stop();
        remember("1111");
        changeAuthority("rotate");
        logIn("ben", "south");
        remember("2222");
        assertThat(till.getAuth().getRememberedUsers()).containsExactly("ann", "ben");
        assertThat(savedAuthorities()).contains("two");

        changeAuthority("retire");
        logIn("cat", "south");
        assertThatThrownBy(() -> switchTo("ann", "1111")).hasMessageContaining("remembers no login");
        switchTo("ben", "2222");
        assertThat(savedAuthorities()).isEqualTo("one one");
        till.sync.start();
        order("south").join();
    }

    @Test
    void a_retirement_during_a_session_erases_the_remembered_logins_of_that_authority() {
        remember("1111");
        changeAuthority("rotate");
        logIn("ben", "south");
        remember("2222");
        changeAuthority("retire");
        Wait.until(() -> till.getAuth().getRememberedUsers().equals(List.of("ben")));
    }

    @Test
    void a_lock_waits_for_an_earlier_call_of_remember() {
        var unused = till.getAuth().remember("1111");
        till.getAuth().lock();
        assertThat(till.getAuth().getRememberedUsers()).containsExactly("ann");
        assertThat(till.sync.isActive()).isFalse();
    }

    @Test
    void a_revocation_erases_the_remembered_login_of_an_absent_user() {
        remember("1111");
        logIn("ben", "south");
        server.call("POST", "/api/v5/auth/revocations", "{'filter':'userID = :u','args':{'u':'ann'}}");
        Wait.until(() -> till.getAuth().getRememberedUsers().isEmpty());
        till.close();
        assertThat(folder.resolve(ShopFixture.TILL).resolve("ditto_auth/logins"))
                .content()
                .doesNotContain("remembered");
    }

    @Test
    void a_search_finds_only_the_orders_of_the_present_user() {
        String insert =
                "INSERT INTO orders DOCUMENTS ({'_id': {'shop': '%s', 'n': %d}, 'note': '%s', 'tags': ['hot']})";
        rows(till, "CREATE FULLTEXT INDEX by_words ON orders (note)");
        rows(till, "CREATE INDEX by_tag ON orders (DISTINCT tags)");
        till.sync.registerSubscription("SELECT * FROM orders");
        AtomicInteger observed = new AtomicInteger();
        till.store.registerObserver(
                "SELECT * FROM orders WHERE MATCH(note, 'creme')",
                result -> observed.set(result.getItems().size()));
        write(insert.formatted("north", 1, "Crème brûlée")).join();
        till.sync.stop();
        rows(till, insert.formatted("north", 2, "crème caramel"));
        Wait.until(() -> observed.get() == 2);

        logIn("ben", "south");
        assertThat(searchOrders()).isEmpty();
        Wait.until(() -> observed.get() == 0);
        till.sync.start();
        write(insert.formatted("south", 3, "CREME fraiche")).join();
        assertThat(searchOrders()).containsExactly("{\"n\":3}");

        till.close();
        open();
        assertThat(searchOrders()).containsExactly("{\"n\":3}");
        till.sync.registerSubscription("SELECT * FROM orders");
        logIn("ann", "north");
        till.sync.start();
        Wait.until(() -> rows(till, "SELECT * FROM orders").size() == 2);
        assertThat(searchOrders()).containsExactly("{\"n\":1}", "{\"n\":2}");
    }

    /** Returns the numbers of the orders that a search finds, on which both indexes and a scan must agree. */
    private List<String> searchOrders() {
        String select = "SELECT _id.n AS n FROM orders USE INDEX '%s' WHERE %s ORDER BY _id.n";
        List<String> scanned = rows(till, select.formatted("", "MATCH(note, 'creme')"));
        assertThat(rows(till, select.formatted("by_words", "MATCH(note, 'creme')")))
                .isEqualTo(scanned);
        assertThat(rows(till, select.formatted("by_tag", "array_contains(tags, 'hot')")))
                .isEqualTo(scanned);
        return scanned;
    }

    @Test
    void a_refused_write_does_not_borrow_the_rights_of_the_next_user_who_can_discard_it() {
        rows(till, "ALTER SYSTEM SET forbidden_writes = 'WARN'");
        rows(till, "UPDATE menu SET price = 1 WHERE _id = 'tea'");
        awaitUndelivered("change,visible,permissionDenied,ann");

        provider.replies(
                200,
                "{'authenticated':true,'userID':'boss','expirationSeconds':3600,'permissions':{"
                        + "'read':{'everything':true,'queriesByCollection':{}},'write':{'everything':true,'queriesByCollection':{}}}}");
        ShopFixture.logIn(till);
        Wait.until(() -> rows(till, "SELECT * FROM menu WHERE price = 2").size() == 1);
        write("UPDATE menu SET hot = true WHERE _id = 'tea'").join();

        assertThat(rows(server, "SELECT hot, price FROM menu WHERE _id = 'tea'"))
                .containsExactly("{\"hot\":true,\"price\":2}");
        assertThat(undelivered()).singleElement().asString().contains("hidden", "ann");

        write("DELETE FROM system:undelivered WHERE user_id = 'ann'").join();
        assertThat(undelivered()).isEmpty();
        assertThat(rows(server, "SELECT price FROM menu WHERE _id = 'tea'")).containsExactly("{\"price\":2}");
    }

    @Test
    void an_eviction_gives_up_no_refused_change() {
        AtomicInteger observed = new AtomicInteger();
        till.store.registerObserver(
                "SELECT * FROM menu", result -> observed.set(result.getItems().size()));
        rows(till, "ALTER SYSTEM SET forbidden_writes = 'WARN'");
        rows(till, "DELETE FROM menu WHERE _id = 'pie'");
        rows(till, "UPDATE menu SET price = 1 WHERE _id = 'tea'");
        CompletableFuture<Void> later = order("north");
        awaitUndelivered("deletion,visible,permissionDenied,ann", "change,visible,permissionDenied,ann");

        rows(till, "EVICT FROM menu WHERE price = 1");
        rows(till, "EVICT FROM menu WHERE _id = 'pie'");
        rows(till, "EVICT FROM menu WHERE _id IN ('soup', 'tea')");
        assertThat(undelivered())
                .containsExactlyInAnyOrder(
                        "deletion,visible,permissionDenied,ann", "change,hidden,permissionDenied,ann");
        assertThatThrownBy(later::join).hasMessageContaining("pie in menu is refused");

        write("DELETE FROM system:undelivered WHERE collection = 'menu'").join();
        Wait.until(() -> observed.get() == 2);

        assertThat(undelivered()).isEmpty();
        assertThat(rows(till, "SELECT * FROM system:sync_degradations")).isEmpty();
    }

    @Test
    void deleting_the_row_of_an_evicted_order_gives_it_up() {
        till.sync.stop();
        rows(till, insertOrder("north"));
        rows(till, "EVICT FROM orders WHERE _id = {'shop': 'north'}");
        assertThat(undelivered()).containsExactly("change,hidden,waiting,ann");

        CompletableFuture<Void> givenUp = write("DELETE FROM system:undelivered WHERE document_id.shop = 'north'");
        till.sync.start();
        givenUp.join();

        assertThat(undelivered()).isEmpty();
        assertThat(rows(server, "SELECT * FROM orders")).isEmpty();
    }

    @Test
    void a_narrower_login_keeps_an_order_although_evict_may_retain_nothing() {
        till.sync.stop();
        rows(till, "ALTER SYSTEM SET evict_unsynced_documents_max = 0");
        rows(till, insertOrder("north"));

        logIn("ann", "south");
        assertThat(rows(till, "SELECT * FROM orders")).isEmpty();
        till.close();
        open();
        logIn("ann", "north");
        till.sync.start();

        awaitUndelivered();
        assertThat(rows(server, "SELECT * FROM orders")).hasSize(1);
    }
}
