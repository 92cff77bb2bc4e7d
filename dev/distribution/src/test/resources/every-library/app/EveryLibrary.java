package app;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Uses TLS (shared key), Jackson (record), mDNS (discovery), LZ4 (large frame), RE2/J (regular expression) and Helidon (HTTP). */
public final class EveryLibrary {
    record Car(String _id, String notes) {}

    public static void main(String[] args) throws Exception {
        System.setProperty("ibid.lan.interfaces", "loopback");
        int httpPort = Integer.parseInt(args[0]);
        try (Ditto garage = open("garage");
                Ditto phone = open("phone");
                HttpClient client = HttpClient.newHttpClient()) {
            garage.updateTransportConfig(config -> config.listen()
                    .http(http -> http.isEnabled(true).interfaceIp("127.0.0.1").port(httpPort)));
            garage.store.execute(
                    "INSERT INTO cars DOCUMENTS (:car)", Map.of("car", new Car("c1", "blue".repeat(10_000))));
            garage.sync.start();
            phone.sync.start();

            CompletableFuture<Car> arrived = new CompletableFuture<>();
            phone.sync.registerSubscription("SELECT * FROM cars");
            phone.store.registerObserver(
                    "SELECT * FROM cars WHERE regexp_like(_id, 'c[0-9]+')",
                    result -> result.getItems().forEach(item -> arrived.complete(item.as(Car.class))));
            Car car = arrived.get(2, TimeUnit.MINUTES);
            System.out.println("synced " + car._id() + " with " + car.notes().length() + " characters");

            HttpRequest health = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + httpPort + "/health"))
                    .build();
            System.out.println("health "
                    + client.send(health, HttpResponse.BodyHandlers.discarding())
                            .statusCode());
        }
    }

    private static Ditto open(String name) throws Exception {
        return DittoFactory.create(new DittoConfig.Builder("cars")
                .smallPeersOnlyConnect(Files.readString(Path.of("key.pem")))
                .persistenceDirectory(name)
                .build());
    }
}
