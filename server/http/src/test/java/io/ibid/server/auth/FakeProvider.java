package io.ibid.server.auth;

import com.sun.net.httpserver.HttpServer;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** An HTTP service on loopback that mocks a webhook or an issuer. */
final class FakeProvider implements AutoCloseable {
    static final Duration TIMEOUT = Wait.LIMIT;

    record Request(String path, String signature, String body) {}

    record Reply(int status, String body) {}

    interface Script {
        /** An {@link IOException} closes the connection without a response. */
        Reply reply(Request request) throws IOException, InterruptedException;
    }

    final List<Request> requests = new CopyOnWriteArrayList<>();
    volatile Script script = request -> new Reply(503, "");

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final HttpServer http;

    FakeProvider() throws IOException {
        http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        http.setExecutor(threads);
        http.createContext("/", exchange -> {
            try (exchange) {
                Request request = new Request(
                        exchange.getRequestURI().getPath(),
                        exchange.getRequestHeaders().getFirst("ditto-signature"),
                        new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
                requests.add(request);
                Reply reply = script.reply(request);
                exchange.getResponseHeaders().add("Location", url() + "/redirected");
                exchange.sendResponseHeaders(reply.status(), 0);
                exchange.getResponseBody().write(reply.body().getBytes(StandardCharsets.UTF_8));
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
            }
        });
        http.start();
    }

    /** JSON from a text with single quotes in place of double ones, and backticks in place of single ones. */
    static String json(String text) {
        return text.replace('\'', '"').replace('`', '\'');
    }

    /** A webhook's response that lets a user read and write the orders of one shop for an hour. */
    static Reply accept(String user, String shop) {
        String rules = "{'everything':false,'queriesByCollection':{'orders':['_id.shop == `" + shop + "`']}}";
        return new Reply(
                200,
                json("{'authenticated':true,'userID':'" + user + "','expirationSeconds':3600,'permissions':{'read':"
                        + rules + ",'write':" + rules + "},'clientInfo':{'hello':1},'identityServiceMetadata':{'shop':'"
                        + shop + "'}}"));
    }

    void replies(int status, String body) {
        script = request -> new Reply(status, json(body));
    }

    String url() {
        return "http://127.0.0.1:" + http.getAddress().getPort();
    }

    WebhookProvider webhook(Duration timeout, String... secrets) {
        return new WebhookProvider("shops", url() + "/hook?key=hidden", new WebhookSigner(List.of(secrets)), timeout);
    }

    @Override
    public void close() {
        threads.shutdownNow();
        http.stop(0);
    }
}
