package io.ibid.acceptance.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ibid.bridge.calls.CallHost;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.calls.OpenOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import io.ibid.server.auth.WebhookProvider;
import io.ibid.server.auth.WebhookSigner;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Logins through the calls of the native library, at a real server with a webhook. */
@Tag("slow")
class CallLoginsTest {
    private static final int BRIEF_SECONDS = 4;

    private final Map<Long, BlockingQueue<Value>> messages = new ConcurrentHashMap<>();

    /** The id of each message, in the order of their arrival. */
    private final BlockingQueue<Long> arrivals = new LinkedBlockingQueue<>();

    private long lastId;

    @TempDir
    private Path folder;

    private HttpServer webhook;
    private OpenDatabase database;
    private Server server;
    private CallHost device;

    @BeforeEach
    void start() throws IOException {
        webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        webhook.createContext("/", CallLoginsTest::decide);
        webhook.start();
        String url = "http://127.0.0.1:" + webhook.getAddress().getPort() + "/login";
        database = OpenDatabase.open(DatabaseOptions.server(folder.resolve("server/shop"), "shop"));
        server = Server.start(
                database,
                new ServerOptions("127.0.0.1", 0)
                        .providers(
                                List.of(new WebhookProvider("staff", url, new WebhookSigner(List.of()), Wait.LIMIT))));
        database.sync().start(List.of(), List.of());
        openDevice();
    }

