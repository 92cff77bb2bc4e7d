package io.ibid.bench.cold;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoEncryptionKey;
import io.ibid.DittoFactory;
import io.ibid.DittoLogLevel;
import io.ibid.DittoLogger;
import io.ibid.DittoQueryResult;
import io.ibid.bench.StoreVariant;
import io.ibid.peer.runtime.folder.StoreKind;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Objects;

/**
 * An application that uses only the public SDK. It opens the database in the folder and store of its arguments,
 * responds to each command on stdin with one number on stdout, and ends with its stdin. {@link AppProcess} drives it.
 */
final class App {
    /** A system property. Without it, links have no TLS. */
    static final String SHARED_KEY_FILE = "app.sharedKeyFile";

    private static final String LOOPBACK = "127.0.0.1";
    private static final int POLL_MS = 5;
    private static final int LINKS_POLL_MS = 200;

    private final Ditto ditto;

    private App(Ditto ditto) {
        this.ditto = ditto;
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        DittoLogger.setMinimumLogLevel(DittoLogLevel.ERROR); // or each process warns that it has no shared key
        DittoConfig config = config(arguments[0], StoreVariant.valueOf(arguments[1]));
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try (Ditto ditto = DittoFactory.create(config)) {
            ditto.updateTransportConfig(transports -> transports.peerToPeer().lan(lan -> lan.isEnabled(false)));
            App app = new App(ditto);
            for (String line = commands.readLine(); line != null; line = commands.readLine()) {
                String[] words = line.split(" ", 2);
                System.out.println(app.run(words[0], words[1]));
            }
        }
    }

    private static DittoConfig config(String folder, StoreVariant store) throws IOException {
        System.setProperty(StoreKind.PROPERTY, store.kind().toString());
        DittoConfig.Builder config = new DittoConfig.Builder("cold").persistenceDirectory(folder);
        byte[] key = store.key();
        if (key != null) {
            config.encryptionKey(DittoEncryptionKey.raw(key));
        }
        String sharedKeyFile = System.getProperty(SHARED_KEY_FILE);
        if (sharedKeyFile != null) {
            config.smallPeersOnlyConnect(Files.readString(Path.of(sharedKeyFile)));
        }
        return config.build();
    }

    private long run(String command, String argument) throws InterruptedException {
        return switch (command) {
            case "insert" -> insert(argument);
            case "count" -> count();
            case "listen" -> listen(Integer.parseInt(argument));
            case "subscribe" -> subscribe();
            case "connect" -> connect(argument);
            case "await" -> awaitCount(Long.parseLong(argument));
            case "write" -> longestWriteMicrosUntil(Long.parseLong(argument));
            case "observe" -> observe();
            case "update" -> update(argument);
            case "discover" -> discover();
            case "links" -> awaitLinks(Long.parseLong(argument));
            case "background" -> enterBackground();
            case "close" -> close();
            default -> throw new IllegalArgumentException("unknown command " + command);
        };
    }

    private long insert(String json) {
        ditto.store.execute("INSERT INTO orders DOCUMENTS (deserialize_json(:json))", Map.of("json", json));
        return 0;
    }

    private long count() {
        return number(ditto.store.execute("SELECT COUNT(*) AS n FROM orders"));
    }

    private static long number(DittoQueryResult result) {
        Map<String, Object> row = result.getItems().getFirst().getValue();
        return ((Number) Objects.requireNonNull(row.get("n"))).longValue();
    }

    private long listen(int port) {
        ditto.updateTransportConfig(transports -> transports
                .listen()
                .tcp(tcp -> tcp.isEnabled(true).interfaceIp(LOOPBACK).port(port)));
        ditto.sync.start();
        return 0;
    }

    private long subscribe() {
        ditto.sync.registerSubscription("SELECT * FROM orders");
        return 0;
    }

    private long connect(String port) {
        ditto.updateTransportConfig(transports -> transports.connect().addTcpServers(LOOPBACK + ":" + port));
        ditto.sync.start();
        return 0;
    }

    private long discover() {
        ditto.updateTransportConfig(transports -> transports.peerToPeer().lan(lan -> lan.isEnabled(true)));
        ditto.sync.start();
        return 0;
    }

    private long awaitLinks(long links) throws InterruptedException {
        while (links() < links) {
            Thread.sleep(LINKS_POLL_MS);
        }
        return links();
    }

    private long links() {
        return number(ditto.store.execute("SELECT COUNT(*) AS n FROM system:sync_peers WHERE status = 'Connected'"));
    }

    private long enterBackground() {
        ditto.store.execute("ALTER SYSTEM SET power_profile = 'BACKGROUND'");
        return 0;
    }

    private long close() {
        ditto.close();
        return 0;
    }

    private long awaitCount(long documents) throws InterruptedException {
        while (count() < documents) {
            Thread.sleep(POLL_MS);
        }
        return count();
    }

    /** Inserts notes until so many orders are there. */
    private long longestWriteMicrosUntil(long documents) throws InterruptedException {
        long longestNs = 0;
        do {
            long startedNs = System.nanoTime();
            ditto.store.execute("INSERT INTO notes DOCUMENTS ({'text': 'local'})");
            longestNs = Math.max(longestNs, System.nanoTime() - startedNs);
            Thread.sleep(POLL_MS);
        } while (count() < documents);
        return longestNs / 1_000;
    }

    /** From now on, prints the time at which the observer sees each {@link #update} of the remote peer. */
    private long observe() {
        ditto.store.registerObserver(
                "SELECT _id, counter FROM orders WHERE counter > 0 ORDER BY counter DESC LIMIT 1",
                result -> System.out.println(nowMicros()));
        return 0;
    }

    /** Updates a document, and returns the time just before the statement. */
    private long update(String id) {
        long startedMicros = nowMicros();
        ditto.store.execute("UPDATE orders SET counter = :n WHERE _id = :id", Map.of("id", id, "n", startedMicros));
        return startedMicros;
    }

    /** Reads the wall clock, because two processes cannot compare their {@link System#nanoTime}. */
    private static long nowMicros() {
        return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    }
}
