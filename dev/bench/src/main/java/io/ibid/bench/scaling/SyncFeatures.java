package io.ibid.bench.scaling;

import static io.ibid.bench.scaling.Growth.CONSTANT;
import static io.ibid.bench.scaling.Growth.LINEAR;
import static io.ibid.bench.scaling.Shop.READER;
import static io.ibid.bench.scaling.Shop.WRITER;
import static io.ibid.bench.scaling.Shop.await;
import static io.ibid.bench.scaling.Shop.write;

import io.ibid.Ditto;
import io.ibid.DittoChangeListener;
import io.ibid.bench.ChildProgram;
import io.ibid.bench.scaling.Usage.Work;
import io.ibid.bench.server.BenchServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;

/** What apps do with a server and with each other. Each method prepares a {@link Shop}, and returns the measured work. */
final class SyncFeatures {
    static final int SMALL = 100;

    interface Scene {
        Work prepare(Shop shop) throws IOException, InterruptedException;
    }

    record Use(String name, Growth growth, Scene scene) {}

    static final List<Use> USES = List.of(
            new Use("first-sync", LINEAR, SyncFeatures::firstSync),
            new Use("subscriptions/register", LINEAR, SyncFeatures::manySubscriptions),
            new Use("subscriptions/reconnect", LINEAR, SyncFeatures::reconnect),
            new Use("subscriptions/receive", CONSTANT, SyncFeatures::updatesBesideSubscriptions),
            new Use("subscriptions/send", CONSTANT, SyncFeatures::writesBesideSubscriptions),
            new Use("subscriptions/await-one-more", CONSTANT, SyncFeatures::oneMoreSubscription),
            new Use("undelivered/await-each", LINEAR, SyncFeatures::awaitEachCommit),
            new Use("undelivered/evicted", LINEAR, SyncFeatures::deliverEvicted),
            new Use("undelivered/attachments", LINEAR, SyncFeatures::deliverAttachments),
            new Use("permits/relay", LINEAR, shop -> relay(shop, /* evicts= */ false)),
            new Use("carried/deliver", LINEAR, shop -> relay(shop, /* evicts= */ true)),
            new Use("carried/write-beside", CONSTANT, SyncFeatures::writesBesideCarried),
            new Use("refused/list", LINEAR, SyncFeatures::refuse),
            new Use("refused/write-beside", CONSTANT, SyncFeatures::writesBesideRefused),
            new Use("refused/read-newest", LINEAR, SyncFeatures::readRefused),
            new Use("switch/undelivered", LINEAR, shop -> switchUser(shop, /* delivers= */ false)),
            new Use("switch/delivered", CONSTANT, shop -> switchUser(shop, /* delivers= */ true)),
            new Use("membership/share", LINEAR, SyncFeatures::share),
            new Use("status/idle", CONSTANT, SyncFeatures::idleStatus),
            new Use("transaction", LINEAR, SyncFeatures::transaction),
            new Use("many-observers", CONSTANT, SyncFeatures::writesBesideObservers));

    private static final String FILL = "INSERT INTO orders DOCUMENTS (:orders)";
    private static final String ALL = "SELECT * FROM orders";
    private static final String NOTE = "INSERT INTO notes DOCUMENTS ({'a': 1})";
    private static final String ONLY_NOTES = """
            {"read": {"everything": true}, "write": {"queriesByCollection": {"notes": ["true"]}}}""";

    /** The repetitions of a step that is too short to be measured alone. */
    private static final int STEPS = 20;

    private SyncFeatures() {}

    private static void catchUp(Ditto device) {
        device.sync.start();
        await(device.getSync().whenSubscriptionsComplete());
    }

    private static void deliver(Ditto device, long commit) {
        device.sync.start();
        await(device.getSync().whenSyncedToServer(commit));
    }

    private static Work firstSync(Shop shop) throws IOException, InterruptedException {
        shop.execute(FILL);
        Ditto device = shop.device("ann", WRITER);
        device.sync.registerSubscription(ALL);
        return () -> catchUp(device);
    }

    private static Ditto subscriber(Shop shop) throws IOException, InterruptedException {
        shop.execute(FILL);
        Ditto device = shop.device("ann", WRITER);
        subscribeToEach(shop, device);
        catchUp(device);
        return device;
    }

    private static void subscribeToEach(Shop shop, Ditto device) {
        for (int i = 0; i < shop.size; i++) {
            device.sync.registerSubscription(ALL + " WHERE k = :k", Map.of("k", i));
        }
    }

    private static Work manySubscriptions(Shop shop) throws IOException, InterruptedException {
        shop.execute(FILL);
        Ditto device = shop.device("ann", WRITER);
        deliver(device, write(device, NOTE, Map.of()));
        return () -> {
            subscribeToEach(shop, device);
            catchUp(device);
        };
    }