    /** The token is the user's name. Each user may use only the orders of that name. */
    private static void decide(HttpExchange exchange) throws IOException {
        String user = text(Json.parse(exchange.getRequestBody().readAllBytes()), "token");
        String rules = "{\"everything\": false, \"queriesByCollection\": {\"orders\": [\"_id.by == '" + user + "'\"]}}";
        String answer = user.equals("eve")
                ? "{\"authenticated\": false, \"clientInfo\": {\"reason\": \"locked\"}}"
                : """
                {"authenticated": true, "userID": "%s", "expirationSeconds": %d, "clientInfo": {"till": 7},
                 "permissions": {"read": %s, "write": %s}}""".formatted(user, user.equals("brief") ? BRIEF_SECONDS : 3_600, rules, rules);
        byte[] body = answer.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(200, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private void openDevice() {
        Value.Struct options = json("{'callsVersion': " + Calls.VERSION + ", 'databaseID': 'shop',"
                + " 'connect': {'mode': 'server', 'url': 'http://127.0.0.1:" + server.port() + "'}}");
        device = CallHost.open(
                OpenOptions.checked(options.with(
                        "directory", Value.of(folder.resolve("till").toString()))),
                (client, id, kind, cbor) -> {
                    arrivals.add(id);
                    messagesOf(id).add(Cbor.decode(cbor));
                });
    }

    private void closeDevice() {
        CountDownLatch closed = new CountDownLatch(1);
        device.close(closed::countDown);
        Wait.until("the device has closed", () -> closed.getCount() == 0);
    }

    @AfterEach
    void stop() {
        closeDevice();
        server.close();
        database.close();
        webhook.stop(0);
    }

    private static Value.Struct json(String text) {
        return (Value.Struct) Json.parse(text.replace('\'', '"').replace('`', '\''));
    }

    private static Value field(Value object, String name) {
        return ((Value.Struct) object).get(name);
    }

    private static String text(Value object, String name) {
        return ((Value.Text) field(object, name)).value();
    }

    private BlockingQueue<Value> messagesOf(long id) {
        return messages.computeIfAbsent(id, unused -> new LinkedBlockingQueue<>());
    }

    private BlockingQueue<Value> send(String method, String arguments) {
        long id = ++lastId;
        device.execute(calls -> calls.start("app", id, method, Cbor.encode(json(arguments))));
        return messagesOf(lastId);
    }

    private static Value next(BlockingQueue<Value> call) {
        Wait.until("a message", () -> !call.isEmpty());
        return call.remove();
    }

    private Value call(String method, String arguments) {
        return next(send(method, arguments));
    }

    private Value logIn(String user) {
        return call("auth.login", "{'provider': 'staff', 'token': '" + user + "'}");
    }

    private Value answer(Value question, String user) {
        Value outcome = logIn(user);
        assertThat(call("auth.handled", "{'question': " + Json.write(field(question, "question")) + "}"))
                .isEqualTo(Value.NULL);
        return outcome;
    }

    private Value order(String user) {
        return field(
                call("store.execute", "{'query': 'INSERT INTO orders DOCUMENTS ({`_id`: {`by`: `" + user + "`}})'}"),
                "commit");
    }

    private void awaitArrival(Value commit) {
        BlockingQueue<Value> arrival = send("sync.arrival", "{'commit': " + Json.write(commit) + "}");
        Wait.until("the server has the commit", () -> arrival.contains(Value.TRUE));
    }

    private int ordersOfServer() {
        return database.execute(
                "SELECT * FROM orders",
                Value.Struct.EMPTY,
                ExecuteOptions.STANDARD,
                all -> all.rest().size());
    }

    private byte[] ordersOfDevice() {
        return ((Value.Binary) field(call("store.execute", "{'query': 'SELECT _id FROM orders'}"), "rows")).bytes();
    }

    @Test
    void theHandlerLogsInAndIsAskedAgainBeforeTheLoginExpires() {
        assertThat(text(call("sync.start", "{}"), "code")).isEqualTo("authentication/expiration-handler-missing");
        BlockingQueue<Value> handler = send("auth.handler", "{}");
        assertThat(call("sync.start", "{}")).isEqualTo(Value.NULL);

        Value first = next(handler);
        assertThat(field(first, "leftMs")).isEqualTo(Value.of(0));
        assertThat(answer(first, "brief"))
                .isEqualTo(json("{'error': null, 'isRejected': false}").with("clientInfo", Value.of("{\"till\":7}")));

        // After a pause of this test the login has expired, and the time left is 0.
        Value renewal = next(handler);
        assertThat(((Value.Int) field(renewal, "leftMs")).value()).isBetween(0L, BRIEF_SECONDS * 1_000L);
        assertThat(field(answer(renewal, "ann"), "error")).isEqualTo(Value.NULL);
        awaitArrival(order("ann"));
        assertThat(ordersOfServer()).isEqualTo(1);
    }

    @Test
    void aRejectionIsAReplyWithTheClientInfo() {
        Value outcome = logIn("eve");

        assertThat(text(field(outcome, "error"), "code")).isEqualTo("authentication/failed-to-authenticate");
        assertThat(field(outcome, "isRejected")).isEqualTo(Value.TRUE);
        assertThat(text(outcome, "clientInfo")).isEqualTo("{\"reason\":\"locked\"}");
        assertThat(call("auth.status", "{}")).isEqualTo(json("{'isAuthenticated': false, 'userID': null}"));
    }

    @Test
    void theWatchOfTheStatusShowsALoginThatALogoutFollowsAtOnce() {
        BlockingQueue<Value> status = send("auth.observe", "{}");
        logIn("ann");
        call("auth.logout", "{}");

        Value nobody = json("{'isAuthenticated': false, 'userID': null}");
        assertThat(List.of(next(status), next(status), next(status)))
                .containsExactly(nobody, json("{'isAuthenticated': true, 'userID': 'ann'}"), nobody);
    }

    @Test
    void the_hidden_work_of_a_former_user_arrives_with_the_next_login() {
        BlockingQueue<Value> status = send("auth.observe", "{}");
        send("auth.handler", "{}");
        logIn("ann");
        Wait.until("the watch shows Ann", () -> status.contains(json("{'isAuthenticated': true, 'userID': 'ann'}")));
        order("ann");

        send("auth.logout", "{}");
        logIn("bob");
        assertThat(ordersOfDevice()).isEmpty();
        order("bob");
        call("sync.start", "{}");
        Wait.until("both orders have arrived", () -> ordersOfServer() == 2);

        call("auth.logout", "{}");
        assertThat(call("sync.isActive", "{}")).isEqualTo(Value.FALSE);
        logIn("ann");
        assertThat(call("sync.start", "{}")).as("the handler outlives a logout").isEqualTo(Value.NULL);
    }

    @Test
    void aLoginSurvivesClosingButNotALogoutThatWasSentJustBefore() {
        logIn("ann");
        closeDevice();
        openDevice();
        assertThat(text(call("auth.status", "{}"), "userID")).isEqualTo("ann");

        send("auth.logout", "{}");
        closeDevice();
        openDevice();
        assertThat(field(call("auth.status", "{}"), "userID")).isEqualTo(Value.NULL);
    }

    @Test
    void a_watch_has_the_user_before_the_login_replies() {
        next(send("auth.observe", "{}"));
        long watch = lastId;

        logIn("ann");

        assertThat(arrivals).containsExactly(watch, watch, lastId);
    }
}
