package io.ibid.acceptance.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import io.ibid.testbed.Clients;
import io.ibid.testbed.IbidProcess;
import io.ibid.testbed.Increments;
import io.ibid.testbed.LocalCluster;
import io.ibid.testbed.Reply;
import io.ibid.testbed.Reply.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Counters with two feeds, a bank and a register, each with a client at every server, and a device that counts too. */
final class Workloads implements AutoCloseable {
    static final List<String> DATABASES = List.of(LocalCluster.MAIN_DATABASE, Bank.DATABASE, Register.DATABASE);

    private static final Duration PAUSE = Duration.ofMillis(Boolean.getBoolean("ibid.long") ? 20 : 80);

    private final LocalCluster cluster;
    private final IbidProcess device;
    private final Increments overHttp = new Increments("counters");
    private final Increments onDevice = new Increments("tallies");
    private final Clients clients = new Clients();
    private final Register register;
    private final Bank bank;
    private final Feeds feeds;

    Workloads(LocalCluster cluster, String brokers, IbidProcess device) throws IOException {
        this.cluster = cluster;
        this.device = device;
        register = new Register(cluster);
        bank = new Bank(cluster);
        feeds = new Feeds(cluster, brokers, "counters");
        clients.start(cluster.servers(), PAUSE, overHttp::write);
        clients.start(cluster.servers(), PAUSE, register::readOrWrite);
        clients.start(cluster.servers(), PAUSE.multipliedBy(2), bank::transferOrAudit);
        clients.start(List.of(device), PAUSE.multipliedBy(2), onDevice::write);
    }

    /**
     * The option for servers that start at the same moment, which on a busy machine take longer to reach Kafka than a
     * new server waits.
     */
    static String patientStart(Path folder) throws IOException {
        return "--kafka-config="
                + Files.writeString(folder.resolve("kafka.properties"), "default.api.timeout.ms=120000\n");
    }

    /** Waits until the clients have made the given number of further acknowledged increments. */
    void awaitIncrements(int more) {
        awaitMore(overHttp, more);
    }

    void awaitIncrementsOnDevice(int more) {
        awaitMore(onDevice, more);
    }

    private void awaitMore(Increments increments, int more) {
        long goal = increments.count(Outcome.ACKNOWLEDGED) + more;
        cluster.await(
                goal + " increments",
                () -> {
                    assertThat(clients.failures()).isEmpty();
                    return increments.count(Outcome.ACKNOWLEDGED);
                },
                count -> count >= goal);
    }

    /**
     * Resumes a paused server after the others have taken over. Requests wait in its socket for which its own state is
     * out of date: reads of the register, and an update that matches nothing there but must match a document that it
     * has never seen.
     */
    void resumeWithStaleRequests(IbidProcess paused) throws InterruptedException {
        Value.Struct marker =
                Value.Struct.builder().put("id", Value.of(System.nanoTime())).build();
        String insert = "INSERT INTO markers DOCUMENTS ({'_id': :id}) ON ID CONFLICT DO NOTHING";
        cluster.retry(server -> server.execute(Register.DATABASE, insert, marker));
        cluster.retry(register::write);
        List<CompletableFuture<Reply>> reads =
                Stream.generate(() -> register.read(paused)).limit(3).toList();
        CompletableFuture<Reply> update =
                paused.executeAsync(Register.DATABASE, "UPDATE markers SET seen = true WHERE _id = :id", marker);
        Thread.sleep(200); // for the requests to arrive; if they are late, they are ordinary ones
        paused.resume();
        assertThat(reads)
                .allSatisfy(read ->
                        assertThat(read.join().outcome()).as("%s", read.join()).isNotEqualTo(Outcome.REJECTED));
        assertThat(update.join().outcome()).as("%s", update.join()).isNotEqualTo(Outcome.REJECTED);
        if (update.join().isAcknowledged()) {
            assertThat(update.join().json().get("mutatedDocumentIds"))
                    .isEqualTo(new Value.Array(List.of(marker.get("id"))));
        }
    }

    /** Ends the load, and checks every invariant. */
    void check() {
        clients.close();
        assertThat(clients.failures()).isEmpty();
        cluster.await(
                "the device's writes",
                () -> onDevice.violations(cluster.retry(onDevice::read).items()),
                List::isEmpty);
        List<Value.Struct> counters = cluster.retry(overHttp::read).items();
        assertThat(overHttp.violations(counters)).isEmpty();
        cluster.await("the counters on the device", () -> overHttp.read(device).items(), counters::equals);
        register.check(cluster);
        bank.check(cluster);
        feeds.check(counters);
        cluster.awaitEqualHashes();
    }

    @Override
    public void close() {
        clients.close();
        feeds.close();
    }

    @Override
    public String toString() {
        return "increments: %d acknowledged, %d refused, %d unknown, %d on the device; %s; %s; %s"
                .formatted(
                        overHttp.count(Outcome.ACKNOWLEDGED),
                        overHttp.count(Outcome.REFUSED),
                        overHttp.count(Outcome.UNKNOWN),
                        onDevice.count(Outcome.ACKNOWLEDGED),
                        register,
                        bank,
                        feeds);
    }
}