    private static Work reconnect(Shop shop) throws IOException, InterruptedException {
        Ditto device = subscriber(shop);
        device.sync.stop();
        return () -> {
            deliver(device, write(device, NOTE, Map.of()));
            catchUp(device);
        };
    }

    private static Work updatesBesideSubscriptions(Shop shop) throws IOException, InterruptedException {
        Ditto device = subscriber(shop);
        Semaphore results = new Semaphore(0);
        DittoChangeListener listener = result -> results.release();
        device.store.registerObserver(ALL + " WHERE _id = 'o1'", listener);
        await(results);
        return () -> {
            for (int i = 0; i < STEPS; i++) {
                shop.execute("UPDATE orders SET n = n + 1 WHERE _id = 'o1'");
                await(results);
            }
        };
    }

    private static Work writesBesideSubscriptions(Shop shop) throws IOException, InterruptedException {
        return deliveredWrites(subscriber(shop));
    }

    private static Work deliveredWrites(Ditto device) {
        return () -> {
            for (int i = 0; i < STEPS; i++) {
                deliver(device, write(device, NOTE, Map.of()));
            }
        };
    }

    private static Work oneMoreSubscription(Shop shop) throws IOException, InterruptedException {
        shop.execute("CREATE INDEX by_k ON orders (k)");
        shop.execute(FILL);
        Ditto device = shop.device("ann", WRITER);
        device.store.execute("CREATE INDEX by_k ON orders (k)");
        device.sync.registerSubscription(ALL + " WHERE k > 0");
        catchUp(device);
        return () -> {
            device.sync.registerSubscription(ALL + " WHERE k = 0");
            catchUp(device);
        };
    }

    private static Work awaitEachCommit(Shop shop) {
        Ditto device = shop.device("ann", WRITER);
        return () -> {
            List<CompletionStage<Void>> waits = new ArrayList<>();
            for (int i = 0; i < shop.size; i++) {
                waits.add(device.getSync().whenSyncedToServer(write(device, NOTE, Map.of())));
            }
            device.sync.start();
            waits.forEach(Shop::await);
        };
    }

    private static Work deliverEvicted(Shop shop) {
        Ditto device = shop.device("ann", WRITER);
        long commit = write(device, FILL, shop.orders());
        device.store.execute("EVICT FROM orders");
        return () -> deliver(device, commit);
    }

    private static Work deliverAttachments(Shop shop) {
        Ditto device = shop.device("ann", WRITER);
        long commit = attachPhotos(shop, device);
        return () -> deliver(device, commit);
    }

    private static long attachPhotos(Shop shop, Ditto device) {
        List<Map<String, Object>> photos = new ArrayList<>();
        for (int i = 0; i < shop.size / 5; i++) {
            byte[] data = ("photo " + i).getBytes(StandardCharsets.UTF_8);
            photos.add(Map.of("photo", device.store.newAttachment(new ByteArrayInputStream(data))));
        }
        String insert = "INSERT INTO COLLECTION photos (photo ATTACHMENT) DOCUMENTS (:photos)";
        return write(device, insert, Map.of("photos", photos));
    }

    /** Returns a stopped device that may not write orders, and has received those of a device that stays offline. */
    private static Ditto carrier(Shop shop, boolean evicts) throws IOException, InterruptedException {
        Ditto author = shop.device("bob", WRITER);
        Ditto carrier = shop.device("ann", ONLY_NOTES);
        shop.server.setSyncing(false);
        write(author, FILL, shop.orders());
        int port = ChildProgram.freePort();
        author.updateTransportConfig(config -> config.listen()
                .tcp()
                .isEnabled(true)
                .interfaceIp(BenchServer.HOST)
                .port(port));
        carrier.updateTransportConfig(config -> config.connect().setTcpServers(BenchServer.HOST + ":" + port));
        carrier.sync.registerSubscription(ALL);
        author.sync.start();
        carrier.sync.start();
        await(
                "the carrier has the orders",
                () -> carrier.store.execute(ALL).getItems().size() == shop.size);
        author.sync.stop();
        carrier.sync.stop();
        carrier.updateTransportConfig(config -> config.connect().setTcpServers());
        if (evicts) {
            carrier.sync.subscriptions.forEach(subscription -> subscription.cancel());
            carrier.store.execute("EVICT FROM orders");
        }
        shop.server.setSyncing(true);
        return carrier;
    }

    private static Work relay(Shop shop, boolean evicts) throws IOException, InterruptedException {
        Ditto carrier = carrier(shop, evicts);
        return () -> {
            carrier.sync.start();
            await("the server has the orders", () -> shop.server.count("orders") == shop.size);
        };
    }

    private static Work writesBesideCarried(Shop shop) throws IOException, InterruptedException {
        Ditto carrier = carrier(shop, /* evicts= */ true);
        return () -> {
            for (int i = 0; i < STEPS; i++) {
                write(carrier, NOTE, Map.of());
                carrier.store.execute("EVICT FROM notes");
            }
        };
    }

