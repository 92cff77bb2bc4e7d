package training;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import java.io.IOException;
import java.io.InputStream;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A first sync and some updates, from which the JDK learns what to put into its class cache. Two scratch databases sync
 * within this process, so it needs no server and touches no real data. Its statements ignore the schema, so that they
 * keep working when the app changes its documents.
 */
public final class SyncTraining {
    private static final String LOOPBACK = "127.0.0.1";
    private static final int TASKS = 5_000;
    private static final int UPDATES = 200;
    private static final long TIMEOUT_MS = 120_000;

    /** The open ports of a database. */
    record Ports(List<String> listen) {}

    private SyncTraining() {}

    /** @param app does with a synced database what the app does after its start */
    public static void run(Consumer<Ditto> app) throws IOException, InterruptedException, GeneralSecurityException {
        String key = newSharedKey();
        try (Ditto writer = openEmpty("writer", key);
                Ditto reader = openEmpty("reader", key)) {
            List<Map<String, Object>> tasks = new ArrayList<>();
            for (int number = 0; number < TASKS; number++) {
                tasks.add(Map.of("_id", "task " + number, "title", "train", "done", false, "deleted", true));
            }
            writer.store.execute(
                    "/*+ {\"#undeclared\": true} */ INSERT INTO tasks DOCUMENTS (:tasks)", Map.of("tasks", tasks));
            reader.sync.registerSubscription("SELECT * FROM tasks");
            connect(reader, writer);
            awaitRows(reader, "/*+ {\"#undeclared\": true} */ SELECT _id FROM tasks", TASKS);
            for (int number = 0; number < UPDATES; number++) {
                writer.store.execute(
                        "/*+ {\"#undeclared\": true} */ UPDATE tasks SET done = true WHERE _id = :id",
                        Map.of("id", "task " + number));
            }
            awaitRows(reader, "/*+ {\"#undeclared\": true} */ SELECT _id FROM tasks WHERE done = true", UPDATES);
            app.accept(reader);
        }
    }

    /** With a shared key, the databases use TLS, as devices with logins do. */
    private static String newSharedKey() throws GeneralSecurityException {
        KeyPairGenerator keys = KeyPairGenerator.getInstance("EC");
        keys.initialize(new ECGenParameterSpec("secp256r1"));
        return Base64.getEncoder()
                .encodeToString(keys.generateKeyPair().getPrivate().getEncoded());
    }

    private static Ditto openEmpty(String name, String key) throws IOException {
        DittoConfig config = new DittoConfig.Builder("training")
                .persistenceDirectory("target/training/" + name)
                .smallPeersOnlyConnect(key)
                .build();
        DittoFactory.deleteStore(config);
        Ditto ditto = DittoFactory.create(config);
        try (InputStream schema = SyncTraining.class.getResourceAsStream("/schema.dql")) {
            ditto.store.execute(
                    "ALTER SYSTEM SET schema = :text", Map.of("text", new String(schema.readAllBytes(), UTF_8)));
        }
        ditto.updateTransportConfig(transports -> transports.peerToPeer().lan(lan -> lan.isEnabled(false)));
        return ditto;
    }

    private static void connect(Ditto client, Ditto listener) {
        listener.updateTransportConfig(transports -> transports
                .listen()
                .tcp(tcp -> tcp.isEnabled(true).interfaceIp(LOOPBACK).port(0)));
        listener.sync.start();
        Ports ports = listener.store
                .execute("SELECT `value`.listen AS listen FROM system:system_info WHERE `key` = 'transport_config'")
                .getItems()
                .get(0)
                .as(Ports.class);
        client.updateTransportConfig(
                transports -> transports.connect().addTcpServers(ports.listen().get(0)));
        client.sync.start();
    }

    private static void awaitRows(Ditto ditto, String query, int rows) throws InterruptedException {
        long deadline = System.currentTimeMillis() + TIMEOUT_MS;
        while (ditto.store.execute(query).getItems().size() < rows) {
            if (System.currentTimeMillis() > deadline) {
                throw new IllegalStateException("The two databases of the training did not sync.");
            }
            Thread.sleep(10);
        }
    }
}
