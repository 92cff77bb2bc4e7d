package io.ibid.acceptance.processes;

import static io.ibid.acceptance.processes.ShopApp.JSON;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ibid.bench.links.Shape;
import io.ibid.bench.links.ShapingRelay;
import io.ibid.cli.demo.Cable;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The test's handle on a {@link ShopApp} in a JVM of its own. The folder, the user, the subscriptions and the links
 * outlive the process. The uplink leads through a relay that shapes it and a cable that can be cut.
 */
final class ShopDevice implements AutoCloseable {
    static final Shape FAST = new Shape(20_000_000, 0, 0, 0);

    private final String name;
    private final Path folder;
    private final Path ca;
    private final String classPath;
    private final int lanPort;
    private final Cable uplink;
    private final ShapingRelay relay;
    private final Set<String> subscriptions = new LinkedHashSet<>();
    private final Map<ShopDevice, Cable> neighbours = new HashMap<>();
    private final List<Child> processes = new ArrayList<>();
    private String user;

    ShopDevice(String name, String user, Path folder, String serverAddress, Path ca, String classPath)
            throws IOException {
        this.name = name;
        this.user = user;
        this.folder = folder;
        this.ca = ca;
        this.classPath = classPath;
        try (ServerSocket free = new ServerSocket(0)) {
            lanPort = free.getLocalPort();
        }
        uplink = new Cable(name, serverAddress);
        relay = new ShapingRelay(Integer.parseInt(uplink.address().replaceAll(".*:", "")), FAST);
    }

    /** Starts the process, subscribes, and starts sync with the login that the folder has kept, if any. */
    void start() throws IOException {
        startWith(List.of());
    }

    /** Starts the device through a launcher that prepares the process and then runs its arguments. */
    void startWith(List<String> launcher) throws IOException {
        String[] arguments = {data().toString(), "https://127.0.0.1:" + relay.port(), ca.toString(), "" + lanPort};
        processes.add(Child.startApp(launcher, name, folder, ShopApp.class, classPath, arguments));
        for (String query : subscriptions) {
            command("subscribe", Map.of("query", query));
        }
        listNeighbours();
        startSync();
    }

    Child process() {
        return processes.getLast();
    }

    Path data() {
        return folder.resolve(name);
    }

    String user() {
        return user;
    }

    Cable uplink() {
        return uplink;
    }

    void shapeUplink(Shape shape) {
        relay.reshape(shape);
    }

    /** Lets this device discover the other, at a cable of their own. The connection rule decides whether it dials. */
    void discover(ShopDevice other) throws IOException {
        neighbours.put(other, new Cable(name + "-" + other, "127.0.0.1:" + other.lanPort));
        listNeighbours();
    }

    private void listNeighbours() throws IOException {
        var peers = neighbours.values().stream()
                .map(cable -> Map.of("address", "tcp://" + cable.address(), "type", "candidate"))
                .toList();
        execute("ALTER SYSTEM SET transports_discovered_peers = :peers", Map.of("peers", peers));
    }

    /** Of the discovered devices, this one can dial only these from now on. */
    void reachOnly(Collection<ShopDevice> reachable) {
        neighbours.forEach((other, cable) -> {
            if (reachable.contains(other)) {
                cable.reconnect();
            } else {
                cable.cut();
            }
        });
    }

    void subscribe(String query) throws IOException {
        subscriptions.add(query);
        command("subscribe", Map.of("query", query));
    }

    void cancel(String query) throws IOException {
        subscriptions.remove(query);
        command("cancel", Map.of("query", query));
    }

    void startSync() throws IOException {
        command("start", Map.of("user", user));
    }

    void logIn(String next) throws IOException {
        assertThat(tryToLogIn(next)).as("the login of %s at %s", next, name).isEmpty();
    }

    /** Returns the error, or an empty string. */
    String tryToLogIn(String next) throws IOException {
        user = next;
        return command("logIn", Map.of("user", next)).get("error").asText();
    }

    /** @param cleanup a statement, or empty for none */
    void logOut(String cleanup) throws IOException {
        command("logOut", Map.of("cleanup", cleanup));
    }

    boolean isLoggedIn() throws IOException {
        return command("user", Map.of()).get("user").asText().equals(user);
    }

    /** The next call of the expiration handler returns a stage that never completes. */
    void hangOnce() throws IOException {
        command("hangOnce", Map.of());
    }

    List<JsonNode> select(String query) throws IOException {
        return command("execute", Map.of("statement", query, "args", Map.of()))
                .get("items")
                .valueStream()
                .toList();
    }

    /** Returns the commit, or 0 if the statement has changed nothing. */
    long execute(String statement) throws IOException {
        return execute(statement, Map.of());
    }

    long execute(String statement, Map<String, ?> arguments) throws IOException {
        return command("execute", Map.of("statement", statement, "args", arguments))
                .path("commit")
                .asLong();
    }

    /** Executes a statement whose argument {@code :photo} is a new attachment. */
    long attach(String statement, byte[] photo) throws IOException {
        return command("execute", Map.of("statement", statement, "args", Map.of(), "photo", photo))
                .path("commit")
                .asLong();
    }

    Optional<byte[]> fetch(JsonNode token, Duration wait) throws IOException {
        JsonNode response = command("fetch", Map.of("token", token, "waitMs", wait.toMillis()));
        return Optional.ofNullable(response.path("photo").binaryValue());
    }

    /** Those of the commits for which {@code whenSyncedToServer} has completed. */
    Set<Long> syncedOf(Collection<Long> commits) throws IOException {
        return command("synced", Map.of("commits", commits))
                .get("commits")
                .valueStream()
                .map(JsonNode::asLong)
                .collect(Collectors.toSet());
    }

    boolean isSynced(long commit) throws IOException {
        return syncedOf(List.of(commit)).contains(commit);
    }

    /** The server's {@code synced_up_to_local_commit_id}. */
    long syncedUpTo() throws IOException {
        return select("SELECT * FROM system:data_sync_info WHERE is_ditto_server").stream()
                .mapToLong(
                        row -> row.at("/documents/synced_up_to_local_commit_id").asLong())
                .max()
                .orElse(0);
    }

    /** The rows of {@code system:sync_diagnosis}, except {@code connecting}. */
    List<JsonNode> findings() throws IOException {
        return select("SELECT * FROM system:sync_diagnosis WHERE cause != 'connecting'");
    }

    /** The warnings and errors of all its processes. */
    List<String> log() throws IOException {
        return ShopChain.lines(processes);
    }

    private JsonNode command(String command, Map<String, ?> fields) throws IOException {
        Map<String, Object> request = new HashMap<>(fields);
        request.put("command", command);
        Endpoint.Reply reply = process().http().post(JSON.writeValueAsString(request));
        assertThat(reply.status())
                .as(() -> "%s %s at %s: %s".formatted(command, request.get("statement"), name, reply.body()))
                .isEqualTo(200);
        return JSON.readTree(reply.body());
    }

    @Override
    public void close() throws IOException {
        processes.forEach(Child::close);
        neighbours.values().forEach(Cable::close);
        relay.close();
        uplink.close();
    }

    @Override
    public String toString() {
        return name;
    }
}
