package io.ibid.testbed;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One Kafka broker, which is also a controller. Its folder holds {@code data}, {@code pid}, its configuration and its
 * logs.
 */
public final class Broker extends ChildProcess {
    /** How long the brokers of a killed parent may take to free their ports. */
    private static final Duration PORT_TIMEOUT = Duration.ofSeconds(5);

    private final int id;
    private final String host;
    private final Path folder;
    private final KafkaLayout layout;
    private final KafkaJars jars;

    Broker(int id, String host, Path folder, KafkaLayout layout, KafkaJars jars) {
        super("broker " + id, folder.resolve("output.log"));
        this.id = id;
        this.host = host;
        this.folder = folder;
        this.layout = layout;
        this.jars = jars;
    }

    /** Returns the {@code HOST:PORT} for clients. */
    public String address() {
        return host + ":" + port();
    }

    public Path folder() {
        return folder;
    }

    @Override
    List<String> prepare() throws IOException {
        awaitFree(port());
        awaitFree(layout.controllerPorts().get(id - 1));
        Path classes = folder.resolve("classes");
        copy("Tethered.class", classes.resolve(Tethered.class.getName().replace('.', '/') + ".class"));
        Path logging = copy("log4j2.properties", folder.resolve("log4j2.properties"));
        Path configuration = copy("broker.properties", folder.resolve("server.properties"));
        try (OutputStream out = Files.newOutputStream(configuration, StandardOpenOption.APPEND)) {
            settings().store(out, null);
        }
        List<String> command = java("-Xms128m", "-Xmx512m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");
        command.addAll(List.of("-Dibid.kafka.folder=" + folder, "-Dlog4j2.configurationFile=" + logging.toUri()));
        if (!Files.exists(folder.resolve("data/meta.properties"))) {
            command.add("-D" + Tethered.FORMAT + "=" + configuration);
            command.add("-D" + Tethered.CLUSTER_ID + "=" + layout.clusterId());
        }
        command.addAll(List.of("-cp", jars.classPath() + File.pathSeparator + classes));
        command.addAll(List.of(Tethered.class.getName(), "kafka.Kafka", configuration.toString()));
        return command;
    }

    @Override
    void launched(long pid) throws IOException {
        Files.writeString(folder.resolve("pid"), pid + "\n");
    }

    /** A broker opens its port only after the controller has admitted it. */
    @Override
    boolean isReady() {
        return Ports.accepts(host, port());
    }

    private Properties settings() {
        String replicas = String.valueOf(Math.min(layout.brokers(), 3));
        String inSync = layout.brokers() == 1 ? "1" : "2";
        Properties settings = new Properties();
        settings.put("node.id", String.valueOf(id));
        settings.put("log.dirs", folder.resolve("data").toString());
        settings.put("listeners", "PLAINTEXT://" + address() + ",CONTROLLER://" + controller(id));
        settings.put("advertised.listeners", "PLAINTEXT://" + address());
        settings.put(
                "controller.quorum.voters",
                IntStream.rangeClosed(1, layout.brokers())
                        .mapToObj(voter -> voter + "@" + controller(voter))
                        .collect(Collectors.joining(",")));
        // No broker can take over from a lone one, so a short session would only fence it on a busy machine.
        settings.put("broker.session.timeout.ms", layout.brokers() == 1 ? "9000" : "3000");
        Stream.of("default", "offsets.topic", "transaction.state.log", "share.coordinator.state.topic")
                .forEach(topics -> settings.put(topics + ".replication.factor", replicas));
        Stream.of("min.insync.replicas", "transaction.state.log.min.isr", "share.coordinator.state.topic.min.isr")
                .forEach(name -> settings.put(name, inSync));
        return settings;
    }

    public int port() {
        return layout.ports().get(id - 1);
    }

    private String controller(int broker) {
        return Ports.HOST + ":" + layout.controllerPorts().get(broker - 1);
    }

    private void awaitFree(int port) {
        long deadline = System.nanoTime() + PORT_TIMEOUT.toNanos();
        while (!Ports.isFree(port)) {
            if (System.nanoTime() - deadline > 0) {
                throw new ClusterFailure(this + " cannot listen on " + Ports.HOST + ":" + port
                        + "; end the program that uses the port, or change the port in "
                        + folder.resolveSibling(KafkaLayout.FILE));
            }
            sleep(100, "port " + port);
        }
    }

    private static Path copy(String resource, Path file) throws IOException {
        Files.createDirectories(Objects.requireNonNull(file.getParent()));
        try (InputStream in = Objects.requireNonNull(Broker.class.getResourceAsStream(resource))) {
            Files.copy(in, file, StandardCopyOption.REPLACE_EXISTING);
        }
        return file;
    }
}
