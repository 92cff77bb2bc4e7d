package io.ibid.testbed;

import io.ibid.core.value.Value;
import io.ibid.peer.disk.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Servers of one cluster as processes on loopback, with a key and an object store in one folder. The brokers are the
 * caller's.
 */
public final class LocalCluster implements AutoCloseable {
    public static final String MAIN_DATABASE = "demo";

    /**
     * Options for JVMs that share a few processors and live for a minute, in which C2 would cost more than it saves.
     */
    public static final List<String> SMALL_JVM = List.of("-Xmx384m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

    /** Only a hung process takes this long, even on a busy machine. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final long POLL_MS = 100;

    private final Path folder;
    private final String apiKey;
    private final List<String> javaOptions;
    private final List<String> clusterOptions;
    private final List<IbidProcess> servers = new CopyOnWriteArrayList<>();
    private final List<IbidProcess> outsiders = new CopyOnWriteArrayList<>();

    /** Creates the folder and a new cluster key. No server runs yet. */
    public LocalCluster(Path folder, String brokers, String apiKey, List<String> javaOptions) {
        this.folder = folder;
        this.apiKey = apiKey;
        this.javaOptions = javaOptions;
        Path keyFile = folder.resolve("cluster.key");
        byte[] key = new byte[32];
        new SecureRandom().nextBytes(key);
        try {
            Files.createDirectories(folder.resolve("objects"));
            DurableFile.createSecret(keyFile, key);
        } catch (IOException e) {
            throw new ClusterFailure("cannot create the cluster key " + keyFile, e);
        }
        clusterOptions = List.of(
                "--kafka=" + brokers, "--cluster-key=" + keyFile, "--object-store=" + folder.resolve("objects"));
    }

    /** Starts {@code count} more servers at the same moment, and waits until they serve. */
    public List<IbidProcess> startServers(int count, String... options) {
        List<IbidProcess> added =
                Stream.generate(() -> addServer(options)).limit(count).toList();
        added.forEach(IbidProcess::launch);
        ChildProcess.awaitReady(added);
        return added;
    }

    /** Adds a server without starting it. */
    public IbidProcess addServer(String... options) {
        List<String> arguments = new ArrayList<>(List.of("serve", "--peer", Ports.HOST + ":0"));
        arguments.addAll(clusterOptions);
        arguments.addAll(List.of(options));
        IbidProcess server = new IbidProcess("server-" + (servers.size() + 1), folder, apiKey, javaOptions, arguments);
        servers.add(server);
        return server;
    }

    /** Starts a device, or a server that is not in the cluster. It ends with the cluster. */
    public IbidProcess startOutsider(String name, String... arguments) {
        IbidProcess outsider = addOutsider(name, arguments);
        outsider.start();
        return outsider;
    }

    /** Works like {@link #startOutsider}, but leaves the start to the caller. */
    public IbidProcess addOutsider(String name, String... arguments) {
        IbidProcess outsider = new IbidProcess(name, folder, apiKey, javaOptions, List.of(arguments));
        outsiders.add(outsider);
        return outsider;
    }

    /** Returns all servers, including those that are dead or paused. */
    public List<IbidProcess> servers() {
        return List.copyOf(servers);
    }

    /** Returns the servers that are neither dead nor paused. */
    public List<IbidProcess> running() {
        return servers.stream()
                .filter(server -> server.isAlive() && !server.isPaused())
                .toList();
    }

    /** Repeats a request, at one server after the other, until it succeeds. It must be safe to repeat. */
    public Reply retry(Function<IbidProcess, Reply> request) {
        int[] turn = {0};
        return await(
                "a successful request",
                () -> {
                    List<IbidProcess> running = requireRunning();
                    return request.apply(running.get(turn[0]++ % running.size()));
                },
                LocalCluster::isAcknowledged);
    }

    /** Creates a resource, such as a database or a feed, by a POST that responds with 409 if it already exists. */
    public void create(String path, String json) {
        retry(server -> {
            Reply reply = server.post(path, json);
            return reply.status() == 409 ? new Reply(Reply.Outcome.ACKNOWLEDGED, 409, reply.body()) : reply;
        });
    }

    /** Waits until a running server leads the database. */
    public IbidProcess awaitLeader(String database) {
        return leaderIn(
                        awaitView(
                                "a leader of " + database,
                                view -> leaderIn(view, database).isPresent()),
                        database)
                .orElseThrow();
    }

    /** Waits until each database has a leader, and each running server follows it. */
    public ClusterView awaitHealthy() {
        return awaitView("healthy replicas", view -> view.isHealthy(running().size()));
    }

    /** Waits until the replicas of each database on all running servers have the same hash. */
    public ClusterView awaitEqualHashes() {
        return await(
                "equal hashes",
                () -> new ClusterView(retry(server -> server.get(ClusterView.PATH + "?hashes=true"))
                        .json()),
                view -> view.isHealthy(running().size()) && view.hasEqualHashes());
    }

    /**
     * Sends writes to one running server after another, without waiting for earlier writes, until one is acknowledged.
     *
     * @return the time from this call to that acknowledgement
     */
    public Duration timeToWrite(String database) {
        long startNs = System.nanoTime();
        CompletableFuture<Long> acknowledgedNs = new CompletableFuture<>();
        for (int turn = 0; !acknowledgedNs.isDone(); turn++) {
            long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
            if (elapsedMs > TIMEOUT.toMillis()) {
                throw timeout(
                        "a write to " + database, requireRunning().getFirst().get(ClusterView.PATH));
            }
            List<IbidProcess> running = requireRunning();
            CompletableFuture<?> unused = running.get(turn % running.size())
                    .executeAsync(database, "INSERT INTO probes DOCUMENTS ({'probe': true})", Value.Struct.EMPTY)
                    .thenApply(reply -> reply.isAcknowledged() && acknowledgedNs.complete(System.nanoTime()));
            // The pauses grow, which bounds the requests in flight.
            ChildProcess.sleep(Math.max(POLL_MS, elapsedMs / 50), "a write");
        }
        return Duration.ofNanos(acknowledgedNs.join() - startNs);
    }

    /** Polls until the condition holds, and returns the value for which it did. */
    public <T> T await(String what, Supplier<T> poll, Predicate<T> condition) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            T value = poll.get();
            if (condition.test(value)) {
                return value;
            }
            if (System.nanoTime() - deadline > 0) {
                throw timeout(what, value);
            }
            ChildProcess.sleep(POLL_MS, what);
        }
    }

    private ClusterView awaitView(String what, Predicate<ClusterView> condition) {
        return await(
                what,
                () -> new ClusterView(
                        retry(server -> server.get(ClusterView.PATH)).json()),
                condition);
    }

    private Optional<IbidProcess> leaderIn(ClusterView view, String database) {
        return view.replicas().stream()
                .filter(replica -> replica.database().equals(database) && replica.isLeader())
                .flatMap(leader ->
                        running().stream().filter(server -> server.toString().equals(leader.server())))
                .findFirst();
    }

    private List<IbidProcess> requireRunning() {
        List<IbidProcess> running = running();
        if (running.isEmpty()) {
            throw new ClusterFailure("no server runs; their logs are in " + folder);
        }
        return running;
    }

    private static boolean isAcknowledged(Reply reply) {
        if (reply.outcome() == Reply.Outcome.REJECTED) {
            throw new ClusterFailure("a request failed with " + reply);
        }
        return reply.isAcknowledged();
    }

    private static ClusterFailure timeout(String what, Object last) {
        return new ClusterFailure("waited " + TIMEOUT.toSeconds() + " s in vain for " + what + "; last seen: " + last);
    }

    /** Kills all processes. */
    @Override
    public void close() {
        outsiders.forEach(IbidProcess::kill);
        servers.forEach(IbidProcess::kill);
    }
}
