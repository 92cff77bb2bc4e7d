package io.ibid.acceptance.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.cli.Main;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.FileTree;
import io.ibid.peer.transport.login.DevelopmentTokenFile;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.testkit.Wait;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A server under load from evicting tills and a backend is killed, its data folder is deleted, and it is restored from
 * its archive. The next round runs on the restored folder. The tills of a round never meet the restored server, so that
 * they cannot make up for a loss.
 */
@Tag("slow")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class LostDiskTest {
    private static final int ROUNDS = Boolean.getBoolean("ibid.long") ? 20 : 2;
    private static final int TILLS = 2;
    private static final int PAUSE_MS = 10;

    /** The lengths of the photos of a till's orders, in turn: none, one in the store, and one in a file. */
    private static final List<Integer> PHOTO_BYTES = List.of(0, 0, 0, 20_000, 0, 0, 0, 300_000);

    private final Queue<Order> acknowledged = new ConcurrentLinkedQueue<>();
    private volatile boolean isServerUp;

    @TempDir
    private Path folder;

    private record Order(String id, @Nullable AttachmentId photo, long acknowledgedNs) {}

    @Test
    void with_archive_sync_a_lost_disk_loses_nothing_that_was_acknowledged(TestReporter reporter) throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            killUnderLoad(round, Duration.ZERO, "--archive-sync");
            replaceDisk();
            assertThat(lostOrders()).as("lost in round " + round).isEmpty();
        }
        reporter.publishEntry("lost disks", ROUNDS + " rounds, " + acknowledged.size() + " orders, none lost");
    }

    @Test
    @Tag("long")
    @Tag("alone")
    void without_it_a_lost_disk_loses_at_most_the_last_two_seconds(TestReporter reporter) throws Exception {
        long worstMs = 0;
        for (int round = 0; round < ROUNDS; round++) {
            long killedNs = killUnderLoad(round, Duration.ofMillis(2_500));
            replaceDisk();
            for (Order lost : lostOrders()) {
                long ageMs = TimeUnit.NANOSECONDS.toMillis(killedNs - lost.acknowledgedNs());
                assertThat(ageMs).as("the age of the lost " + lost).isLessThanOrEqualTo(2_000);
                worstMs = Math.max(worstMs, ageMs);
                acknowledged.remove(lost);
            }
        }
        reporter.publishEntry(
                "lost disks",
                ROUNDS + " rounds, " + acknowledged.size() + " orders kept, at most " + worstMs + " ms lost");
    }

    /** Returns the time of the kill, which follows after each writer has had all its kinds of order acknowledged. */
    private long killUnderLoad(int round, Duration atLeast, String... options) throws Exception {
        List<String> command = new ArrayList<>(List.of("serve", "--data", data().toString(), "--archive", archive()));
        command.addAll(List.of("--http", "127.0.0.1:0", "--peer", "127.0.0.1:0", "--api-key", Child.API_KEY));
        command.addAll(List.of(options));
        try (Child server = Child.start("server", folder, command.toArray(String[]::new));
                ExecutorService threads = Executors.newCachedThreadPool()) {
            isServerUp = true;
            List<String> names = new ArrayList<>(List.of("round" + round + "-backend-"));
            String backend = names.getFirst();
            List<Future<?>> writers = new ArrayList<>(List.of(threads.submit(() -> runBackend(server, backend))));
            for (int till = 0; till < TILLS; till++) {
                String name = "round" + round + "-till" + till + "-";
                names.add(name);
                writers.add(threads.submit(() -> runTill(server, name)));
            }
            long killedNs;
            try {
                Wait.explained(server::log)
                        .untilTrue(() -> writers.stream().anyMatch(Future::isDone)
                                || names.stream().allMatch(name -> isAcknowledged(name + PHOTO_BYTES.size())));
                Thread.sleep(atLeast.plusMillis(new SplittableRandom(round).nextInt(1_000)));
            } finally {
                killedNs = System.nanoTime();
                isServerUp = false;
                server.kill();
            }
            for (Future<?> writer : writers) {
                writer.get();
            }
            return killedNs;
        }
    }

    private boolean isAcknowledged(String id) {
        return acknowledged.stream().anyMatch(order -> order.id().equals(id));
    }

    private int runBackend(Child server, String name) throws IOException, InterruptedException {
        for (int number = 0; ; number++) {
            try {
                server.http().require("INSERT INTO orders DOCUMENTS ({'_id': '" + name + number + "'})");
            } catch (IOException broken) {
                if (isServerUp) {
                    throw broken;
                }
                return number;
            }
            acknowledged.add(new Order(name + number, null, System.nanoTime()));
            Thread.sleep(PAUSE_MS);
        }
    }

    private int runTill(Child server, String name) throws InterruptedException {
        try (OpenDatabase till = OpenDatabase.open(DatabaseOptions.peer(folder.resolve(name), "demo"))) {
            till.sync().expectRemotePeer(true);
            till.sync().presentToken(DevelopmentTokenFile.ofThisProcess()::find);
            till.sync().start(List.of(), List.of(server.peerAddress()));
            for (int number = 0; ; number++) {
                if (!sell(till, name + number, PHOTO_BYTES.get(number % PHOTO_BYTES.size()))) {
                    return number;
                }
            }
        }
    }

    /** Writes an order, and evicts it once it is delivered. Returns false if the server is killed first. */
    private boolean sell(OpenDatabase till, String id, int photoBytes) throws InterruptedException {
        Value.Struct.Builder order = Value.Struct.builder().put("_id", Value.of(id));
        byte[] pixels = new byte[photoBytes];
        new SplittableRandom(id.hashCode()).nextBytes(pixels);
        try (HeldBlob photo = photoBytes == 0 ? null : till.attachments().add(new ByteArrayInputStream(pixels))) {
            if (photo != null) {
                order.put("photo", AttachmentToken.of(photo.id(), photoBytes, Value.Struct.EMPTY));
            }
            long commit =
                    write(till, "INSERT INTO COLLECTION orders (photo ATTACHMENT) DOCUMENTS (:it)", order.build());
            while (!till.sync().hasArrived(commit, null)) {
                if (!isServerUp) {
                    return false;
                }
                Thread.sleep(PAUSE_MS);
            }
            acknowledged.add(new Order(id, photo == null ? null : photo.id(), System.nanoTime()));
        }
        write(till, "EVICT FROM orders WHERE _id = :it", Value.of(id));
        return true;
    }

    private static long write(OpenDatabase till, String statement, Value argument) {
        Value.Struct arguments = Value.Struct.builder().put("it", argument).build();
        try (Execution execution = till.execute(statement, arguments, ExecuteOptions.STANDARD)) {
            return execution.commitId();
        }
    }

    private void replaceDisk() throws IOException {
        FileTree.delete(data());
        StringWriter output = new StringWriter();
        PrintWriter out = new PrintWriter(output, true);
        int code = Main.run(out, out, "restore", "--archive", archive(), "--data", data().toString());
        assertThat(code).as(output.toString()).isZero();
    }

    /** Returns the acknowledged orders of all rounds that the restored folder lacks, or whose photo it lacks. */
    private List<Order> lostOrders() throws IOException {
        try (OpenDatabase restored =
                        OpenDatabase.open(DatabaseOptions.server(copyOfData().resolve("demo"), "demo"));
                Execution all =
                        restored.execute("SELECT _id FROM orders", Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
            Set<Value> ids =
                    all.rest().stream().map(row -> row.value().get("_id")).collect(Collectors.toSet());
            List<Order> lost = new ArrayList<>();
            for (Order order : acknowledged) {
                if (!ids.contains(Value.of(order.id())) || (order.photo() != null && !has(restored, order.photo()))) {
                    lost.add(order);
                }
            }
            return lost;
        }
    }

    /** Returns a copy to inspect, because an opening without the archive would leave a gap in it. */
    private Path copyOfData() throws IOException {
        Path copy = folder.resolve("copy");
        FileTree.delete(copy);
        try (Stream<Path> files = Files.walk(data())) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(data().relativize(file)));
            }
        }
        return copy;
    }

    private static boolean has(OpenDatabase database, AttachmentId photo) throws IOException {
        Optional<HeldBlob> found = database.attachments().find(photo);
        if (found.isEmpty()) {
            return false;
        }
        try (HeldBlob blob = found.get()) {
            return blob.open().transferTo(OutputStream.nullOutputStream()) == blob.length();
        }
    }

    private Path data() {
        return folder.resolve("data");
    }

    private String archive() {
        return folder.resolve("archive").toString();
    }
}
