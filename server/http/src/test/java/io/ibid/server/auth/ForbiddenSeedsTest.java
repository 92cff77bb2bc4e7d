package io.ibid.server.auth;

import static io.ibid.server.auth.ShopFixture.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoAttachment;
import io.ibid.DittoQueryResult;
import io.ibid.server.RealServer;
import io.ibid.testkit.Wait;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An app seeds its menu at each start. The waiter may only read the menu, and the manager may write it. */
@Tag("slow")
final class ForbiddenSeedsTest {
    private static final String INSERT = "INSERT INTO COLLECTION menu (stock COUNTER) INITIAL DOCUMENTS ";
    private static final String SEED = INSERT + "({'_id': 'pie', 'price': 450, 'stock': 10, 'tags': {'hot': true}})";
    private static final String FORGED = INSERT + "({'_id': 'pie', 'price': 1, 'free': true})";
    private static final String PIE = "[{_id:pie,price:450,stock:10,tags:{hot:true}}]";
    private static final String MENU = "SELECT * FROM menu";
    private static final byte[] PHOTO = ShopFixture.photoOf("pie's");

    /** The states of a device in which its seeds are not the manager's. */
    enum Seeder {
        BEFORE_THE_FIRST_LOGIN,
        WAITER,
        LOGGED_OUT,
        RESTARTED_AFTER_A_LOGOUT,
        KIOSK_GUEST
    }

    @TempDir
    Path folder;

    private FakeProvider provider;
    private RealServer server;
    private Ditto app;

    @BeforeEach
    void start() throws IOException {
        provider = new FakeProvider();
        server = ShopFixture.server(folder, provider);
        open();
    }

    @AfterEach
    void stop() {
        app.close();
        server.close();
        provider.close();
    }

    @Test
    void do_nothing_needs_no_right_for_a_stored_document() throws IOException {
        become(Seeder.WAITER);
        run(SEED);
        run("INSERT INTO menu DOCUMENTS ({'_id': 'pie', 'price': 1}) ON ID CONFLICT DO NOTHING");
        assertThat(run(MENU)).isEqualTo(PIE);
        assertThatThrownBy(() -> run("INSERT INTO menu DOCUMENTS ({'_id': 'tea'}) ON ID CONFLICT DO NOTHING"))
                .hasMessageContaining("write permissions do not cover");
    }

    @ParameterizedTest
    @EnumSource
    void a_forbidden_seed_stays_local_under_every_later_login(Seeder seeder) throws IOException {
        become(seeder);
        run(SEED);
        seedPhoto();
        String menu = run(MENU);
        assertThat(menu).contains("price:450", "photo");

        for (String user : new String[] {"waiter", "manager"}) {
            logIn(user);
            sync();
            assertThat(run(MENU)).as(user).isEqualTo(menu);
            assertThat(run("SELECT * FROM system:undelivered")).as(user).isEqualTo("[]");
            assertThat(onServer()).as(user).isEqualTo("[]");
        }
    }

    @Test
    void a_seed_from_before_the_first_login_syncs_if_that_login_may_write_it() {
        run(SEED);
        logIn("manager");
        sync();
        assertThat(onServer()).isEqualTo(PIE);
    }

    @Test
    void a_wait_from_before_the_first_login_ends_although_its_seed_stays_local() {
        CompletableFuture<Void> arrival;
        try (DittoQueryResult seeded = app.store.execute(SEED)) {
            arrival = app.getSync().whenSyncedToServer(seeded.getCommitId()).toCompletableFuture();
        }
        logIn("waiter");
        app.sync.start();
        Wait.until(arrival::isDone);
        assertThat(arrival).isCompleted();
    }

    @Test
    void a_permitted_seed_replaces_a_forbidden_one() throws IOException {
        logIn("waiter");
        run(FORGED);
        seedPhoto();
        logIn("manager");
        run(SEED);
        String photo = seedPhoto();
        sync();
        assertThat(onServer()).contains("price:450").doesNotContain("free").isEqualTo(run(MENU));
        assertThat(server.call("GET", "/api/v5/attachments/" + photo, null).body())
                .hasSize(PHOTO.length);
    }

