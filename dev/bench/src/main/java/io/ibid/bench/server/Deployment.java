package io.ibid.bench.server;

import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.server.ServerProcess.Gauge;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A server in its own process, with a fleet of synced devices. Confined to one thread. */
final class Deployment implements AutoCloseable {
    private final Path folder;
    private final Fleet fleet = new Fleet();
    private ServerProcess server;
    private List<DeviceLogin> logins = List.of();
    private int writes;

    private Deployment(Path folder, boolean hasTls, Filter filter) throws IOException {
        this.folder = Files.createDirectories(folder);
        this.server = new ServerProcess(folder, hasTls, filter);
    }

    /** @param stores the number of shops over which the devices are spread */
    static Deployment start(Path folder, int devices, int stores, boolean hasTls, Filter filter)
            throws IOException, InterruptedException {
        Deployment deployment = new Deployment(folder, hasTls, filter);
        try {
            deployment.logins = Fleet.logIn(deployment.server, devices);
            deployment.fleet.connect(deployment.server, deployment.logins, stores);
            return deployment;
        } catch (InterruptedException | RuntimeException e) {
            deployment.close();
            throw e;
        }
    }

    HttpConnection connect() throws IOException {
        return server.connect();
    }

    @FunctionalInterface
    interface Write {
        void run(HttpConnection http) throws IOException, InterruptedException;
    }

    /** Repeats a write for some time, and returns the processor time of the server's process for each. */
    double microsPerWrite(Duration turn, Write write) throws IOException, InterruptedException {
        Duration before = processorTime();
        long endNs = System.nanoTime() + turn.toNanos();
        int count = 0;
        try (HttpConnection http = connect()) {
            do {
                write.run(http);
                count++;
            } while (System.nanoTime() < endNs);
        }
        return processorTime().minus(before).toNanos() / 1e3 / count;
    }

    /** Inserts a membership of a user who has no device. */
    void hireAbsentUser(HttpConnection http) throws IOException {
        DeviceLogin.hire(http, "absent" + writes++, 0);
    }

    /** Inserts an order that only one device selects, and waits until that device has it. */
    void writeToNextDevice(HttpConnection http) throws IOException, InterruptedException {
        insertOrder(
                http,
                "courier",
                Value.of(logins.get(writes % logins.size()).key().toString()));
        fleet.awaitDocuments(1);
    }

    /** Inserts an order that all devices of the store select. */
    void writeToStore(HttpConnection http, int store) throws IOException {
        insertOrder(http, "store", Value.of(store));
    }

    /** Inserts an order. The field is in the id too, because permissions can read only the id. */
    private void insertOrder(HttpConnection http, String field, Value value) throws IOException {
        String member = '"' + field + "\":" + Json.write(value);
        http.post(BenchServer.EXECUTE_PATH, """
                {"statement":"INSERT INTO orders DOCUMENTS (:order)",\
                "args":{"order":{"_id":{%1$s,"number":%2$d},"item":"two espressos","cents":560,%1$s}}}""".formatted(member, writes++));
    }

    /** Waits for one document on each device, and returns the {@link System#nanoTime} of each arrival. */
    List<Long> awaitAllDevices() throws InterruptedException {
        return fleet.awaitDocuments(logins.size());
    }

    /** Restarts the server. The devices stay disconnected until {@link #reconnectAll}. */
    void restartServer(boolean hasTls) throws IOException, InterruptedException {
        fleet.disconnect();
        server.close();
        server = new ServerProcess(folder, hasTls, server.filter());
    }

    /** Returns when the server has seen all sessions end. The devices stay disconnected until {@link #reconnectAll}. */
    void disconnectAll() throws IOException, InterruptedException {
        fleet.disconnectFrom(server);
    }

    /** Returns when each device has received one document, and has uploaded its small peer info. */
    void reconnectAll() throws InterruptedException {
        fleet.reconnect(server);
        fleet.awaitSynced(logins.size());
    }

    long retries() {
        return fleet.retries();
    }

    long read(Gauge gauge) throws IOException {
        return server.read(gauge);
    }

    Duration processorTime() {
        return server.processorTime();
    }

    /** Fails if a device has had to dial again since {@link #retries} returned the given count. */
    void requireNoRetriesSince(long retries) {
        if (retries() > retries) {
            throw new BenchmarkFailure(retries() - retries + " sessions broke during the measurement");
        }
    }

    void requireAllConnected() throws IOException, InterruptedException {
        fleet.requireAllConnected(server);
    }

    @Override
    public void close() throws IOException {
        try {
            fleet.close();
        } finally {
            server.close();
        }
    }
}
