package io.ibid.testbed;

import io.ibid.peer.runtime.folder.FileTree;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.jspecify.annotations.Nullable;

/**
 * Kafka brokers on loopback, each in a JVM of its own. Started again on the same folder, they have the same ports and
 * data.
 */
public final class LocalKafka implements AutoCloseable {
    public static final int BROKERS_MAX = 9;

    private static final String LOCK = "brokers.lock";

    private final FileChannel lock;
    private final List<Broker> brokers;

    private LocalKafka(FileChannel lock, List<Broker> brokers) {
        this.lock = lock;
        this.brokers = brokers;
    }

    /** Starts the brokers on free ports, and waits until all serve. */
    public static LocalKafka start(Path folder, int brokers) {
        return open(folder, brokers, null, KafkaJars.find()).start();
    }

    /**
     * Like {@link #start(Path, int)}, on another address of this network namespace. The brokers have no authentication.
     */
    public static LocalKafka startOn(String host, Path folder, int brokers) {
        return open(host, folder, brokers, null, KafkaJars.find()).start();
    }

    /** Starts one broker in a temporary folder. The broker and the folder last as long as this JVM. */
    public static LocalKafka startTemporary() {
        try {
            Path folder = Files.createTempDirectory("ibid-kafka-");
            LocalKafka kafka = open(folder, 1, null, KafkaJars.find());
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                kafka.kill();
                FileTree.delete(folder);
            }));
            return kafka.start();
        } catch (IOException e) {
            throw new ClusterFailure("cannot create a temporary folder", e);
        }
    }

    /**
     * Locks the folder, and creates it if necessary. No broker runs yet.
     *
     * @param brokers their number, or null for that of the folder; a new folder then gets one
     * @param firstPort the port of the first broker, or null for the folder's ports; a new folder then gets free ones
     */
    public static LocalKafka open(Path folder, @Nullable Integer brokers, @Nullable Integer firstPort, KafkaJars jars) {
        return open(Ports.HOST, folder, brokers, firstPort, jars);
    }

    private static LocalKafka open(
            String host, Path folder, @Nullable Integer brokers, @Nullable Integer firstPort, KafkaJars jars) {
        Path root = folder.toAbsolutePath().normalize();
        try {
            requireUsable(root);
            FileChannel lock = FileChannel.open(
                    Files.createDirectories(root).resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            try {
                acquire(lock, root);
                KafkaLayout layout = layout(root, brokers, firstPort);
                return new LocalKafka(
                        lock,
                        IntStream.rangeClosed(1, layout.brokers())
                                .mapToObj(id -> new Broker(id, host, root.resolve("broker-" + id), layout, jars))
                                .toList());
            } catch (IOException | RuntimeException e) {
                lock.close();
                throw e;
            }
        } catch (IOException e) {
            throw new ClusterFailure("cannot use " + root + " for Kafka", e);
        }
    }

    /** Starts the brokers that do not run, and waits until all serve. If one fails, all are killed. */
    public LocalKafka start() {
        try {
            brokers.forEach(Broker::launch);
            ChildProcess.awaitReady(brokers);
            return this;
        } catch (RuntimeException e) {
            kill();
            close();
            throw e;
        }
    }

    /** Returns {@code HOST:PORT[,…]}, for {@code --kafka} and {@code bootstrap.servers}. */
    public String bootstrap() {
        return brokers.stream().map(Broker::address).collect(Collectors.joining(","));
    }

    public List<Broker> brokers() {
        return brokers;
    }

    /**
     * Returns the reasons why the brokers would not survive the loss of one: partitions with a replica that is not in
     * sync, or an error.
     */
    public List<String> underReplicatedPartitions() {
        // Kafka's own timeouts would wait for a paused broker for half a minute.
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                bootstrap(),
                "request.timeout.ms",
                "5000",
                "socket.connection.setup.timeout.ms",
                "3000");
        try (Admin admin = Admin.create(settings)) {
            Set<String> topics = admin.listTopics(new ListTopicsOptions().listInternal(true))
                    .names()
                    .get();
            return admin.describeTopics(topics).allTopicNames().get().values().stream()
                    .flatMap(topic -> topic.partitions().stream()
                            .filter(partition -> partition.isr().size()
                                    < partition.replicas().size())
                            .map(partition -> topic.name() + "-" + partition.partition()))
                    .toList();
        } catch (ExecutionException e) {
            return List.of(String.valueOf(e.getCause()));
        } catch (InterruptedException e) {
            throw ClusterFailure.interrupted("the brokers");
        }
    }

    /** Sends SIGKILL to all brokers. {@link #start()} brings them back. */
    public void kill() {
        brokers.forEach(Broker::kill);
    }

    /** Stops the brokers cleanly and unlocks the folder. */
    @Override
    public void close() {
        ChildProcess.stop(brokers);
        try (lock) {
            for (Broker broker : brokers) {
                Files.deleteIfExists(broker.folder().resolve("pid"));
            }
        } catch (IOException e) {
            throw new ClusterFailure("cannot release the folder of the brokers", e);
        }
    }

    private static void requireUsable(Path root) throws IOException {
        if (root.toString().contains(",") || root.toString().contains(File.pathSeparator)) {
            throw new ClusterFailure("Kafka cannot use " + root + ", because the path contains ',' or '"
                    + File.pathSeparator + "'; choose another folder");
        }
        if (!Files.exists(root) || Files.exists(root.resolve(LOCK)) || Files.exists(root.resolve(KafkaLayout.FILE))) {
            return;
        }
        if (!Files.isDirectory(root)) {
            throw new ClusterFailure(root + " is not a folder");
        }
        try (Stream<Path> files = Files.list(root)) {
            if (files.anyMatch(file -> !file.endsWith("lost+found"))) {
                throw new ClusterFailure(root + " holds other files than Kafka's; choose a new or empty folder");
            }
        }
    }

    private static void acquire(FileChannel lock, Path root) throws IOException {
        try {
            if (lock.tryLock() == null) {
                throw new ClusterFailure("the brokers of " + root + " run already, in another process");
            }
        } catch (OverlappingFileLockException e) {
            throw new ClusterFailure("the brokers of " + root + " run already");
        }
    }

    private static KafkaLayout layout(Path root, @Nullable Integer brokers, @Nullable Integer firstPort)
            throws IOException {
        Path file = root.resolve(KafkaLayout.FILE);
        KafkaLayout layout =
                Files.exists(file) ? KafkaLayout.read(file) : KafkaLayout.create(brokers == null ? 1 : brokers);
        if (brokers != null && brokers != layout.brokers()) {
            throw new ClusterFailure(root + " was created with --brokers " + layout.brokers()
                    + ", and the number cannot change; choose a new folder for " + brokers);
        }
        if (firstPort != null) {
            layout = layout.withPortsFrom(firstPort);
        }
        layout.write(file);
        return layout;
    }
}
