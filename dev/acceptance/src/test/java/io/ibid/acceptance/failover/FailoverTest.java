package io.ibid.acceptance.failover;

import static io.ibid.testbed.LocalCluster.MAIN_DATABASE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.processes.Child;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.folder.FileTree;
import io.ibid.testbed.Broker;
import io.ibid.testbed.ChildProcess;
import io.ibid.testbed.Fields;
import io.ibid.testbed.IbidProcess;
import io.ibid.testbed.LocalCluster;
import io.ibid.testbed.LocalKafka;
import io.ibid.testbed.Reply;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each test runs all {@link Workloads} on a cluster of its own. A failed test leaves the logs of all processes in its
 * folder.
 */
@Tag("slow")
class FailoverTest {
    private static final Duration FAILOVER_MAX = Duration.ofSeconds(10);

    /** Kafka replaces the broker first, which may take an election of its controller. */
    private static final Duration BROKER_OUTAGE_MAX = Duration.ofSeconds(45);

    private static final int CATALOG_DOCUMENTS = 1_000;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private LocalKafka kafka;
    private LocalCluster cluster;
    private IbidProcess device;
    private Workloads workloads;

    @BeforeEach
    void start() throws IOException {
        report("starting in " + folder);
        kafka = LocalKafka.start(folder.resolve("kafka"), 3);
        cluster = new LocalCluster(folder, kafka.bootstrap(), Child.API_KEY, LocalCluster.SMALL_JVM);
        cluster.startServers(3, "--checkpoint-interval=5", Workloads.patientStart(folder));
        IbidProcess leader = cluster.awaitLeader(MAIN_DATABASE);
        IbidProcess follower = cluster.servers().stream()
                .filter(server -> !server.equals(leader))
                .findFirst()
                .orElseThrow();
        device = cluster.startOutsider(
                "device",
                "peer",
                "--connect=" + follower.url(),
                "--subscribe=SELECT * FROM counters",
                "--subscribe=SELECT * FROM catalog");
        workloads = new Workloads(cluster, kafka.bootstrap(), device);
        recover();
        report("under load");
    }

    @AfterEach
    void stop() {
        if (cluster != null) {
            cluster.close();
        }
        if (workloads != null) {
            workloads.close();
        }
        if (kafka != null) {
            kafka.kill();
            kafka.close();
        }
    }

    @Test
    @Tag("long")
    void writes_count_once_through_failures_of_leaders_or_brokers() throws InterruptedException {
        long download = downloadCatalog();
        long before = bytesReceivedByDevice();
        kill(cluster.awaitLeader(MAIN_DATABASE));
        awaitOnDevice("after the failover");
        assertThat(bytesReceivedByDevice() - before).as("bytes for resuming").isLessThan(download / 2);

        pause(cluster.awaitLeader(Register.DATABASE));

        Broker dead = kafka.brokers().getFirst();
        dead.kill();
        timeToWrite("SIGKILL of " + dead);
        List<Broker> others = kafka.brokers().subList(1, 3);
        others.forEach(Broker::pause);
        awaitRefusals();
        others.forEach(Broker::resume);
        dead.start();
        timeToWrite("the return of Kafka");
        recover();
        check();
    }

    /** {@code -Dibid.faults=N} changes the number, and {@code -Dibid.seed=N} repeats a run's choice of faults. */
    @Test
    @Tag("long")
    @Tag("alone")
    void writes_resume_soon_after_each_of_fifty_random_faults() throws InterruptedException {
        long seed = Long.getLong("ibid.seed", System.nanoTime());
        report("seed " + seed);
        SplittableRandom random = new SplittableRandom(seed);
        List<Duration> failovers = new ArrayList<>();
        List<Duration> brokerOutages = new ArrayList<>();
        for (int fault = 0; fault < Integer.getInteger("ibid.faults", 50); fault++) {
            List<? extends ChildProcess> kind = random.nextInt(5) < 3 ? cluster.servers() : kafka.brokers();
            ChildProcess victim = kind.get(random.nextInt(kind.size()));
            Thread.sleep(random.nextInt(1_000));
            int choice = random.nextInt(5);
            if (choice == 0) {
                pauseFor(victim, Duration.ofMillis(random.nextInt(8_000)));
            } else {
                Duration outage = choice <= 2 ? kill(victim) : pause(victim);
                (victim instanceof IbidProcess ? failovers : brokerOutages).add(outage);
            }
        }
        check();
        assertThat(failovers).allSatisfy(outage -> assertThat(outage).isLessThan(FAILOVER_MAX));
        assertThat(brokerOutages).allSatisfy(outage -> assertThat(outage).isLessThan(BROKER_OUTAGE_MAX));
    }

