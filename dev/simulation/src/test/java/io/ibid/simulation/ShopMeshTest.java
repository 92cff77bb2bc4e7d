package io.ibid.simulation;

import static io.ibid.simulation.MeshLab.EVERYTHING;
import static io.ibid.simulation.MeshLab.SETTLE_MS;
import static io.ibid.simulation.MeshLab.areLinked;
import static io.ibid.simulation.MeshLab.database;
import static io.ibid.simulation.MeshLab.discover;
import static io.ibid.simulation.MeshLab.discoverEachOther;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Login;
import io.ibid.core.auth.Permissions;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedAuthority;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Whole databases of several shops on one LAN and in one sync group, without a server. {@link ShopTopologyTest} has
 * larger meshes.
 */
@Tag("slow")
class ShopMeshTest {

    private final MeshLab mesh = new MeshLab();
    private final Lab lab = mesh.lab;
    private final Map<SimulatedPeer, String> shopOf = new LinkedHashMap<>();
    private int orders;

    private static Grant grant(Permissions permissions) {
        return new Grant("user", permissions, Value.Struct.EMPTY, false, 1, Grant.NEVER);
    }

    private static Permissions of(String shop) {
        return SimulatedAuthority.permit("c", Shops.rule(shop), Shops.rule(shop));
    }

    private SimulatedPeer device(Permissions permissions) {
        SimulatedPeer device = lab.peer(false);
        device.logIn(grant(permissions));
        mesh.start(device, EVERYTHING);
        return device;
    }

    private SimulatedPeer till(String shop) {
        SimulatedPeer till = device(of(shop));
        shopOf.put(till, shop);
        return till;
    }

    private void assertEachShopSharesItsOrders() {
        Map<String, String> shopOfOrder = new LinkedHashMap<>();
        shopOf.forEach((till, shop) -> {
            String id = shop + "/" + orders++;
            lab.write(till, transaction -> Lab.insert(transaction, "c", id));
            shopOfOrder.put(id, shop);
        });
        lab.run(5_000);
        shopOf.forEach((till, shop) -> shopOfOrder.forEach((id, owner) -> assertThat(Lab.knows(till, "c", id))
                .as("%s at %s", id, till.address())
                .isEqualTo(owner.equals(shop))));
    }

    @Test
    void tills_keep_finding_the_others_of_their_shop() {
        List<SimulatedPeer> tills = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            tills.add(till(i % 2 == 0 ? "north" : "south"));
            discoverEachOther(tills);
            lab.run(2_000);
        }
        assertThat(mesh.assertSettles(tills).maxDegree()).isLessThanOrEqualTo(5);
        assertEachShopSharesItsOrders();

        for (SimulatedPeer moved : List.of(tills.get(0), tills.get(1), tills.get(9))) {
            moved.logIn(grant(of("east")));
            shopOf.put(moved, "east");
        }
        assertThat(mesh.assertSettles(tills).maxDegree()).isLessThanOrEqualTo(5);
        assertEachShopSharesItsOrders();
    }

    /** Two northern tills that first know only the relay, and then each other. */
    private boolean isBypassed(SimulatedPeer relay) {
        SimulatedPeer first = till("north");
        SimulatedPeer second = till("north");
        discover(relay, List.of(first, second));
        lab.run(SETTLE_MS);
        discover(first, List.of(second));
        lab.run(SETTLE_MS);
        assertEachShopSharesItsOrders();
        return areLinked(first, second);
    }

    @Test
    void a_manager_of_both_shops_needs_no_bypass() {
        String both = Shops.rule("north") + " || " + Shops.rule("south");
        assertThat(isBypassed(device(SimulatedAuthority.permit("c", both, both))))
                .isFalse();
    }

    @Test
    void a_relay_that_may_only_read_is_bypassed() {
        assertThat(isBypassed(device(SimulatedAuthority.permit("c", "true", "false"))))
                .isTrue();
    }

    @Test
    void a_relay_that_claims_more_than_its_certificate_allows_is_bypassed() {
        SimulatedPeer liar = device(of("south"));
        database(liar).presence().setLogin(new Login(grant(Permissions.ALL), List.of(SimulatedAuthority.KEY)));
        assertThat(isBypassed(liar)).isTrue();
    }

    @Test
    void a_relay_that_announces_no_rights_is_checked_by_its_certificate() {
        SimulatedPeer silent = device(of("south"));
        database(silent).presence().setLogin(new Login(Grant.UNRESTRICTED, List.of(SimulatedAuthority.KEY)));
        assertThat(isBypassed(silent)).isTrue();
    }
}
