package io.ibid.simulation.years;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.settings.SyncScope;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedApp;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.network.SimulatedNetwork;
import io.ibid.simulation.network.VirtualTime;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The app of one till, which follows the guide: it subscribes by the day, and has a counter for each shop and day. */
final class AgingTill {
    static final int ORDERS_PER_DAY = 3;
    static final List<String> DATED_COLLECTIONS = List.of("orders", "takings");

    private static final int JOBS_PER_DAY = 3;
    private static final int DAYS_PER_USER = 30;
    private static final long LOGIN_MS = TimeUnit.DAYS.toMillis(2L * DAYS_PER_USER);
    private static final int DAYS_PER_PHOTO = 7;
    private static final int DAYS_PER_DRAFT = 7;
    static final int PHOTO_BYTES = 2_000;

    final MeteredPeer metered;
    private final String shop;
    private final SimulatedApp app;
    private final SplittableRandom random;
    private final Permissions permissions;
    private String user = "";

    AgingTill(VirtualTime time, SimulatedNetwork network, int number, String shop) {
        this.shop = shop;
        metered = new MeteredPeer(time, network, number);
        random = new SplittableRandom(-number);
        app = new SimulatedApp(
                random.split(), /* hasPinPad= */ false, grant -> network.renewed(address()), grant -> grant);
        metered.peer().install(app);
        metered.peer().requiresLogins = true;
        String own = "[\"_id.shop == '" + shop + "'\"]";
        String rules =
                "{\"queriesByCollection\": {\"orders\": %1$s, \"takings\": %1$s, \"jobs\": %1$s, \"drafts\": %1$s"
                        .formatted(own);
        permissions = Permissions.parse((Value.Struct)
                Json.parse("{\"write\": %1$s}}, \"read\": %1$s, \"menu\": [\"true\"]}}}".formatted(rules)));
    }

    String address() {
        return metered.peer().address();
    }

    /** Starts the app, under a new user once a month, and evicts what is older than yesterday. */
    void open(int day, List<String> neighbours) {
        SyncScopes scopes = new SyncScopes(new TreeMap<>(Map.of("drafts", SyncScope.LOCAL_PEER_ONLY)));
        SimulatedPeer.Process process = metered.peer().start(List.of(), List.of("SELECT * FROM menu"), scopes);
        process.database().sync().deliveries().expectServer();
        process.database()
                .presence()
                .introduce(new PeerDescription(address(), "Android", "1.0.0", PeerDescription.NO_METADATA));
        String due = "cashier " + day / DAYS_PER_USER + " of " + address();
        if (!due.equals(user)) {
            user = due;
            long nowMs = process.wallMs();
            app.logIn(new Grant(user, permissions, Value.Struct.EMPTY, /* isServer= */ false, nowMs, nowMs + LOGIN_MS));
        }
        metered.await("its login", () -> app.isSettled() && process.hasAppliedLogin());
        Value.Struct ofShop = Value.Struct.EMPTY.with("shop", Value.of(shop));
        process.subscribe(SubscriptionQuery.prepare(
                "SELECT * FROM jobs WHERE _id.shop = :shop", StatementOptions.FLEXIBLE, ofShop));
        for (String collection : DATED_COLLECTIONS) {
            process.subscribe(SubscriptionQuery.prepare(
                    "SELECT * FROM " + collection + " WHERE _id.shop = :shop AND _id.day >= :day",
                    StatementOptions.FLEXIBLE,
                    ofShop.with("day", Value.of(day - 1))));
            metered.execute("EVICT FROM " + collection + " WHERE _id.day < :a", Value.of(day - 1));
        }
        neighbours.forEach(process.database().sync()::connect);
    }

    void sell(int day) {
        Value.Struct today = Value.Struct.EMPTY.with("shop", Value.of(shop)).with("day", Value.of(day));
        Value.Array orders = documents(today, ORDERS_PER_DAY);
        if (day % DAYS_PER_DRAFT == 0) {
            metered.execute("INSERT INTO drafts DOCUMENTS (:a)", documents(today, 1));
        }
        metered.execute("INSERT INTO orders DOCUMENTS (:a)", orders);
        metered.execute("INSERT INTO jobs DOCUMENTS (:a)", documents(today, JOBS_PER_DAY));
        metered.execute("INSERT INTO takings INITIAL DOCUMENTS ({'_id': :a})", today);
        metered.execute("UPDATE takings APPLY sold INCREMENT BY :b WHERE _id = :a", today, Value.of(ORDERS_PER_DAY));
        if (day % DAYS_PER_PHOTO == 0) {
            byte[] photo = new byte[PHOTO_BYTES];
            random.nextBytes(photo);
            Value id = ((Value.Struct) orders.elements().getFirst()).get("_id");
            metered.attach(
                    photo,
                    token -> metered.execute(
                            "UPDATE COLLECTION orders (photo ATTACHMENT) SET photo = :b WHERE _id = :a", id, token));
        }
    }

    private Value.Array documents(Value.Struct today, int count) {
        return new Value.Array(Stream.<Value>generate(() -> Value.Struct.EMPTY
                        .with("_id", today.with("n", Value.of(random.nextLong())))
                        .with("dish", Value.of("soup of the day")))
                .limit(count)
                .toList());
    }

    void drainQueues() {
        metered.execute("DELETE FROM jobs WHERE true");
        metered.execute("DELETE FROM drafts WHERE true");
    }
}
