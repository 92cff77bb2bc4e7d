package io.ibid.acceptance.radio;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.DittoAttachment;
import io.ibid.DittoAttachmentFetchResult;
import io.ibid.DittoAttachmentToken;
import io.ibid.DittoConfig;
import io.ibid.acceptance.mesh.Fixture;
import io.ibid.acceptance.mesh.LoginFixture;
import io.ibid.acceptance.radio.Cabin.Tablet;
import io.ibid.bench.links.Shape;
import io.ibid.bench.links.ShapingRelay;
import io.ibid.cli.client.ApiClient;
import io.ibid.core.value.Value;
import io.ibid.testbed.radio.SimulatedAir;
import io.ibid.testkit.Wait;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Devices that have logged in at the gate, and then have only their radios. A token names the cabins that its user
 * serves.
 */
@Tag("long")
final class RadioLoginTest extends LoginFixture {
    private Cabin cabin;
    private ShapingRelay gateWifi;

    @Override
    protected String authenticate(String cabins) {
        return """
                {"authenticated": true, "userID": "%1$s", "expirationSeconds": 3600, "permissions": {
                  "read": {"queriesByCollection": {"orders": ["_id.cabin IN [%1$s]"]}},
                  "write": {"queriesByCollection": {"orders": ["_id.cabin IN [%1$s]"]}}}}
                """.formatted(cabins);
    }

    @BeforeEach
    void board() throws IOException {
        cabin = new Cabin(folder, SimulatedAir.Physics.BLUETOOTH_LE);
        gateWifi = new ShapingRelay(URI.create(url).getPort(), Shape.steady(1_000_000));
    }

    @AfterEach
    void leave() throws Exception {
        cabin.close();
        gateWifi.close();
    }

    private Tablet tablet(String name, double metres, String serverUrl) {
        Tablet tablet = cabin.tablet(name, metres, new DittoConfig.Builder(Cabin.DATABASE).serverConnect(serverUrl));
        tablet.ditto().getAuth().setExpirationHandler((ditto, timeLeft) -> CompletableFuture.completedFuture(null));
        return tablet;
    }

    private Tablet atGate(String name, double metres) {
        return tablet(name, metres, "http://127.0.0.1:" + gateWifi.port());
    }

    private static Tablet logIn(Tablet tablet, String cabins) {
        assertThat(tablet.ditto()
                        .getAuth()
                        .login(cabins, PROVIDER)
                        .toCompletableFuture()
                        .join()
                        .exception())
                .isNull();
        return tablet;
    }

    private static String order(int cabin, String item) {
        return "INSERT INTO orders DOCUMENTS ({'_id': {'cabin': " + cabin + ", 'item': '" + item + "'}})";
    }

    private void awaitAtServer(int count) {
        Wait.until(() -> server.execute(Cabin.ORDERS), rows -> rows.size() == count);
    }

    @Test
    void a_gateway_carries_orders_and_a_photo_that_were_evicted_before_a_restart() throws Exception {
        Tablet gateway = logIn(tablet("gateway", 0, url), "1, 2").start();
        Tablet near = logIn(atGate("near", 10), "1");
        Tablet far = logIn(atGate("far", 20), "1");
        gateWifi.close();
        near.start();
        far.start();
        server.execute(order(2, "champagne"));
        server.execute(order(1, "tea"));
        far.await(Cabin.ORDERS + " WHERE _id.item = 'tea'", 1);
        assertThat(far.rows(Cabin.ORDERS)).hasSize(1);

        far.adapter().moveTo(100, 0);
        byte[] photo = new byte[40_000];
        new Random(1).nextBytes(photo);
        try (DittoAttachment attachment = far.ditto().store.newAttachment(new ByteArrayInputStream(photo))) {
            far.ditto()
                    .store
                    .execute(
                            "INSERT INTO COLLECTION orders (photo ATTACHMENT) DOCUMENTS ({'_id': {'cabin': 1}, 'photo': :photo})",
                            Map.of("photo", attachment));
        }
        far.rows("EVICT FROM orders WHERE true");
        far.ditto().close();
        Tablet restarted = atGate("far", 20).start();
        awaitAtServer(3);

        Tablet office = logIn(tablet("office", 1_000, url), "1").start();
        String withPhoto = Cabin.ORDERS + " WHERE _id.item IS MISSING";
        office.await(withPhoto, 1);
        DittoAttachmentToken token = office.ditto()
                .store
                .execute(withPhoto)
                .getItems()
                .getFirst()
                .getValue()
                .get("photo")
                .asAttachmentToken();
        DittoAttachmentFetchResult fetched = office.ditto()
                .getStore()
                .fetchAttachment(token)
                .toCompletableFuture()
                .get(Wait.LIMIT_SECONDS, TimeUnit.SECONDS);
        assertThat(fetched.asCompleted().getAttachment().getData()).isEqualTo(photo);
        restarted.await(Cabin.ORDERS, 2);
        gateway.awaitLinks("bluetooth", 1);
    }

