package io.ibid.acceptance.processes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ibid.Ditto;
import io.ibid.DittoAttachment;
import io.ibid.DittoAttachmentFetchResult;
import io.ibid.DittoAttachmentFetcher;
import io.ibid.DittoConfig;
import io.ibid.DittoException;
import io.ibid.DittoFactory;
import io.ibid.DittoQueryResult;
import io.ibid.DittoQueryResultItem;
import io.ibid.DittoSyncSubscription;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The application on a shop's device. It uses only the public SDK, and performs the commands that a {@link ShopDevice}
 * posts, one at a time.
 */
final class ShopApp {
    static final String DATABASE = "chain";
    static final ObjectMapper JSON = new ObjectMapper();

    private final Ditto ditto;
    private final Map<String, DittoSyncSubscription> subscriptions = new HashMap<>();
    private final Map<Long, CompletableFuture<Void>> syncs = new HashMap<>();
    private volatile String user = "";
    private volatile boolean hangsOnce;

    private ShopApp(Path folder, String serverUrl, Path ca, int lanPort) {
        ditto = DittoFactory.create(new DittoConfig.Builder(DATABASE)
                .persistenceDirectory(folder.resolve(DATABASE))
                .serverConnect(serverUrl)
                .serverCaFile(ca)
                .systemParameter("tcp_server_bind_mdns_server_port", lanPort)
                .build());
        ditto.setDeviceName(folder.getFileName().toString());
        ditto.updateTransportConfig(config -> config.peerToPeer().lan().mdnsEnabled(false));
        ditto.getAuth().setExpirationHandler((instance, left) -> {
            if (hangsOnce) {
                hangsOnce = false;
                return new CompletableFuture<>();
            }
            return instance.getAuth().login(user, ShopStaff.PROVIDER).thenRun(() -> {});
        });
    }

    /** Takes the data folder, the server's URL, the file of its CA, and the port for neighbours. */
    public static void main(String[] arguments) throws IOException {
        System.setProperty("sun.net.httpserver.nodelay", "true");
        ShopApp app =
                new ShopApp(Path.of(arguments[0]), arguments[1], Path.of(arguments[2]), Integer.parseInt(arguments[3]));
        HttpServer http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        http.createContext("/", app::respond);
        http.start();
        Runtime.getRuntime().addShutdownHook(new Thread(app.ditto::close));
        System.out.println("ready http=http://127.0.0.1:" + http.getAddress().getPort() + " database=" + DATABASE);
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            int status = 200;
            byte[] body;
            try {
                body = JSON.writeValueAsBytes(perform(JSON.readTree(exchange.getRequestBody())));
            } catch (Exception e) {
                status = 500;
                body = e.toString().getBytes(UTF_8);
            }
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private JsonNode perform(JsonNode request) throws Exception {
        ObjectNode response = JSON.createObjectNode();
        switch (request.get("command").asText()) {
            case "execute" -> execute(request, response);
            case "subscribe" -> {
                String query = request.get("query").asText();
                subscriptions.put(query, ditto.getSync().registerSubscription(query));
            }
            case "cancel" -> subscriptions.remove(request.get("query").asText()).cancel();
            case "start" -> {
                user = request.get("user").asText();
                ditto.getSync().start();
            }
            case "logIn" -> response.put("error", logIn(request.get("user").asText()));
            case "logOut" -> {
                String cleanup = request.get("cleanup").asText();
                ditto.getAuth()
                        .logout(
                                cleanup.isEmpty()
                                        ? null
                                        : it -> it.store.execute(cleanup).close());
            }
            case "user" ->
                response.put(
                        "user", Objects.toString(ditto.getAuth().getStatus().getUserId(), ""));
            case "hangOnce" -> hangsOnce = true;
            case "synced" -> listSynced(request.get("commits"), response.putArray("commits"));
            case "fetch" -> fetch(request.get("token"), request.get("waitMs").asLong(), response);
            default -> throw new IllegalArgumentException("unknown command: " + request);
        }
        return response;
    }

    /** The request's {@code photo} becomes an attachment, and the argument {@code :photo}. */
    private void execute(JsonNode request, ObjectNode response) throws Exception {
        Map<String, Object> arguments = fields(request.get("args"));
        try (DittoAttachment photo = request.has("photo")
                ? ditto.getStore()
                        .newAttachment(
                                new ByteArrayInputStream(request.get("photo").binaryValue()))
                        .toCompletableFuture()
                        .get()
                : null) {
            if (photo != null) {
                arguments.put("photo", photo);
            }
            try (DittoQueryResult result =
                    ditto.store.execute(request.get("statement").asText(), arguments)) {
                ArrayNode items = response.putArray("items");
                for (DittoQueryResultItem item : result.getItems()) {
                    items.add(JSON.readTree(item.getJsonString()));
                }
                response.put("commit", result.getCommitId());
            }
        }
    }

    private String logIn(String next) throws Exception {
        user = next;
        DittoException failure = ditto.getAuth()
                .login(next, ShopStaff.PROVIDER)
                .toCompletableFuture()
                .get()
                .exception();
        return failure == null ? "" : failure.toString();
    }

    /** Starts to wait for each of the commits that is new, and lists those whose wait has completed. A failed wait is repeated. */
    private void listSynced(JsonNode commits, ArrayNode synced) {
        for (JsonNode commit : commits) {
            CompletableFuture<Void> sync = syncs.computeIfAbsent(
                    commit.asLong(),
                    id -> ditto.getSync().whenSyncedToServer(id).toCompletableFuture());
            if (sync.isCompletedExceptionally()
                    && sync.exceptionNow() instanceof DittoException failure
                    && failure.getCode().equals("sync/undelivered")) {
                syncs.remove(commit.asLong());
            } else if (sync.isDone()) {
                sync.join();
                synced.add(commit);
            }
        }
    }

    private void fetch(JsonNode token, long waitMs, ObjectNode response) throws Exception {
        try {
            DittoAttachmentFetchResult result = ditto.getStore()
                    .fetchAttachment(fields(token))
                    .toCompletableFuture()
                    .get(waitMs, TimeUnit.MILLISECONDS);
            if (result.asCompleted() != null) {
                try (DittoAttachment photo = result.asCompleted().getAttachment()) {
                    response.put("photo", photo.getData());
                }
            }
        } catch (TimeoutException unavailable) {
            ditto.getStore().getAttachmentFetchers().forEach(DittoAttachmentFetcher::stop);
        }
    }

    private static Map<String, Object> fields(JsonNode object) {
        return JSON.convertValue(object, new TypeReference<Map<String, Object>>() {});
    }
}
