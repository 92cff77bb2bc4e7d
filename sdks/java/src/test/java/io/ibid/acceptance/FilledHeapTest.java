package io.ibid.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.DittoException;
import io.ibid.DittoFactory;
import io.ibid.core.error.HeapWait;
import io.ibid.core.storage.HeapFullException;
import io.ibid.peer.platform.Headroom;
import io.ibid.testkit.Command;
import io.ibid.testkit.Wait;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An application fills its heap to the last byte, again and again, while two databases write, observe and sync. */
@Tag("slow")
@Tag("long")
class FilledHeapTest {
    private static volatile Object[] ballast;

    @ParameterizedTest
    @ValueSource(strings = {"-XX:+UseSerialGC", "-XX:+UseG1GC"})
    void everything_resumes_once_the_heap_is_free(String collector, @TempDir Path folder) throws Exception {
        assertThat(Command.java(FilledHeapTest.class, "-Xmx48m", collector)
                        .arguments(folder, 6)
                        .output())
                .doesNotContain("stops the database", "opened again");
    }

    @Test
    void the_first_report_of_a_full_heap_needs_no_memory_to_link_its_class() throws Exception {
        assertThat(Command.java(FirstReport.class, "-Xmx16m", "-XX:+UseG1GC").output())
                .contains("the heap is full");
    }

    static final class FirstReport {
        private FirstReport() {}

        public static void main(String[] arguments) {
            Headroom.install();
            HeapWait.install(() -> ballast = null);
            OutOfMemoryError full = new OutOfMemoryError();
            fillHeap();
            HeapFullException report = HeapFullException.of(full);
            ballast = null;
            System.out.println(report.getMessage());
        }
    }

    public static void main(String[] arguments) throws Exception {
        Path folder = Path.of(arguments[0]);
        List<Device> devices = List.of(new Device(folder, "blocking"), new Device(folder, "staged"));
        Peers.connect(devices.get(0).ditto, devices.get(1).ditto);
        for (Device device : devices) {
            device.ditto.sync.start();
            device.writer.start();
        }
        awaitProgress(devices);
        for (int round = 0; round < Integer.parseInt(arguments[1]); round++) {
            fillHeap();
            LockSupport.parkNanos(round % 3 * 500_000_000L);
            ballast = null;
            // G1's overhead limit can fail the allocation that starts this collection, however much that frees.
            System.gc();
            System.out.println("Round " + round + " has freed the heap");
            awaitProgress(devices);
        }
        for (Device device : devices) {
            device.isStopped = true;
            device.writer.join();
        }
        int total =
                devices.stream().mapToInt(device -> device.verify(device.ditto)).sum();
        Wait.until(() -> devices.stream().allMatch(device -> device.observed == total));
        devices.forEach(device -> device.ditto.close());
        for (Device device : devices) {
            try (Ditto reopened = open(folder, device.name)) {
                devices.forEach(writer -> writer.verify(reopened));
            }
        }
    }

    private static Ditto open(Path folder, String name) {
        return DittoFactory.create(
                Peers.config("shop").persistenceDirectory(folder.resolve(name)).build());
    }

    private static void fillHeap() {
        for (int length = 1 << 14; length > 0; ) {
            try {
                Object[] next = new Object[length];
                next[0] = ballast;
                ballast = next;
            } catch (OutOfMemoryError full) {
                length >>= 7;
            }
        }
    }

    /** Waits until each device has observed a new write of the other. */
    private static void awaitProgress(List<Device> devices) {
        for (int i = 0; i < 2; i++) {
            int next = devices.get(i).attempts + 10;
            Device other = devices.get(1 - i);
            Wait.until(() -> other.newestRemote > next);
        }
    }

    private static final class Device {
        final String name;
        final Ditto ditto;
        final Thread writer = new Thread(this::write);
        final BitSet acknowledged = new BitSet(1 << 20);
        final BitSet rejected = new BitSet(1 << 20);
        volatile int attempts;
        volatile int observed;
        volatile int newestRemote;
        volatile boolean isStopped;

        Device(Path folder, String name) {
            this.name = name;
            ditto = open(folder, name);
            writer.setDaemon(true);
            ditto.sync.registerSubscription("SELECT * FROM c");
            ditto.store.registerObserver("SELECT COUNT(*) AS n FROM c", result -> {
                observed = result.getItems().getFirst().getValue().get("n").asInt();
            });
            ditto.store.registerObserver(
                    "SELECT n FROM c WHERE author != '" + name + "' ORDER BY n DESC LIMIT 1",
                    result -> result.getItems()
                            .forEach(item ->
                                    newestRemote = item.getValue().get("n").asInt()));
        }

        private void write() {
            for (int n = 0; !isStopped; attempts = ++n) {
                try {
                    insert(Map.of("d", Map.of("author", name, "n", n)));
                    acknowledged.set(n);
                } catch (RuntimeException | OutOfMemoryError e) {
                    // A bare error may be that of the application's own wait, which says nothing about the write.
                    rejected.set(n, name.equals("blocking") || e.getCause() instanceof DittoException);
                }
                LockSupport.parkNanos(2_000_000);
            }
        }

        private void insert(Map<String, ?> arguments) {
            if (name.equals("blocking")) {
                ditto.store.execute("INSERT INTO c DOCUMENTS (:d)", arguments);
            } else {
                ditto.getStore()
                        .execute("INSERT INTO c DOCUMENTS (:d)", arguments)
                        .toCompletableFuture()
                        .join();
            }
        }

        /** Checks each reported outcome against the database, and returns the number of stored writes. */
        int verify(Ditto database) {
            BitSet stored = new BitSet();
            database.store
                    .execute("SELECT n FROM c WHERE author = '" + name + "'")
                    .getItems()
                    .forEach(item -> stored.set(item.getValue().get("n").asInt()));
            assertThat(acknowledged.stream().filter(n -> !stored.get(n))).isEmpty();
            assertThat(rejected.stream().filter(stored::get)).isEmpty();
            System.out.println(name + ": " + acknowledged.cardinality() + " acknowledged, " + rejected.cardinality()
                    + " rejected");
            return stored.cardinality();
        }
    }
}
