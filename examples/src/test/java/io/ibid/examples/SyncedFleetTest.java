package io.ibid.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoQueryResultItem;
import io.ibid.junit.SyncedFleet;
import io.ibid.junit.TempDatabase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the fleet of {@code ibid-junit} here, because that module has no command line on its class path. */
@Tag("slow")
final class SyncedFleetTest {
    @TempDatabase(
            schema = "COLLECTION orders (dish STRING)",
            permissionsFile = "classpath:shop-permissions.json",
            subscriptions = "SELECT * FROM orders")
    static SyncedFleet fleet;

    /** The tests share a server, so each has a shop of its own. */
    private final String shop = UUID.randomUUID().toString();

    private final List<Ditto> devices = new ArrayList<>();

    @AfterEach
    void closeDevices() {
        devices.forEach(Ditto::close);
    }

    private Ditto device(String user) {
        devices.add(fleet.device(user));
        return devices.getLast();
    }

    private Ditto hired(String name) {
        String user = name + shop;
        fleet.executeOnServer(
                "INSERT INTO staff DOCUMENTS ({'_id': {'shop': '%s', 'user': '%s'}})".formatted(shop, user));
        return device(user);
    }

    private String order(String dish) {
        return "INSERT INTO orders DOCUMENTS ({'_id': {'shop': '%s', 'id': '%s'}, 'dish': '%2$s'})"
                .formatted(shop, dish);
    }

    private static List<String> column(Ditto device, String query) {
        return device.store.execute(query).getItems().stream()
                .map(DittoQueryResultItem::getValue)
                .map(row -> row.get("v").asString())
                .toList();
    }

    private static List<String> dishes(Ditto device) {
        return column(device, "SELECT dish AS v FROM orders ORDER BY dish");
    }

    private List<Map<String, Object>> dishesOnServer() {
        return fleet.executeOnServer("SELECT dish FROM orders WHERE _id.shop = '" + shop + "'");
    }

    @Test
    void changes_follow_only_the_open_links() {
        Ditto ann = hired("ann");
        Ditto bob = hired("bob");
        fleet.disconnect(ann);
        fleet.disconnect(bob);
        ann.store.execute(order("soup"));
        fleet.awaitSync();
        assertThat(dishes(bob)).isEmpty();

        fleet.connect(ann, bob);
        fleet.awaitSync();
        assertThat(dishes(bob)).containsExactly("soup");
        assertThat(dishesOnServer()).isEmpty();

        fleet.disconnect(bob, ann);
        ann.store.execute(order("tea"));
        fleet.connect(bob);
        fleet.awaitSync();
        assertThat(dishesOnServer()).containsExactly(Map.of("dish", "soup"));
    }

    @Test
    void the_wait_covers_a_change_of_rights() {
        fleet.executeOnServer(order("soup"));
        Ditto ann = device("ann" + shop);
        String id = "{'shop': '%s', 'user': 'ann%1$s'}".formatted(shop);
        for (int round = 0; round < 3; round++) {
            fleet.executeOnServer("INSERT INTO staff DOCUMENTS ({'_id': " + id + "})");
            fleet.awaitSync();
            assertThat(dishes(ann)).containsExactly("soup");
            fleet.executeOnServer("DELETE FROM staff WHERE _id = " + id);
            fleet.awaitSync();
            assertThat(dishes(ann)).isEmpty();
        }
    }

    @Test
    void the_wait_ends_when_work_is_refused() {
        Ditto ann = hired("ann");
        fleet.disconnect(ann);
        ann.store.execute(order("soup"));
        fleet.executeOnServer("DELETE FROM staff WHERE _id.shop = '" + shop + "'");
        fleet.connect(ann);
        fleet.awaitSync();
        assertThat(column(ann, "SELECT reason AS v FROM system:undelivered")).containsExactly("permissionDenied");
        assertThat(dishesOnServer()).isEmpty();
    }

    @Test
    void a_login_fills_its_claims_into_the_rules() {
        fleet.executeOnServer(order("soup"));
        Ditto tablet = device("eve");
        fleet.awaitSync();
        assertThat(dishes(tablet)).isEmpty();
        fleet.logIn(tablet, "{\"sub\": \"cat\", \"groups\": [\"" + shop + "\"]}");
        fleet.awaitSync();
        assertThat(dishes(tablet)).containsExactly("soup");
        assertThat(column(tablet, "SELECT user_id AS v FROM system:peer_access WHERE is_local"))
                .containsExactly("cat");
    }

    @Test
    void a_login_needs_the_development_token() {
        var login = device("eve").getAuth().login("ann", "test");
        assertThat(login.toCompletableFuture().join().exception()).hasMessageContaining("--dev-token");
    }

    @Test
    void a_login_needs_a_user() {
        assertThatThrownBy(() -> fleet.device("{}")).hasMessageContaining("must name a user");
    }

    @Test
    void a_login_needs_the_link() {
        Ditto tablet = device("eve");
        fleet.disconnect(tablet);
        assertThatIllegalStateException()
                .isThrownBy(() -> fleet.logIn(tablet, "ann"))
                .withMessageContaining("connect(device)");
    }

    @Test
    void the_server_enforces_the_schema() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> fleet.executeOnServer("INSERT INTO orders DOCUMENTS ({'dish': 1})"))
                .withMessageContaining("STRING");
    }
}
