package app;

import io.ibid.Ditto;
import io.ibid.DittoAuthenticationProvider;
import io.ibid.DittoConfig;
import io.ibid.DittoEncryptionKey;
import io.ibid.DittoFactory;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Two devices log in, one of them encrypted, and a document travels through the server. Arguments: its URL, its CA's file, and the document's id. */
public final class Devices {
    public static void main(String[] arguments) throws Exception {
        String id = arguments[2];
        byte[] key = new byte[32];
        new SecureRandom().nextBytes(key);
        try (Ditto till = start(new DittoConfig.Builder("demo").persistenceDirectory("./till-" + id), arguments);
                Ditto phone = start(
                        new DittoConfig.Builder("demo")
                                .persistenceDirectory("./phone-" + id)
                                .encryptionKey(DittoEncryptionKey.raw(key)),
                        arguments)) {
            CompletableFuture<String> arrived = new CompletableFuture<>();
            phone.sync.registerSubscription("SELECT * FROM cars");
            phone.store.registerObserver(
                    "SELECT char_length(text) AS length FROM cars WHERE _id = :id",
                    Map.of("id", id),
                    result -> result.getItems().forEach(item -> arrived.complete(item.getJsonString())));
            till.store.execute(
                    "INSERT INTO cars DOCUMENTS (:car)", Map.of("car", Map.of("_id", id, "text", "x".repeat(100_000))));
            System.out.println("synced " + arrived.get(2, TimeUnit.MINUTES));
        }
    }

    private static Ditto start(DittoConfig.Builder config, String[] arguments) throws Exception {
        Ditto ditto = DittoFactory.create(config.serverConnect(arguments[0])
                .serverCaFile(Path.of(arguments[1]))
                .build());
        ditto.updateTransportConfig(transports -> transports.setAllPeerToPeerEnabled(false));
        ditto.getAuth()
                .setExpirationHandler((expiring, left) -> ditto.getAuth()
                        .login("token", DittoAuthenticationProvider.development())
                        .thenAccept(result -> {}));
        ditto.sync.start();
        return ditto;
    }
}