    @Test
    void the_version_of_the_server_replaces_a_forbidden_seed() {
        rows(server, SEED);
        logIn("waiter");
        run(FORGED);
        sync();
        Wait.until(() -> run(MENU), PIE::equals);
        logIn("manager");
        sync();
        assertThat(onServer()).isEqualTo(PIE);
    }

    @Test
    void a_deletion_on_the_server_removes_a_forbidden_seed_for_good() {
        rows(server, SEED);
        rows(server, "DELETE FROM menu WHERE _id = 'pie'");
        logIn("waiter");
        run(SEED);
        sync();
        Wait.until(() -> run(MENU), "[]"::equals);
        run(SEED);
        assertThat(run(MENU)).isEqualTo("[]");
    }

    @Test
    void a_permitted_change_of_a_forbidden_seed_merges_with_the_same_seed_elsewhere() {
        String sell = "UPDATE COLLECTION menu (stock COUNTER) APPLY stock INCREMENT BY -1 WHERE _id = 'pie'";
        rows(server, SEED);
        rows(server, sell);
        logIn("waiter");
        run(SEED);
        logIn("manager");
        run(sell);
        sync();
        assertThat(onServer()).isEqualTo(PIE.replace("stock:10", "stock:8"));
    }

    @Test
    void a_permitted_deletion_of_a_forbidden_seed_deletes_the_same_seed_elsewhere() {
        rows(server, SEED);
        logIn("waiter");
        run(SEED);
        logIn("manager");
        run("DELETE FROM menu WHERE _id = 'pie'");
        sync();
        assertThat(onServer()).isEqualTo("[]");
    }

    @Test
    void an_evicted_forbidden_seed_leaves_no_copy() {
        logIn("waiter");
        sync();
        app.sync.stop();
        run(SEED);
        run("EVICT FROM menu WHERE true");
        assertThat(run("SELECT * FROM system:unsynced_evictions")).isEqualTo("[]");
        run(SEED);
        assertThat(run(MENU)).isEqualTo(PIE);
    }

    private void become(Seeder seeder) {
        if (seeder == Seeder.BEFORE_THE_FIRST_LOGIN) {
            return;
        }
        logIn(seeder == Seeder.WAITER ? "waiter" : "manager");
        sync();
        if (seeder != Seeder.WAITER) {
            app.getAuth().logout();
        }
        if (seeder == Seeder.RESTARTED_AFTER_A_LOGOUT) {
            app.close();
            open();
        } else if (seeder == Seeder.KIOSK_GUEST) {
            run("ALTER SYSTEM SET logged_out_writes = 'ALLOW'");
        }
    }

    private void open() {
        app = ShopFixture.till(folder, ShopFixture.url(server));
        app.sync.registerSubscription(MENU);
    }

    /** Returns the id of the attachment. */
    private String seedPhoto() throws IOException {
        try (DittoAttachment photo = app.store.newAttachment(new ByteArrayInputStream(PHOTO))) {
            app.store
                    .execute(INSERT + "({'_id': 'tart', 'photo': :photo})", Map.of("photo", photo))
                    .close();
            return photo.getId();
        }
    }

    private void logIn(String user) {
        String grant = user.equals("manager") ? ShopFixture.grant("orders", "menu") : ShopFixture.grant("orders");
        provider.replies(200, grant.replace("'ann'", "'" + user + "'"));
        ShopFixture.logIn(app);
    }

    /** Waits until the server has a new order, and so everything before it. */
    private void sync() {
        app.getAuth().setExpirationHandler((unused, left) -> CompletableFuture.completedStage(null));
        app.sync.start();
        try (DittoQueryResult order = app.store.execute("INSERT INTO orders DOCUMENTS ({'dish': 'pie'})")) {
            CompletableFuture<Void> arrival =
                    app.getSync().whenSyncedToServer(order.getCommitId()).toCompletableFuture();
            Wait.until(arrival::isDone);
            arrival.join();
        }
    }

    private String run(String statement) {
        return rows(app, statement).toString().replace("\"", "");
    }

    private String onServer() {
        return rows(server, MENU).toString().replace("\"", "");
    }
}
