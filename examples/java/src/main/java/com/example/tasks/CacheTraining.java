package com.example.tasks;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * The run from which {@code mvn package} writes the JDK's class cache. It should do what the app does after its start.
 * Two scratch databases sync within this process, so it needs no server and touches no real data.
 */
public final class CacheTraining {
    private static final String LOOPBACK = "127.0.0.1";
    private static final int TASKS = 200;
    private static final long TIMEOUT_MS = 120_000;

    /** The open ports of a database. */
    record Ports(List<String> listen) {}

    private CacheTraining() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        try (Ditto writer = openEmpty("writer");
                Ditto reader = openEmpty("reader")) {
            TaskStore written = new TaskStore(writer);
            for (int number = 0; number < TASKS; number++) {
                written.setDone(written.add("task " + number), true);
            }
            TaskStore received = new TaskStore(reader);
            new TaskScreen(reader);
            connect(reader, writer);
            long deadline = System.currentTimeMillis() + TIMEOUT_MS;
            while (received.list().size() < TASKS) {
                if (System.currentTimeMillis() > deadline) {
                    throw new IllegalStateException("The two databases of the training did not sync.");
                }
                Thread.sleep(10);
            }
        }
    }

    private static Ditto openEmpty(String name) throws IOException {
        DittoConfig config = new DittoConfig.Builder("training")
                .persistenceDirectory("target/training/" + name)
                .build();
        DittoFactory.deleteStore(config);
        Ditto ditto = DittoFactory.create(config);
        ditto.store.execute("ALTER SYSTEM SET schema = :text", Map.of("text", TasksApp.readSchema()));
        ditto.updateTransportConfig(transports -> transports.peerToPeer().lan(lan -> lan.isEnabled(false)));
        return ditto;
    }

    private static void connect(Ditto client, Ditto listener) {
        listener.updateTransportConfig(transports -> transports
                .listen()
                .tcp(tcp -> tcp.isEnabled(true).interfaceIp(LOOPBACK).port(0)));
        listener.sync.start();
        Ports ports = listener.store
                .execute("SELECT `value`.listen AS listen FROM system:system_info WHERE `key` = 'transport_config'")
                .getItems()
                .get(0)
                .as(Ports.class);
        client.updateTransportConfig(
                transports -> transports.connect().addTcpServers(ports.listen().get(0)));
        client.sync.start();
    }
}