    @Test
    @Tag("long")
    void a_rolling_restart_a_lost_disk_and_the_death_of_everything_lose_nothing() {
        for (IbidProcess server : cluster.servers()) {
            server.stop();
            timeToWrite("SIGTERM of " + server);
            server.start();
            recover();
        }

        IbidProcess leader = cluster.awaitLeader(MAIN_DATABASE);
        leader.kill();
        FileTree.delete(leader.data());
        leader.start();
        recover();

        kafka.kill();
        awaitRefusals();
        kafka.start();
        timeToWrite("the restart of all brokers");
        recover();

        report("SIGKILL of all brokers and servers");
        cluster.servers().forEach(IbidProcess::kill);
        kafka.kill();
        kafka.start();
        cluster.servers().forEach(IbidProcess::launch);
        cluster.servers().forEach(IbidProcess::awaitReady);
        recover();
        check();
    }

    private Duration kill(ChildProcess victim) {
        victim.kill();
        Duration outage = timeToWrite("SIGKILL of " + victim);
        victim.start();
        recover();
        return outage;
    }

    /** The pause lasts until the others have taken over. */
    private Duration pause(ChildProcess victim) throws InterruptedException {
        victim.pause();
        Duration outage = timeToWrite("SIGSTOP of " + victim);
        if (victim instanceof IbidProcess server) {
            workloads.resumeWithStaleRequests(server);
        } else {
            victim.resume();
        }
        recover();
        return outage;
    }

    /** The victim may wake up before, during or after a takeover. */
    private void pauseFor(ChildProcess victim, Duration pause) throws InterruptedException {
        report("SIGSTOP of " + victim + " for " + pause.toMillis() + " ms");
        victim.pause();
        Thread.sleep(pause);
        victim.resume();
        recover();
    }

    /** Without Kafka no server acknowledges a write, and the device keeps its own. */
    private void awaitRefusals() {
        report("Kafka is down");
        for (IbidProcess server : cluster.servers()) {
            String write = "INSERT INTO probes DOCUMENTS ({'kafka': 'down'})";
            cluster.await("a 503 from " + server, () -> server.execute(write), reply -> {
                assertThat(reply.outcome()).as("%s", reply).isIn(Reply.Outcome.REFUSED, Reply.Outcome.UNKNOWN);
                return reply.status() == 503;
            });
        }
        workloads.awaitIncrementsOnDevice(5);
    }

    /** Returns the time until all databases accept writes. */
    private Duration timeToWrite(String cause) {
        List<CompletableFuture<Duration>> probes = Workloads.DATABASES.stream()
                .map(database -> CompletableFuture.supplyAsync(
                        () -> cluster.timeToWrite(database), Thread.ofPlatform().daemon()::start))
                .toList();
        Duration longest = probes.stream()
                .map(CompletableFuture::join)
                .max(Comparator.naturalOrder())
                .orElseThrow();
        report("writes resumed " + longest.toMillis() + " ms after " + cause);
        return longest;
    }

    /** Waits until the cluster can tolerate the next fault. */
    private void recover() {
        assertThat(cluster.servers()).allMatch(IbidProcess::isAlive);
        assertThat(kafka.brokers()).allMatch(Broker::isAlive);
        cluster.await("in-sync replicas", kafka::underReplicatedPartitions, List::isEmpty);
        cluster.awaitHealthy();
        workloads.awaitIncrements(20);
    }

    private void check() {
        workloads.check();
        report(workloads.toString());
    }

    /**
     * Returns the bytes that the device has received for the catalog. They are random, so compression cannot hide a
     * second download.
     */
    private long downloadCatalog() {
        SplittableRandom random = new SplittableRandom(1);
        List<Value> documents = IntStream.range(0, CATALOG_DOCUMENTS)
                .<Value>mapToObj(id -> {
                    byte[] noise = new byte[2_000];
                    random.nextBytes(noise);
                    return Value.Struct.builder()
                            .put("_id", Value.of(id))
                            .put("noise", Value.of(Base64.getEncoder().encodeToString(noise)))
                            .build();
                })
                .toList();
        cluster.retry(server -> server.execute(
                MAIN_DATABASE,
                "INSERT INTO catalog DOCUMENTS (:all) ON ID CONFLICT DO NOTHING",
                Value.Struct.builder().put("all", new Value.Array(documents)).build()));
        awaitOnDevice("before the failover");
        return cluster.await("the download", this::bytesReceivedByDevice, bytes -> bytes > CATALOG_DOCUMENTS * 2_000L);
    }

    private void awaitOnDevice(String id) {
        cluster.retry(server ->
                server.execute("INSERT INTO catalog DOCUMENTS ({'_id': '" + id + "'}) ON ID CONFLICT DO NOTHING"));
        cluster.await(
                "the document '" + id + "' on the device",
                () -> device.execute("SELECT _id FROM catalog WHERE _id = '" + id + "'")
                        .items(),
                rows -> !rows.isEmpty());
    }

    /** To the device, all servers are one remote peer. */
    private long bytesReceivedByDevice() {
        List<Value.Struct> peers = device.execute("SELECT received FROM system:sync_peers WHERE role IS NOT NULL")
                .items();
        assertThat(peers).hasSize(1);
        return Fields.number(peers.getFirst(), "received");
    }

    private static void report(String event) {
        System.out.println(Instant.now() + " " + event);
    }
}
