package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Permissions;
import io.ibid.core.settings.SyncScope;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The lag of a remote peer counts only the changes that the peer would receive. */
class LagTest {

    private final Shops shops = new Shops();
    private final Lab lab = shops.lab;
    private final SimulatedPeer server = shops.server;

    private Value lag(SimulatedPeer at, SimulatedPeer of) {
        lab.run(2_000);
        return ((Value.Struct)
                        Lab.row(at, "sync_peers", of.peerKey().toString()).get("lag"))
                .get("documents");
    }

    private void goOffline(SimulatedPeer device) {
        lab.run(2_000);
        Lab.process(device).database().sync().stop();
        lab.run(100);
    }

    @Test
    void the_small_peer_info_of_another_device_does_not_count() {
        SimulatedPeer till = shops.device(Permissions.ALL, server);
        lab.subscribe(till, "SELECT * FROM __small_peer_info");
        goOffline(till);

        SimulatedPeer third = shops.device(Permissions.ALL, server);
        String id = third.peerKey().toString();
        lab.write(third, transaction -> Lab.insert(transaction, DocumentKey.SMALL_PEER_INFO, id, "os", "Linux"));

        assertThat(lag(server, till)).isEqualTo(Value.of(0));
        assertThat(Lab.knows(server, DocumentKey.SMALL_PEER_INFO, id)).isTrue();
    }

    @Test
    void documents_that_the_device_may_not_read_do_not_count() {
        SimulatedPeer till = shops.device(Shops.of("north"), server);
        goOffline(till);

        List.of("south/1", "south/2").forEach(id -> shops.put(server, id, "soup"));
        assertThat(lag(server, till)).isEqualTo(Value.of(0));

        shops.put(server, "north/1", "soup");
        assertThat(lag(server, till)).isEqualTo(Value.of(1));

        try (Tuning.Scope scope =
                Tuning.production().with(SyncThreshold.LAG_DOCUMENTS, 1).install()) {
            assertThat(lag(server, till))
                    .as("a count that stopped early claims nothing")
                    .isEqualTo(Value.MISSING);
        }
    }

    @Test
    void documents_that_its_subscriptions_do_not_select_do_not_count() {
        SimulatedPeer kitchen = lab.peer(false);
        lab.start(kitchen, List.of(server), "SELECT * FROM orders WHERE status = 'open'");
        goOffline(kitchen);

        lab.write(server, transaction -> {
            Lab.insert(transaction, "orders", "1", "status", "paid");
            Lab.insert(transaction, "orders", "2", "status", "open");
        });

        assertThat(lag(server, kitchen)).isEqualTo(Value.of(1));
    }

    @Test
    void documents_that_a_scope_withholds_do_not_count() {
        SimulatedPeer till = shops.device(Permissions.ALL, server);
        Lab.process(till).restrictTo(new SyncScopes(new TreeMap<>(Map.of("drafts", SyncScope.LOCAL_PEER_ONLY))));
        goOffline(till);

        lab.write(till, transaction -> Lab.insert(transaction, "drafts", "1"));
        assertThat(lag(till, server)).isEqualTo(Value.of(0));

        shops.put(till, "north/1", "soup");
        assertThat(lag(till, server)).isEqualTo(Value.of(1));
    }
}
