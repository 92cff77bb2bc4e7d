package io.ibid.testbed;

import io.ibid.peer.disk.DurableFile;
import java.io.IOException;
import java.io.Reader;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * The cluster id and ports that the brokers of a folder keep across restarts. Broker {@code n} has the ports at index
 * {@code n - 1}.
 */
record KafkaLayout(String clusterId, List<Integer> ports, List<Integer> controllerPorts) {
    static final String FILE = "brokers.properties";

    static KafkaLayout create(int brokers) {
        return new KafkaLayout(Uuid.randomUuid().toString(), freePorts(brokers), freePorts(brokers));
    }

    /** Returns the same layout with client ports that count up from {@code first}. */
    KafkaLayout withPortsFrom(int first) {
        return new KafkaLayout(
                clusterId, IntStream.range(first, first + brokers()).boxed().toList(), controllerPorts);
    }

    int brokers() {
        return ports.size();
    }

    static KafkaLayout read(Path file) throws IOException {
        Properties properties = new Properties();
        try (Reader reader = Files.newBufferedReader(file)) {
            properties.load(reader);
            KafkaLayout layout = new KafkaLayout(
                    Uuid.fromString(properties.getProperty("cluster.id", "")).toString(),
                    parse(properties.getProperty("ports", "")),
                    parse(properties.getProperty("controller.ports", "")));
            if (layout.controllerPorts.size() != layout.brokers()) {
                throw new IllegalArgumentException("ports and controller.ports differ in number");
            }
            return layout;
        } catch (RuntimeException e) {
            throw new ClusterFailure(file + " is damaged", e);
        }
    }

    void write(Path file) throws IOException {
        String text = "cluster.id=%s\nports=%s\ncontroller.ports=%s\n"
                .formatted(clusterId, join(ports), join(controllerPorts));
        DurableFile.write(file, text.getBytes(StandardCharsets.UTF_8), false);
    }

    private static List<Integer> freePorts(int count) {
        return Stream.generate(Ports::choose).limit(count).toList();
    }

    private static List<Integer> parse(String ports) {
        return Stream.of(ports.split(","))
                .map(port -> new InetSocketAddress(Integer.parseInt(port.strip())).getPort())
                .toList();
    }

    private static String join(List<Integer> ports) {
        return ports.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
}
