package io.ibid.acceptance.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.mesh.Fixture.Member;
import io.ibid.core.mesh.Candidate;
import io.ibid.core.threshold.TransportThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Value;
import io.ibid.runtime.diagnosis.Cause;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tills of two shops with real logins and TLS links. Only those that name the server's URL have an uplink. */
@Tag("slow")
class ShopPathsTest extends LoginFixture {
    private static final String ORDERS = "SELECT * FROM orders";

    /** The token lists the user's shops. Everybody may read the menu. */
    @Override
    protected String authenticate(String shops) {
        return """
                {"authenticated": true, "userID": "ann", "expirationSeconds": 3600, "permissions": {
                  "read": {"queriesByCollection": {"orders": ["_id.shop IN [%1$s]"], "menu": ["true"]}},
                  "write": {"queriesByCollection": {"orders": ["_id.shop IN [%1$s]"]}}}}
                """.formatted(shops);
    }

    private Member till(String name, String shops) throws IOException {
        return logIn(fixture.peer(name).subscribe(ORDERS).subscribe("SELECT * FROM menu"), shops);
    }

    private static void takeOrder(Member till, String shop, int number) {
        till.execute("INSERT INTO orders DOCUMENTS ({'_id': {'shop': " + shop + ", 'n': " + number + "}})");
    }

    private static void awaitOrders(Member till, int count) {
        Wait.until(() -> till.execute(ORDERS), rows -> rows.size() == count);
    }

    @Test
    @Tag("long")
    void tills_that_are_chained_in_turn_connect_to_their_own_shop() throws IOException {
        List<Member> tills = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            String shop = i % 2 == 0 ? "'north'" : "'south'";
            Member till = till("till " + i, shop);
            tills.add(i == 0 ? till.start() : till.start(tills.getLast().address()));
            takeOrder(till, shop, i);
        }
        List<Candidate> all = tills.stream()
                .map(till -> Candidate.onLan(List.of(till.address()), till.database.peerKey()))
                .toList();
        tills.forEach(till -> till.database.sync().setDiscovered("test", all));

        for (Member till : tills) {
            awaitOrders(till, 3);
            till.awaitCauses();
        }
    }

    @Test
    void the_relay_that_may_not_pass_the_orders_on_is_named_until_its_login_allows_it() throws IOException {
        Member relay = till("south till", "'south'").start();
        Member till = till("till", "'north'").start(relay.address());
        Member kitchen = till("kitchen", "'north'").start(relay.address());
        takeOrder(till, "'north'", 1);

        for (Member member : List.of(till, relay, kitchen)) {
            assertThat(member.awaitCauses(Cause.RELAY_NOT_PERMITTED))
                    .singleElement()
                    .asString()
                    .contains("may not pass on their documents of \"orders\"");
        }
        assertThat(kitchen.findings().getFirst().get("peer")).isEqualTo(Value.of(relay.database.peerKey()));

        logIn(relay, "'north', 'south'");
        awaitOrders(kitchen, 1);
        kitchen.awaitHealthy(1);
        relay.awaitHealthy(2);
    }

    @Test
    void a_gateway_without_rights_for_a_shop_is_diagnosed() throws IOException {
        Member gateway = till("gateway", "'north'").start(url);
        Member north = till("north till", "'north'").start(gateway.address());
        takeOrder(north, "'north'", 1);
        awaitOrders(server, 1);
        Wait.until(() -> server.database.mesh().graph().others(), others -> others.size() == 2);
        List.of(server, gateway, north).forEach(Member::awaitCauses);

        Member south = till("south till", "'south'").start(gateway.address());
        for (Member member : List.of(south, server)) {
            assertThat(member.awaitCauses(Cause.RELAY_NOT_PERMITTED))
                    .singleElement()
                    .asString()
                    .contains("\"gateway\"", "the server", "\"orders\"");
        }
    }

    @Test
    void a_lost_link_is_connecting_before_the_remaining_relay_is_blamed() throws IOException {
        Member kitchen = logIn(fixture.peer("kitchen").subscribe(ORDERS + " WHERE open"), "'north'")
                .start();
        Member first = till("first", "'north'").start(kitchen.address());
        Member second = till("second", "'north'").start(kitchen.address(), first.address());
        Wait.until(
                () -> kitchen.database.mesh().graph().others(),
                others -> others.size() == 2
                        && others.stream().allMatch(other -> other.connections().size() == 2));

        try (Tuning.Scope scope = Tuning.production()
                .with(TransportThreshold.RECONNECT_MS, 600_000)
                .install()) {
            second.database.sync().change(List.of("127.0.0.1:0"), List.of(kitchen.address()), failure -> {});
            for (Member member : List.of(first, second, kitchen)) {
                member.awaitCauses(Cause.CONNECTING);
            }
        }
        try (Tuning.Scope scope =
                Tuning.production().with(TransportThreshold.RECONNECT_MS, 1).install()) {
            first.awaitCauses(Cause.NARROW_RELAY);
        }
    }
}
