package io.ibid.cli.demo;

import static io.ibid.testbed.LocalCluster.MAIN_DATABASE;

import io.ibid.cli.results.Table;
import io.ibid.cli.terminal.Console;
import io.ibid.cli.terminal.Installation;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.folder.FileTree;
import io.ibid.testbed.Clients;
import io.ibid.testbed.ClusterFailure;
import io.ibid.testbed.ClusterView;
import io.ibid.testbed.IbidProcess;
import io.ibid.testbed.Increments;
import io.ibid.testbed.KafkaJars;
import io.ibid.testbed.LocalCluster;
import io.ibid.testbed.LocalKafka;
import io.ibid.testbed.Reply.Outcome;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.Count;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Kills the leader of a cluster under load, and checks that every acknowledged write was applied exactly once. */
public final class ClusterDemo {
    private static final int BROKERS = 3;
    private static final int SERVERS = 3;
    private static final int CLIENTS_PER_SERVER = 2;
    private static final Duration PAUSE = Duration.ofMillis(10);
    private static final int STEADY_SECONDS = 3;
    private static final int WARM_UP_WRITES = 50;
    private static final int BAR_CELLS = 30;
    private static final int HASH_DIGITS = 16;
    private static final double WRITES_PER_SECOND_MAX = SERVERS * CLIENTS_PER_SERVER * 1000.0 / PAUSE.toMillis();

    private final String apiKey = UUID.randomUUID().toString();
    private final Increments increments = new Increments("counters");
    private final AtomicBoolean closed = new AtomicBoolean();
    private final Path directory;
    private final PrintWriter out;
    private final LocalKafka kafka;
    private final LocalCluster cluster;
    private int second;
    private long acknowledged;

    private ClusterDemo(Path directory, KafkaJars jars, PrintWriter out) {
        this.directory = directory;
        this.out = out;
        kafka = LocalKafka.open(directory.resolve("kafka"), BROKERS, null, jars);
        cluster = new LocalCluster(directory, kafka.bootstrap(), apiKey, LocalCluster.SMALL_JVM);
    }

    /**
     * Runs the demo in a directory, which is deleted afterwards. After a failure the directory stays, with the logs.
     *
     * @param stay called at the end while all processes still run; null to end them immediately
     */
    public static void run(Path directory, PrintWriter out, @Nullable Runnable stay) throws InterruptedException {
        try {
            KafkaJars jars = KafkaJars.find(
                    notice -> Console.stderr().append(notice).append('\n').flush());
            new ClusterDemo(directory, jars, out).run(stay);
        } catch (ClusterFailure e) {
            throw CommandFailure.failure(String.valueOf(e.getMessage()));
        }
    }

    private void run(@Nullable Runnable stay) throws InterruptedException {
        Thread cleanup = new Thread(this::close);
        Runtime.getRuntime().addShutdownHook(cleanup);
        try {
            start();
            IbidProcess killed = killLeaderUnderLoad();
            checkWrites();
            rejoin(killed);
            if (stay != null) {
                invite();
                stay.run();
            }
        } catch (RuntimeException e) {
            Thread.sleep(200); // Ctrl-C reaches the child processes first, and their exit is then no failure
            if (closed.compareAndSet(false, true)) {
                killAll();
                throw e;
            }
        }
    }

    private void start() {
        print("Starting " + BROKERS + " Kafka brokers and " + SERVERS + " servers, each a process of its own …");
        kafka.start();
        print("  brokers   " + kafka.bootstrap());
        for (IbidProcess server : cluster.startServers(SERVERS)) {
            print("  " + server + "  " + server.url());
        }
        cluster.awaitHealthy();
    }

    private IbidProcess killLeaderUnderLoad() throws InterruptedException {
        IbidProcess leader = cluster.awaitLeader(MAIN_DATABASE);
        print("");
        print(leader + " leads the database, and the others forward to it. " + SERVERS * CLIENTS_PER_SERVER
                + " clients increment counters through all servers:");
        Clients clients = new Clients();
        try (clients) {
            for (int i = 0; i < CLIENTS_PER_SERVER; i++) {
                clients.start(cluster.servers(), PAUSE, increments::write);
            }
            // The first requests load classes and open connections, which takes seconds on a small machine.
            acknowledged = cluster.await(
                    "the first writes", () -> increments.count(Outcome.ACKNOWLEDGED), count -> count >= WARM_UP_WRITES);
            watch(STEADY_SECONDS);
            print("  kill -9 " + leader.pid() + " (" + leader + ")");
            leader.kill();
            CompletableFuture<Duration> outage =
                    CompletableFuture.supplyAsync(() -> cluster.timeToWrite(MAIN_DATABASE), Thread.ofVirtual()::start);
            while (!outage.isDone()) {
                watch(1);
            }
            print("  " + cluster.awaitLeader(MAIN_DATABASE) + " leads; writes resumed "
                    + Count.duration(outage.join().toMillis()) + " after the kill");
            watch(STEADY_SECONDS);
        }
        requireNone(clients.failures());
        return leader;
    }

