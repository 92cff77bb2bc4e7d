package io.ibid.acceptance.processes;

import static io.ibid.acceptance.processes.ShopApp.JSON;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ibid.acceptance.Launched;
import io.ibid.peer.transport.tls.TrustedCertificates;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * A server with TLS and a login webhook, and devices on one LAN. Each is a process of its own. Confined to one thread.
 */
final class ShopChain implements AutoCloseable {

    private static final long POLL_MS = 250;

    private final Path folder;
    private final ShopStaff staff = new ShopStaff();
    private final List<Child> servers = new ArrayList<>();
    private final List<ShopDevice> devices = new ArrayList<>();
    private final HttpClient client;

    ShopChain(Path folder) throws IOException {
        this.folder = folder;
        startServer();
        client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(TrustedCertificates.read(ca()).context())
                .build();
    }

    ShopStaff staff() {
        return staff;
    }

    List<ShopDevice> devices() {
        return List.copyOf(devices);
    }

    /** Starts a device, and waits for its login. It and the earlier devices discover each other. */
    ShopDevice device(String name, String user, String... subscriptions) throws Exception {
        return deviceWith(Launched.CLASS_PATH, name, user, subscriptions);
    }

    ShopDevice deviceWith(String classPath, String name, String user, String... subscriptions) throws Exception {
        List<ShopDevice> others = devices();
        ShopDevice device = new ShopDevice(name, user, folder, serverAddress(), ca(), classPath);
        devices.add(device);
        device.start();
        for (String query : subscriptions) {
            device.subscribe(query);
        }
        await(name + " is logged in", device::isLoggedIn);
        for (ShopDevice other : others) {
            device.discover(other);
            other.discover(device);
        }
        return device;
    }

    /** Partitions the LAN into these devices and the others. An empty collection heals the partition. */
    void split(Collection<ShopDevice> part) {
        for (ShopDevice device : devices) {
            device.reachOnly(devices.stream()
                    .filter(other -> part.contains(other) == part.contains(device))
                    .toList());
        }
    }

    /** Cuts the device off from the server and from its neighbours. */
    void isolate(ShopDevice device) {
        device.uplink().cut();
        split(List.of(device));
    }

    /** Heals the LAN's partition, and makes every uplink fast. */
    void repair() {
        split(List.of());
        for (ShopDevice device : devices) {
            device.shapeUplink(ShopDevice.FAST);
            device.uplink().reconnect();
        }
    }

    /** Starts the server on a new port, which no device reaches before {@link #leadUplinksToServer}. */
    void startServer() throws IOException {
        List<String> serve =
                new ArrayList<>(List.of("serve", "--data", serverData().toString(), "--tls"));
        serve.addAll(List.of("--database", ShopApp.DATABASE, "--http", "127.0.0.1:0", "--peer", "127.0.0.1:0"));
        serve.addAll(List.of("--api-key", Child.API_KEY, "--auth-webhook", ShopStaff.PROVIDER + "=" + staff.url()));
        servers.add(Child.start("server", folder, serve.toArray(String[]::new)));
    }

    void leadUplinksToServer() {
        devices.forEach(device -> device.uplink().leadTo(serverAddress()));
    }

    Child server() {
        return servers.getLast();
    }

    Path serverData() {
        return folder.resolve("server");
    }

    private String serverAddress() {
        return server().url().getAuthority();
    }

    private Path ca() {
        return serverData().resolve("ca.pem");
    }

    /** Runs a statement at the server, and returns its rows. */
    List<JsonNode> execute(String statement) throws IOException {
        String body = new Endpoint(server().url(), client).require(statement).body();
        return JSON.readTree(body).get("items").valueStream().toList();
    }

    /** Returns the blob that the server has for a token. */
    Optional<byte[]> download(JsonNode token) throws IOException, InterruptedException {
        String path = "api/v5/attachments/" + token.get("id").asText();
        HttpResponse<byte[]> response = client.send(
                HttpRequest.newBuilder(server().url().resolve(path))
                        .header("Authorization", "Bearer " + Child.API_KEY)
                        .build(),
                HttpResponse.BodyHandlers.ofByteArray());
        assertThat(response.statusCode()).as(path).isIn(200, 404);
        return response.statusCode() == 200 ? Optional.of(response.body()) : Optional.empty();
    }

    /** Runs a command against the server. It must succeed. */
    String administer(String... command) throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(List.of(command));
        arguments.addAll(
                List.of("--url", server().url().toString(), "--ca", ca().toString(), "--api-key", Child.API_KEY));
        return run(arguments.toArray(String[]::new));
    }

    /** Runs a command that must succeed, and returns its output. */
    String run(String... command) throws IOException, InterruptedException {
        Child.Ended ended = Child.run(folder, command);
        assertThat(ended.code()).as("%s: %s", List.of(command), ended).isZero();
        return ended.out();
    }

    /** Kills the server, puts a backup in the place of its folder, and starts it. */
    void restore(Path backup) throws IOException, InterruptedException {
        server().kill();
        Files.move(serverData(), Files.createTempDirectory(folder, "lost-").resolve("server"));
        run("restore", backup.toString(), "--data", serverData().toString());
        startServer();
        administer("hold", "release");
    }

    /** The warnings and errors of all processes so far, each after the name of its device. */
    List<String> log() throws IOException {
        List<String> lines = new ArrayList<>(lines(servers));
        lines.removeIf(line -> line.contains(": The console is at ")); // the one line on stderr that is no warning
        for (ShopDevice device : devices) {
            lines.addAll(device.log());
        }
        return lines;
    }

    List<String> logSince(List<String> earlier) throws IOException {
        return log().stream().filter(line -> !earlier.contains(line)).toList();
    }

    static List<String> lines(List<Child> processes) throws IOException {
        List<String> lines = new ArrayList<>();
        for (Child process : processes) {
            process.log()
                    .lines()
                    .filter(line -> !line.startsWith("The TLS certificate is from this server's own CA."))
                    .forEach(line -> lines.add(process.name() + ": " + line));
        }
        return lines;
    }

    /** The findings of the server and all devices, except {@code connecting}. */
    List<String> findings() throws IOException {
        List<String> findings = new ArrayList<>();
        execute("SELECT * FROM system:sync_diagnosis WHERE cause != 'connecting'")
                .forEach(row -> findings.add("server: " + row));
        for (ShopDevice device : devices) {
            device.findings().forEach(row -> findings.add(device + ": " + row));
        }
        return findings;
    }

    void await(String what, Callable<Boolean> condition) throws Exception {
        awaitNone(what, () -> condition.call() ? List.of() : List.of("it is not so"));
    }

    /** Waits until the list of obstacles is empty. A failure shows the list, and prints the state of each device. */
    void awaitNone(String what, Callable<? extends List<?>> obstacles) {
        Callable<String> state = () -> {
            printState();
            return "waited until " + what;
        };
        Wait.explained(state).everyMs(POLL_MS).untilValue(obstacles, List::isEmpty);
    }

    private void printState() throws IOException {
        for (ShopDevice device : devices) {
            for (String collection : List.of("sync_diagnosis", "undelivered", "sync_degradations", "sync_peers")) {
                if (device.process().isAlive()) {
                    device.select("SELECT * FROM system:" + collection)
                            .forEach(row -> System.out.println(device + " " + collection + ": " + row));
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        servers.forEach(Child::close);
        for (ShopDevice device : devices) {
            device.close();
        }
        client.shutdownNow();
        staff.close();
    }
}
