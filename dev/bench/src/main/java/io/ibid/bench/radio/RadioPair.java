package io.ibid.bench.radio;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.DittoQueryResult;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.testbed.radio.SimulatedAdapter;
import io.ibid.testbed.radio.SimulatedAir;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Two applications with a shared key that subscribe to {@code orders}, and have no transport but the simulated radio.
 * One thread.
 */
final class RadioPair implements AutoCloseable {
    private static final long LIMIT_NS = 120_000_000_000L;
    private static final long POLL_MS = 10;
    private static final long QUIET_MS = 2_000;
    private static final int FIELDS = 9;
    private static final int NOISE_BYTES = 30;

    final Ditto writer;
    final Ditto reader;

    private final SimulatedAir air = new SimulatedAir(SimulatedAir.Physics.BLUETOOTH_LE);
    private final SimulatedAdapter writerAdapter = air.add(0, 0);
    private final SimulatedAdapter readerAdapter = air.add(5, 0);
    private final Random random = new Random(1);
    private int edits;

    RadioPair(Path folder) {
        String key = SharedKey.generatePem();
        writer = open(folder.resolve("writer"), key, writerAdapter);
        reader = open(folder.resolve("reader"), key, readerAdapter);
    }

    private static Ditto open(Path folder, String key, SimulatedAdapter adapter) {
        Ditto ditto = DittoFactory.create(new DittoConfig.Builder("radio")
                .smallPeersOnlyConnect(key)
                .persistenceDirectory(folder)
                .build());
        ditto.updateTransportConfig(config -> config.peerToPeer().lan().isEnabled(false));
        ditto.sync.setRadio(adapter);
        ditto.sync.registerSubscription("SELECT * FROM orders");
        return ditto;
    }

    /** Returns once the reader has the writer's orders. */
    void start() throws InterruptedException {
        long orders = count(writer, "orders");
        writer.sync.start();
        reader.sync.start();
        await("the first sync", () -> count(reader, "orders") == orders);
    }

    /** Inserts documents whose values do not compress, and returns the bytes of their ids and values. */
    long insert(String collection, int count) {
        List<Map<String, String>> documents = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Map<String, String> document = new TreeMap<>(Map.of("_id", Integer.toString(i)));
            for (int field = 0; field < FIELDS; field++) {
                document.put("field" + field, Base64.getEncoder().encodeToString(noise(NOISE_BYTES)));
            }
            documents.add(document);
        }
        writer.store
                .execute("INSERT INTO " + collection + " DOCUMENTS (:all)", Map.of("all", documents))
                .close();
        return documents.stream()
                .flatMap(document -> document.values().stream())
                .mapToLong(String::length)
                .sum();
    }

    byte[] noise(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    void edit() {
        writer.store
                .execute("UPDATE orders SET edits = :n WHERE _id = '0'", Map.of("n", ++edits))
                .close();
    }

    void awaitEdit() throws InterruptedException {
        await("an edit", () -> count(reader, "orders WHERE _id = '0' AND edits = " + edits) == 1);
    }

    void setInRange(boolean isInRange) {
        readerAdapter.moveTo(isInRange ? 5 : 100, 0);
    }

    /** Waits until the link is silent, and returns all its bytes so far, in both directions. */
    long bytesWhenQuiet() throws InterruptedException {
        long before;
        do {
            before = bytes();
            Thread.sleep(QUIET_MS);
        } while (bytes() != before);
        return before;
    }

    long bytes() {
        return writerAdapter.sentBytes() + readerAdapter.sentBytes();
    }

    static long count(Ditto ditto, String source) {
        try (DittoQueryResult result = ditto.store.execute("SELECT _id FROM " + source)) {
            return result.getItems().size();
        }
    }

    static void await(String what, BooleanSupplier condition) throws InterruptedException {
        long startNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - startNs > LIMIT_NS) {
                throw new BenchmarkFailure("not within two minutes: " + what);
            }
            Thread.sleep(POLL_MS);
        }
    }

    @Override
    public void close() {
        reader.close();
        writer.close();
        air.close();
    }
}
