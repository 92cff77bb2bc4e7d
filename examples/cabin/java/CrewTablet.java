import io.ibid.Ditto;
import io.ibid.DittoSyncSubscription;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** The app of one crew member on one flight. It checks no role, because permissions.json decides who may do what. */
final class CrewTablet {
    private static final List<String> COLLECTIONS = List.of("orders", "refunds", "stock");

    private final Ditto ditto;
    private final String flight;
    private final List<DittoSyncSubscription> subscriptions;

    /** Subscribes to the whole flight, because a tablet passes on only what it subscribes to. */
    CrewTablet(Ditto ditto, String flight) {
        this.ditto = ditto;
        this.flight = flight;
        this.subscriptions = COLLECTIONS.stream()
                .map(name -> ditto.sync.registerSubscription(
                        "SELECT * FROM " + name + " WHERE _id.flight = :flight", Map.of("flight", flight)))
                .toList();
    }

    /** Returns the order's id. The id names the seller, so a rule can keep everybody else from writing the order. */
    Map<String, String> sell(String item, long cents) {
        var id =
                Map.of("flight", flight, "user", user(), "id", UUID.randomUUID().toString());
        ditto.store.transaction(sale -> {
            sale.execute(
                    "INSERT INTO orders DOCUMENTS (:order)",
                    Map.of("order", Map.of("_id", id, "item", item, "cents", cents)));
            sale.execute(
                    "UPDATE stock APPLY bottles INCREMENT BY -1 WHERE _id = :id",
                    Map.of("id", Map.of("flight", flight, "item", item)));
        });
        return id;
    }

    /** A refund is a document of its own, under the order's id, because a rule covers whole documents. */
    void refund(Map<String, String> order, String reason) {
        ditto.store.execute(
                "INSERT INTO refunds DOCUMENTS (:refund)", Map.of("refund", Map.of("_id", order, "reason", reason)));
    }

    /** Frees the flight's space, also offline. The tablet still delivers what no server has, whoever wrote it. */
    void closeFlight() {
        subscriptions.forEach(DittoSyncSubscription::cancel);
        for (String name : COLLECTIONS) {
            ditto.store.execute("EVICT FROM " + name + " WHERE _id.flight = :flight", Map.of("flight", flight));
        }
    }

    private String user() {
        var login = ditto.store.execute("SELECT user_id FROM system:peer_access WHERE is_local");
        return login.getItems().get(0).getValue().get("user_id").asString();
    }
}