    /** Returns a stopped device whose user has lost the right to write its undelivered orders. */
    private static Ditto demoted(Shop shop) {
        Ditto device = shop.device("ann", WRITER);
        write(device, FILL, shop.orders());
        Shop.logIn(device, "ann", ONLY_NOTES);
        return device;
    }

    private static void awaitRefusals(Shop shop, Ditto device) throws InterruptedException {
        device.sync.start();
        await("the server lists the orders", () -> shop.server.count("system:refused") == shop.size);
    }

    private static Work refuse(Shop shop) {
        Ditto device = demoted(shop);
        return () -> awaitRefusals(shop, device);
    }

    private static Work writesBesideRefused(Shop shop) throws InterruptedException {
        Ditto device = demoted(shop);
        awaitRefusals(shop, device);
        return () -> {
            for (int i = 0; i < STEPS; i++) {
                int notes = i + 1;
                write(device, NOTE, Map.of());
                await("the server has the note", () -> shop.server.count("notes") == notes);
            }
        };
    }

    private static Work readRefused(Shop shop) throws InterruptedException {
        awaitRefusals(shop, demoted(shop));
        return () -> shop.execute("SELECT * FROM system:refused ORDER BY time DESC LIMIT 20");
    }

    private static Work switchUser(Shop shop, boolean delivers) {
        Ditto device = shop.device("bob", READER);
        await(Shop.auth(device).remember("1111"));
        Shop.logIn(device, "ann", WRITER);
        await(Shop.auth(device).remember("2222"));
        long commit = write(device, FILL, shop.orders());
        if (delivers) {
            deliver(device, commit);
            device.sync.stop();
        }
        return () -> {
            await(Shop.auth(device).switchTo("bob", "1111"));
            await(Shop.auth(device).switchTo("ann", "2222"));
        };
    }

    private static Work share(Shop shop) throws IOException, InterruptedException {
        shop.execute(FILL);
        Ditto device = shop.device("ann", """
                {"sets": [{"name": "mine", "query": "SELECT _id FROM shares WHERE user = :user"}],
                 "read": {"queriesByCollection": {"orders": ["_id IN {{mine}}"]}}}""");
        device.sync.registerSubscription(ALL);
        catchUp(device);
        Semaphore complete = new Semaphore(0);
        DittoChangeListener listener =
                result -> complete.release(result.getItems().size());
        device.store.registerObserver(ALL + " WHERE k = :last", Map.of("last", shop.size - 1), listener);
        return () -> {
            shop.execute("INSERT INTO shares SELECT _id, 'ann' AS user FROM orders");
            await(complete);
        };
    }

    /** Observes what {@code useSyncStatus} observes, on an offline device with a backlog. */
    private static Work idleStatus(Shop shop) throws InterruptedException {
        Ditto device = shop.device("bob", WRITER);
        Shop.logIn(device, "ann", WRITER);
        shop.server.setSyncing(false);
        write(device, FILL, shop.orders());
        attachPhotos(shop, device);
        device.sync.start();
        device.store.execute("ALTER SYSTEM SET live_query_system_collection_refresh_interval = 10");
        for (String collection : List.of("sync_diagnosis", "sync_subscriptions", "undelivered", "data_sync_info")) {
            Semaphore results = new Semaphore(0);
            DittoChangeListener listener = result -> results.release();
            device.store.registerObserver("SELECT COUNT(*) FROM system:" + collection, listener);
            await(results);
        }
        return () -> Thread.sleep(5 * StatementClient.IDLE_MS);
    }

    private static Work transaction(Shop shop) {
        Ditto device = shop.device("ann", WRITER);
        device.store.execute("CREATE INDEX by_k ON orders (k)");
        return () -> device.store.transaction(transaction -> {
            for (Map<String, Object> order : Dataset.orders(shop.size)) {
                transaction.execute("INSERT INTO orders DOCUMENTS (:order)", Map.of("order", order));
                transaction.execute("UPDATE orders SET n = 0 WHERE k = :k", Map.of("k", order.getOrDefault("k", 0)));
            }
        });
    }

    private static Work writesBesideObservers(Shop shop) throws InterruptedException {
        Ditto device = shop.device("ann", WRITER);
        write(device, FILL, shop.orders());
        Semaphore results = new Semaphore(0);
        DittoChangeListener listener = result -> results.release();
        for (int i = 0; i < shop.size; i++) {
            device.store.registerObserver(ALL + " WHERE _id = :id", Map.of("id", "o" + i), listener);
            await(results);
        }
        return () -> {
            for (int i = 0; i < STEPS; i++) {
                device.store.execute("UPDATE orders SET n = n + 1 WHERE _id = 'o1'");
                await(results);
            }
        };
    }
}
