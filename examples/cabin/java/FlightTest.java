import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ibid.Ditto;
import io.ibid.DittoException;
import io.ibid.junit.SyncedFleet;
import io.ibid.junit.TempDatabase;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class FlightTest {
    @TempDatabase(schemaFile = "classpath:cabin.dql", permissionsFile = "classpath:permissions.json")
    SyncedFleet fleet;

    @Test
    void everySaleThatLeftItsTabletArrives() {
        roster("IB1", "crew", "bob", "ann", "dan");
        roster("IB1", "purser", "pat");
        roster("IB2", "crew", "cat", "eve");
        fleet.executeOnServer(
                "INSERT INTO stock DOCUMENTS ({'_id': {'flight': 'IB1', 'item': 'wine'}, 'bottles': 20})");
        Ditto bobs = fleet.device("bob");
        Ditto anns = fleet.device("ann");
        Ditto dans = fleet.device("dan");
        Ditto pats = fleet.device("pat");
        CrewTablet bob = new CrewTablet(bobs, "IB1");
        CrewTablet ann = new CrewTablet(anns, "IB1");
        CrewTablet dan = new CrewTablet(dans, "IB1");
        CrewTablet pat = new CrewTablet(pats, "IB1");
        fleet.awaitSync();

        // In the air, the tablets form a chain: Bob, Ann, Dan, Pat.
        List.of(bobs, anns, dans, pats).forEach(fleet::disconnect);
        fleet.connect(bobs, anns);
        fleet.connect(anns, dans);
        fleet.connect(dans, pats);
        var corked = bob.sell("wine", 901);
        pat.refund(corked, "corked");
        fleet.awaitSync();
        assertEquals(1, count(pats, "orders"));
        assertEquals(1, count(bobs, "refunds"));

        // Everybody reads Bob's order, but only he writes it, and only the purser refunds it.
        for (Ditto colleague : List.of(anns, dans, pats)) {
            assertForbidden(() -> colleague.store.execute("UPDATE orders SET cents = 2 WHERE _id.user = 'bob'"));
            assertForbidden(() -> colleague.store.execute("DELETE FROM orders WHERE _id.user = 'bob'"));
        }
        var sold = ann.sell("wine", 902);
        assertForbidden(() -> ann.refund(sold, "for a friend"));

        // The chain breaks in the middle. Only Ann gets Bob's next sale, and only Dan gets Pat's.
        fleet.disconnect(anns, dans);
        bob.sell("wine", 903);
        pat.sell("wine", 904);
        fleet.awaitSync();
        fleet.disconnect(bobs, anns);
        fleet.disconnect(dans, pats);
        dan.sell("wine", 905);

        // Bob's tablet is destroyed with one sale that never left it, Ann's evicts the flight, and Pat's stays offline.
        bob.sell("wine", 999);
        bobs.close();
        ann.closeFlight();
        assertEquals(0, count(anns, "orders"));

        // The next crew, who may not even read this flight, takes the tablets at the gate.
        handOver(anns, "cat");
        handOver(dans, "eve");
        fleet.awaitSync();

        assertEquals(
                List.of(sale("bob", 901), sale("ann", 902), sale("bob", 903), sale("pat", 904), sale("dan", 905)),
                fleet.executeOnServer("SELECT _id.user AS seller, cents FROM orders ORDER BY cents"));
        assertEquals(List.of(Map.of("reason", "corked")), fleet.executeOnServer("SELECT reason FROM refunds"));
        assertEquals(List.of(Map.of("bottles", 15L)), fleet.executeOnServer("SELECT bottles FROM stock"));
        assertEquals(0, count(dans, "orders"));
    }

    void roster(String flight, String role, String... users) {
        for (String user : users) {
            fleet.executeOnServer("""
                    INSERT INTO roster DOCUMENTS
                    ({'_id': {'flight': '%s', 'user': '%s'}, 'role': '%s', 'ends': clock() + 86400000})""".formatted(flight, user, role));
        }
    }

    /** The logout comes first, so the tablet reaches the server only under its next user. */
    void handOver(Ditto tablet, String user) {
        tablet.getAuth().logout();
        fleet.connect(tablet);
        fleet.logIn(tablet, user);
    }

    static Map<String, Object> sale(String seller, long cents) {
        return Map.of("seller", seller, "cents", cents);
    }

    static int count(Ditto tablet, String collection) {
        return tablet.store.execute("SELECT * FROM " + collection).getItems().size();
    }

    static void assertForbidden(Executable write) {
        String message = assertThrows(DittoException.class, write).getMessage();
        assertTrue(message.contains("permission"), message);
    }
}
