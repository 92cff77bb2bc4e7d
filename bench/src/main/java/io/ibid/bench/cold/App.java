package io.ibid.bench.cold;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.DittoLogLevel;
import io.ibid.DittoLogger;
import io.ibid.DittoQueryResult;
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
 * An application that uses only the public SDK. It opens the database in the folder of its argument, responds to each command on stdin
 * with one number on stdout, and ends with its stdin. {@link AppProcess} drives it.
 */
final class App {
    private static final String LOOPBACK = "127.0.0.1";
    private static final int POLL_MS = 5;

    private final Ditto ditto;

    private App(Ditto ditto) {
        this.ditto = ditto;
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        DittoLogger.setMinimumLogLevel(DittoLogLevel.ERROR); // or each process warns that it has no shared key
        DittoConfig config = new DittoConfig.Builder("cold")
                .persistenceDirectory(arguments[0])
                .build();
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

    private long run(String command, String argument) throws IOException, InterruptedException {
        return switch (command) {
            case "insert" -> insert(argument);
            case "count" -> count();
            case "listen" -> listen(Integer.parseInt(argument));
            case "subscribe" -> subscribe();
            case "connect" -> connect(argument);
            case "await" -> awaitCount(Long.parseLong(argument));
            case "observe" -> observe();
            case "update" -> update(argument);
            case "resident" -> residentBytes();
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

    private long awaitCount(long documents) throws InterruptedException {
        while (count() < documents) {
            Thread.sleep(POLL_MS);
        }
        return count();
    }

    /** From now on, prints the time at which the observer sees each {@link #update} of the remote peer. */
    private long observe() {
        ditto.store.registerObserver(
                "SELECT _id, counter FROM orders WHERE counter > 0 ORDER BY counter DESC LIMIT 1",
                result -> System.out.println(nowMicros()));
        return 0;
    }

    /** Returns the time just before the statement. */
    private long update(String id) {
        long startedMicros = nowMicros();
        ditto.store.execute("UPDATE orders SET counter = :n WHERE _id = :id", Map.of("id", id, "n", startedMicros));
        return startedMicros;
    }

    /** The wall clock, because two processes cannot compare their {@link System#nanoTime}. */
    private static long nowMicros() {
        return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    }

    /** The peak resident memory so far, or -1 where the system is not Linux. */
    private static long residentBytes() throws IOException {
        Path status = Path.of("/proc/self/status");
        if (!Files.exists(status)) {
            return -1;
        }
        return Files.readAllLines(status).stream()
                .filter(line -> line.startsWith("VmHWM:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
                .findFirst()
                .orElse(-1);
    }
}
