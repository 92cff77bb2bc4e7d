package io.ibid.server.openapi;

import static io.ibid.server.RealServer.KEY;
import static io.ibid.server.openapi.DocumentClient.CBOR;
import static io.ibid.server.openapi.DocumentClient.JSON;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.server.RealServer;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import io.ibid.server.auth.TestDevice;
import io.ibid.server.openapi.ApiDocument.Operation;
import io.ibid.server.routing.Role;
import io.ibid.testkit.Wait;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares {@code /openapi.json} with the route table, and drives a server and a peer from it. */
@Tag("slow")
final class OpenApiTest {
    @TempDir
    Path directory;

    private RealServer server;
    private DocumentClient client;

    @BeforeEach
    void start() throws Exception {
        server = new RealServer(directory.resolve("server"));
        client = new DocumentClient(server.http.port());
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    @Test
    void the_document_has_exactly_the_routes_of_the_server_with_their_roles() {
        List<String> served = new ArrayList<>(List.of("GET /_ditto NONE")); // the WebSocket is not in the table
        server.http.routes().forEach(route -> served.add(route.method() + " " + route.path() + " " + route.role()));
        List<Operation> operations = client.document.operations();

        assertThat(operations)
                .map(operation -> operation + " " + operation.role())
                .as("the operations of openapi.yaml")
                .containsExactlyInAnyOrderElementsOf(served);
        assertThat(operations).map(Operation::id).doesNotHaveDuplicates();
        assertThat(operations).allMatch(operation -> operation.isSecured() == (operation.role() != Role.NONE));
    }

    @Test
    void a_server_responds_to_every_example_as_described() throws Exception {
        try (OpenDatabase device = OpenDatabase.open(DatabaseOptions.peer(directory.resolve("device"), "demo"))) {
            device.sync().start(List.of(), server.database.sync().listening());
            Wait.until(() -> !server.database.reachablePeers().rows().isEmpty());

            Map<String, JsonNode> bodies = sendExamples(client, client.document.operations());

            // An empty list would match any schema of its elements.
            Map.of(
                            "execute", "items",
                            "observe", "items",
                            "find", "documents",
                            "getPresence", "remotePeers",
                            "remoteExecute", "result",
                            "listProviders", "providers",
                            "listRevocations", "revocations",
                            "listKeys", "keys",
                            "listDatabases", "databases",
                            "listAuditEntries", "items")
                    .forEach((id, list) ->
                            assertThat(bodies.get(id).path(list)).as(id).isNotEmpty());
            assertThat(bodies.get("downloadAttachment").asText()).isEqualTo("hello");
            assertThat(bodies.get("getOpenApiV4")).isEqualTo(bodies.get("getOpenApi"));
        }
    }

    @Test
    void a_peer_serves_all_but_the_operations_of_servers() throws Exception {
        try (OpenDatabase database = OpenDatabase.open(DatabaseOptions.peer(directory.resolve("peer/demo"), "demo"));
                Server peer = Server.start(database, new ServerOptions("127.0.0.1", 0).operatorKey(KEY));
                DocumentClient peerClient = new DocumentClient(peer.port())) {
            database.sync().start(List.of(), List.of());
            List<Operation> operations = peerClient.document.operations();

            sendExamples(
                    peerClient,
                    operations.stream().filter(each -> !each.isServerOnly()).toList());
            for (Operation operation :
                    operations.stream().filter(Operation::isServerOnly).toList()) {
                HttpRequest.Builder request = peerClient.examples(operation).getFirst();
                peerClient.expect(operation.method().equals("DELETE") ? 404 : 400, operation, withKey(request, KEY));
            }
        }
    }

    /** Returns the last body of each operation, by its id. Only secured operations get a key. */
    private static Map<String, JsonNode> sendExamples(DocumentClient client, List<Operation> operations)
            throws Exception {
        Map<String, JsonNode> bodies = new HashMap<>();
        for (Operation operation : operations) {
            int status = switch (operation.id()) {
                case "recoverDatabase" -> 400; // only a cluster can
                case "skipFeedEvent" -> 409; // the feed of the examples has no event
                case "acceptRefusedWork", "dismissRefusedWork" -> 404; // StuckWorkTest runs them on real rows
                case "undo" -> 409; // it needs an archive, with which UndoCommandTest runs it
                // These need PostgreSQL, with which ConnectorsCommandTest runs them.
                case "createConnector" -> 400;
                case "getConnector",
                        "updateConnectorConnection",
                        "resyncConnector",
                        "retryRejections",
                        "giveUpWaitingWrites",
                        "deleteConnector" -> 404;
                default -> operation.successStatus();
            };
            if (status == 101) {
                client.openWebSocket(operation);
                continue;
            }
            List<HttpRequest.Builder> requests = operation.id().equals("logIn")
                    ? List.of(signedLogin(client, operation, bodies.get("getChallenge")))
                    : client.examples(operation);
            for (HttpRequest.Builder request : requests) {
                if (operation.isSecured()) {
                    withKey(request, KEY);
                }
                bodies.put(operation.id(), client.expect(status, operation, request));
                if (operation.node().at("/responses/" + status + "/content").has(CBOR)) {
                    client.expect(status, operation, request.header("Accept", CBOR));
                }
            }
        }
        return bodies;
    }

    /** The example of a login has placeholders, because a challenge is valid only once. */
    private static HttpRequest.Builder signedLogin(DocumentClient client, Operation login, JsonNode issued)
            throws Exception {
        TestDevice device = new TestDevice();
        String challenge = issued.required("challenge").asText();
        ObjectNode body = login.node()
                .requiredAt("/requestBody/content/application~1json/example")
                .deepCopy();
        body.put("challenge", challenge)
                .put("signature", device.sign(challenge))
                .put("peerKey", device.peerKey.toString());
        return client.withBody(login, JSON, body);
    }

    @Test
    void a_secured_operation_refuses_a_missing_key_a_wrong_key_and_a_lower_role() throws Exception {
        Map<Role, String> keys = new EnumMap<>(Role.class);
        Operation createKey = client.document.operation("createKey");
        for (Role role : List.of(Role.READ, Role.WRITE, Role.ADMIN)) {
            JsonNode body = JsonNodeFactory.instance
                    .objectNode()
                    .put("name", role.text())
                    .put("role", role.text());
            JsonNode created = client.expect(201, createKey, withKey(client.withBody(createKey, JSON, body), KEY));
            keys.put(role, created.required("key").asText());
        }

        for (Operation operation : client.document.operations()) {
            if (operation.isSecured()) {
                HttpRequest.Builder request = client.examples(operation).getFirst();
                client.expect(401, operation, request);
                client.expect(401, operation, withKey(request, "not a key of this server"));
                int forbidden = operation.node().required("responses").has("403") ? 403 : 401;
                for (Role role : keys.keySet()) {
                    if (!role.includes(operation.role())) {
                        client.expect(forbidden, operation, withKey(request, keys.get(role)));
                    }
                }
            }
        }
    }

    @Test
    void a_body_of_the_wrong_shape_gets_the_described_error() throws Exception {
        for (Operation operation : client.document.operations()) {
            if (operation.node().at("/requestBody/content").has(JSON)) {
                HttpRequest.Builder request = client.withBody(operation, JSON, JsonNodeFactory.instance.arrayNode());
                client.expect(400, operation, withKey(request, KEY));
            }
        }
    }

    @Test
    void ranges_conflicts_and_missing_things_get_the_described_responses() throws Exception {
        expect(404, "downloadAttachment");
        expect(200, "uploadAttachment");
        assertThat(expect(206, "downloadAttachment", "Range", "bytes=1-2").asText())
                .isEqualTo("el");
        expect(416, "downloadAttachment", "Range", "bytes=5-");
        String etag = expect(200, "uploadAttachment").required("id").toString();
        expect(304, "downloadAttachment", "If-None-Match", etag);
        expect(415, "execute", "Content-Type", "text/csv");
        expect(400, "execute", "X-DITTO-TXN-ID", "latest");
        expect(401, "logIn");
        expect(404, "sync");
        expect(404, "revokeKey");
        expect(404, "dropDatabase");
        for (String create : List.of("createKey", "createFeed", "createDatabase")) {
            expect(201, create);
            expect(409, create);
        }
    }

    /** Sends the first example of an operation, with one header replaced. */
    private JsonNode expect(int status, String id, String header, String value) throws Exception {
        Operation operation = client.document.operation(id);
        HttpRequest.Builder request = client.examples(operation).getFirst().setHeader(header, value);
        return client.expect(status, operation, withKey(request, KEY));
    }

    private JsonNode expect(int status, String id) throws Exception {
        return expect(status, id, "Accept", JSON);
    }

    private static HttpRequest.Builder withKey(HttpRequest.Builder request, String key) {
        return request.setHeader("Authorization", "Bearer " + key);
    }
}
