package io.ibid.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.remote.RemoteResponse;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.remote.RemoteQueryCall;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.sync.PresenceJson;
import io.ibid.server.RealServer;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three devices with restricted logins in a row, of which only the first is connected to the server. */
@Tag("slow")
final class RelayedDevicesTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String ASK_KITCHEN = "SYNC CONTEXT (PEERS WHERE deviceName = 'kitchen') SELECT * FROM notes";

    @TempDir
    Path folder;

    private final List<OpenDatabase> devices = new ArrayList<>();
    private FakeProvider provider;
    private RealServer server;
    private OpenDatabase gateway;
    private OpenDatabase till;
    private OpenDatabase kitchen;

    @BeforeEach
    void start() throws IOException {
        provider = new FakeProvider();
        server = new RealServer(
                folder.resolve("server"),
                options -> options.providers(List.of(provider.webhook(FakeProvider.TIMEOUT))));
        gateway = device("gateway", List.of(server.uri("").toString()));
        till = device("till", gateway.sync().listening());
        kitchen = device("kitchen", till.sync().listening());
    }

    @AfterEach
    void stop() {
        devices.forEach(OpenDatabase::close);
        server.close();
        provider.close();
    }

    private OpenDatabase device(String name, List<String> dials) throws IOException {
        return device(name, dials, true);
    }

    private OpenDatabase device(String name, List<String> dials, boolean hasSmallPeerInfo) throws IOException {
        OpenDatabase device = OpenDatabase.open(DatabaseOptions.peer(folder.resolve(name), "demo"));
        devices.add(device);
        device.execute(
                        "INSERT INTO notes DOCUMENTS ({'_id':'of " + name + "'})",
                        Value.Struct.EMPTY,
                        ExecuteOptions.STANDARD)
                .close();
        provider.script = request -> FakeProvider.accept("user of " + name, name);
        ServerAddress address = ServerAddress.parse(server.uri("").toString());
        device.sync().logins().use(address, "shops", "token");
        device.sync().logins().login(address, "shops", "token");
        device.mesh().introduce(new PeerDescription(name, "Linux", "1", "{}"));
        device.mesh().tellServers(hasSmallPeerInfo, "{}");
        device.sync().start(List.of("127.0.0.1:0"), dials);
        return device;
    }

    private JsonNode get(String path) throws IOException {
        return JSON.readTree(server.call("GET", path, null).body());
    }

    private static JsonNode entry(JsonNode list, OpenDatabase peer) {
        for (JsonNode entry : list) {
            if (entry.path("peerKey").asText().equals(peer.peerKey())) {
                return entry;
            }
        }
        return list.path(-1);
    }

    /** Name, status, hops, hops to the server and user. */
    private String summary(OpenDatabase peer) throws IOException {
        JsonNode node = entry(get("/api/v5/mesh").path("nodes"), peer);
        return String.join(
                ", ",
                List.of("deviceName", "status", "hops", "serverHops", "userID").stream()
                        .map(field -> node.path(field).asText())
                        .toList());
    }

    @Test
    void a_device_without_small_peer_info_is_reported_neither_by_itself_nor_by_others() throws Exception {
        String tillAddress = till.sync().listening().getFirst();
        device("private tablet", List.of(tillAddress), false);
        device("private phone", List.of(tillAddress, server.uri("").toString()), false);
        Wait.until(() -> gateway.mesh().graph().others().stream()
                        .filter(member -> member.description() != null)
                        .count()
                == 4);
        OpenDatabase later = device("later", List.of(tillAddress));

        Wait.until(() -> summary(later).startsWith("later, relayed")
                && summary(devices.get(4)).contains("connected"));

        assertThat(get("/api/v5/mesh").findValuesAsText("deviceName")).noneMatch(name -> name.contains("private"));
        assertThat(entry(get("/api/v5/mesh").path("nodes"), devices.get(3)).isMissingNode())
                .isTrue();
    }

    @Test
    void the_server_sees_devices_behind_a_gateway() throws Exception {
        Wait.until(() -> summary(kitchen).equals("kitchen, relayed, 3, 3, user of kitchen"));
        assertThat(summary(gateway)).isEqualTo("gateway, connected, 1, 1, user of gateway");
        assertThat(summary(server.database)).endsWith("self, 0, 0, null");
        JsonNode links = get("/api/v5/mesh").path("links");
        assertThat(links).hasSize(3);
        assertThat(links.findValues("sent")).singleElement().matches(sent -> sent.asLong() > 0);
        JsonNode shown = entry(get("/presence").path("remotePeers"), kitchen);
        assertThat(shown.at("/identityServiceMetadata/shop").asText()).isEqualTo("kitchen");
        assertThat(shown.path("isConnectedToDittoServer").asBoolean()).isFalse();
        assertThat(get("/presence").toString()).doesNotContain("WebSocket");

        Wait.until(() ->
                PresenceJson.others(kitchen.mesh().graph(), key -> Value.Struct.EMPTY, System.currentTimeMillis())
                        .stream()
                        .map(PresenceJson::peer)
                        .anyMatch(json -> json.contains("\"isConnectedToDittoServer\":true")
                                && json.contains("\"identityServiceMetadata\":{\"shop\":\"gateway\"}")));
        JsonNode fromKitchen = JSON.readTree(Json.write(kitchen.mesh().document(false)));
        assertThat(entry(fromKitchen.path("nodes"), kitchen).path("serverHops").asInt())
                .isEqualTo(3);

        assertThat(server.ask("v5", ASK_KITCHEN, "{}").body()).contains("[{\"_id\":\"of kitchen\"}]");
        assertThat(server.ask("v5", "SYNC CONTEXT (PEERS WHERE true) SELECT * FROM notes", "{}")
                        .body())
                .contains("of gateway", "of till", "of kitchen");
        kitchen.execute(
                        "ALTER SYSTEM SET user_collection_sync_scopes = {notes: 'LocalPeerOnly'}",
                        Value.Struct.EMPTY,
                        ExecuteOptions.STANDARD)
                .close();
        assertThat(server.ask("v5", ASK_KITCHEN, "{}").body()).contains("of kitchen");
        try (RemoteQueryCall call =
                gateway.remoteQueries().send(ASK_KITCHEN, Value.Struct.EMPTY, false, bytes -> false)) {
            assertThat(call.await(Wait.LIMIT_MS)).isTrue();
            assertThat(((RemoteResponse.Failed) call.responses().getFirst().response()).description())
                    .contains("remoteQuery", "user of gateway");
        }

        gateway.sync().stop();
        Wait.until(() -> summary(gateway).contains("offline, null, null"));
        Wait.until(() -> get("/api/v5/mesh").path("links").isEmpty());
        assertThat(server.ask("v5", ASK_KITCHEN, "{}").body()).startsWith("{\"result\":[]");
    }
}