    /** Prints a line for each second. */
    private void watch(int seconds) throws InterruptedException {
        for (int i = 0; i < seconds; i++) {
            Thread.sleep(1000);
            long writes = increments.count(Outcome.ACKNOWLEDGED) - acknowledged;
            acknowledged += writes;
            int cells = (int) Math.min(BAR_CELLS, Math.ceil(BAR_CELLS * (writes / WRITES_PER_SECOND_MAX)));
            print("  %3d s %5d writes  %s"
                    .formatted(++second, writes, "█".repeat(cells))
                    .stripTrailing());
        }
    }

    private void checkWrites() {
        requireNone(increments.violations(cluster.retry(increments::read).items()));
        print("");
        print("Each write had a counter of its own. The counters show:");
        new Table(List.of("the client was told", "writes", "found"))
                .add(row("acknowledged", Outcome.ACKNOWLEDGED, "each exactly once"))
                .add(row("refused, safe to repeat", Outcome.REFUSED, "none"))
                .add(row("outcome unknown", Outcome.UNKNOWN, "each at most once"))
                .print(out, Console.columns());
    }

    private List<Value> row(String response, Outcome outcome, String found) {
        return List.of(Value.of(response), Value.of(increments.count(outcome)), Value.of(found));
    }

    private void rejoin(IbidProcess killed) {
        print("");
        print("Starting " + killed + " again. It catches up from the log …");
        killed.start();
        Table replicas = new Table(List.of("server", "role", "lag", "hash"));
        for (ClusterView.Row replica : cluster.awaitEqualHashes().replicas()) {
            replicas.add(List.of(
                    Value.of(replica.server()),
                    Value.of(replica.role()),
                    Value.of(replica.lag()),
                    Value.of(replica.hash().substring(0, HASH_DIGITS))));
        }
        replicas.print(out, Console.columns());
        print("No acknowledged write was lost, none counted twice, and all replicas agree.");
    }

    private void invite() {
        IbidProcess leader = cluster.awaitLeader(MAIN_DATABASE);
        IbidProcess follower = cluster.servers().stream()
                .filter(server -> !server.equals(leader))
                .findFirst()
                .orElseThrow();
        String access = " --url " + follower.url() + " --api-key " + apiKey;
        String program = "  " + Installation.CURRENT.program();
        print("");
        print("ready http=" + follower.url() + " kafka=" + kafka.bootstrap() + " database=" + MAIN_DATABASE);
        cluster.servers().forEach(server -> print("  " + server + "  pid " + server.pid() + "  " + server.url()));
        kafka.brokers().forEach(broker -> print("  " + broker + "  pid " + broker.pid() + "  " + broker.address()));
        print("  API key   " + apiKey);
        print("Try (Ctrl-C ends the demo):");
        print("  kill -STOP " + leader.pid() + "; sleep 15; kill -CONT " + leader.pid());
        print(program + " status" + access);
        print(program + " dql" + access + " \"SELECT SUM(total) AS writes FROM counters\"");
        print("");
        print("Open the console, and watch the leader change:");
        print("  " + follower.url() + "/#key=" + apiKey);
    }

    private void requireNone(List<String> problems) {
        if (!problems.isEmpty()) {
            throw CommandFailure.failure(Count.of(problems.size(), "check") + " failed, first: " + problems.getFirst()
                    + "; the logs are in " + directory);
        }
    }

    private void print(String line) {
        out.println(line);
        out.flush();
    }

    private void close() {
        if (closed.compareAndSet(false, true)) {
            killAll();
            FileTree.discard(directory);
        }
    }

    private void killAll() {
        cluster.close();
        kafka.kill();
        kafka.close();
    }
}