    @Test
    void orders_wait_until_the_gateway_has_a_login_that_may_carry_them() throws Exception {
        Tablet gateway = logIn(tablet("gateway", 0, url), "2").start();
        Tablet other = logIn(atGate("other", 10), "1");
        gateWifi.close();
        other.start().rows(order(1, "tea"));
        server.execute(order(1, "coffee"));
        other.awaitLinks("bluetooth", 1);
        gateway.rows(order(2, "champagne"));
        awaitAtServer(2);
        assertThat(gateway.rows(Cabin.ORDERS)).hasSize(1);

        logIn(gateway, "1, 2");
        awaitAtServer(3);
        other.await(Cabin.ORDERS, 2);
    }

    @Test
    void a_revocation_holds_on_a_resumed_session() throws Exception {
        Tablet gateway = logIn(tablet("gateway", 0, url), "1, 2").start();
        Tablet stolen = logIn(atGate("stolen", 10), "1");
        gateWifi.close();
        stolen.start().rows(order(1, "tea"));
        awaitAtServer(1);
        // Whichever side dials has a ticket once it has dialled before.
        for (int i = 0; i < 3; i++) {
            stolen.adapter().cutLinks();
            stolen.rows(order(1, "water " + i));
            awaitAtServer(2 + i);
        }
        stolen.adapter().moveTo(100, 0);
        gateway.awaitLinks("bluetooth", 0);
        try (ApiClient api = new ApiClient(url, null, Fixture.KEY)) {
            api.call(
                    "POST",
                    "auth/revocations",
                    Value.Struct.builder()
                            .put("filter", Value.of("userID = '1'"))
                            .build());
        }
        gateway.await("SELECT * FROM system:revocations", 1);
        gateway.rows(order(1, "coffee"));

        stolen.adapter().moveTo(10, 0);
        Wait.until(
                () -> gateway.rows("SELECT * FROM system:sync_diagnosis").toString(),
                findings -> findings.contains("login_revoked"));
        assertThat(stolen.rows(Cabin.ORDERS + " WHERE _id.item = 'coffee'")).isEmpty();
    }

    @Test
    void the_radio_follows_a_logout_and_the_next_user() throws Exception {
        Tablet purser = logIn(atGate("purser", 0), "1, 2");
        Tablet shared = atGate("shared", 10);
        server.database.sync().stop();
        purser.start().rows(order(1, "tea"));
        purser.rows(order(2, "champagne"));
        logIn(shared.start(), "1").await(Cabin.ORDERS + " WHERE _id.cabin = 1", 1);

        shared.ditto().getAuth().logout();
        Wait.until(() -> shared.adapter().linkCount() == 0);
        logIn(shared, "2").start().await(Cabin.ORDERS + " WHERE _id.cabin = 2", 1);
        assertThat(shared.rows(Cabin.ORDERS)).hasSize(1);

        purser.rows(order(1, "coffee"));
        logIn(shared, "1").await(Cabin.ORDERS + " WHERE _id.cabin = 1", 2);
        assertThat(shared.rows(Cabin.ORDERS)).hasSize(2);
    }
}
