package io.ibid.server.admission;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;
import io.ibid.server.RealServer;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.zip.GZIPOutputStream;

/**
 * The process of {@link SmallHeapBodiesTest}: a server in a heap of 128 MiB, and its clients. Bodies are compressed, so
 * the clients need none of it.
 */
final class SmallHeapBodies {
    private static final String EXECUTE = "/api/v5/store/execute";
    private static final String SELECT = "SELECT 1 FROM system:dual";
    private static final String INSERT = "INSERT INTO orders DOCUMENTS (:a)";
    private static final String LIMIT = "the values in the body need more memory than the limit of 42 MiB";

    private final RealServer server;

    @SuppressWarnings("ArrayRecordComponent")
    private record Body(String type, byte[] gzip) {}

    private SmallHeapBodies(RealServer server) {
        this.server = server;
    }

    public static void main(String[] arguments) throws IOException {
        try (RealServer server = new RealServer(Path.of(arguments[1]))) {
            SmallHeapBodies bodies = new SmallHeapBodies(server);
            switch (arguments[0]) {
                case "limit" -> bodies.bothSidesOfTheLimit();
                case "shapes" -> bodies.otherShapesAndRoutes();
                default -> bodies.manyAtOnce();
            }
            assertThat(server.call("GET", "/metrics", null).body().lines())
                    .filteredOn(line -> line.contains("parsed_memory") && line.contains("held"))
                    .isNotEmpty()
                    .allMatch(line -> line.endsWith(" 0.0"));
        }
    }

    private void bothSidesOfTheLimit() throws IOException {
        assertRefused(EXECUTE, cbor("6161", 8_000_000));
        assertRefused(EXECUTE, cbor("6161", 600_000));
        assertRefused(EXECUTE, json(SELECT, "[", i -> "\"a\"", 600_000, "]"));
        assertThat(post(EXECUTE, cbor("6161", 550_000)).join().statusCode()).isEqualTo(200);
        assertAccepted(json(SELECT, "[", i -> "\"a\"", 550_000, "]"));
    }

    private void otherShapesAndRoutes() throws IOException {
        for (String element : List.of("00", "80", "a0", "40", "f90000", "8181818100", "a16000")) {
            assertRefused(EXECUTE, cbor(element, 3_000_000));
        }
        assertRefused(EXECUTE, json(SELECT, "{", i -> "\"" + i + "\":null", 1_000_000, "}"));
        Body strings = cbor("6161", 600_000);
        for (String route : List.of("v4/store/find", "v4/store/write", "v5/sync/remote_execute", "v5/keys")) {
            assertRefused("/api/" + route, strings);
        }
        assertAccepted(json(INSERT, "[", i -> order(i), 50_000, "]"));
        assertAccepted(json(INSERT, "{\"readings\":[", i -> "" + i, 500_000, "]}"));

        // These bodies fit the limit, but would need several times as much memory while they are processed.
        assertFails(json(INSERT, "{", i -> "\"" + i + "\":null", 550_000, "}"), "exceeds limit");
        String deep = "{\"e\":{}," + "\"a\":{".repeat(50);
        assertFails(json(INSERT, deep, i -> "\"" + i + "\":0", 400_000, "}".repeat(51)), "the limit is 8388608");
        assertFails(json(INSERT, "{\"e\":{},", i -> "\"field-" + i + "\":null", 500_000, "}"), "its size is at least");
        String parse = "SELECT array_length(deserialize_json(:a)) FROM system:dual";
        assertFails(json(parse, "\"[", i -> "[0]", 1_000_000, "]\""), "more memory than");
        assertAccepted(json(parse, "\"[", i -> "[0]", 100_000, "]\""));
        String parseOften = "SELECT array_length([" + "deserialize_json(:a), ".repeat(100) + "0]) FROM system:dual";
        assertFails(json(parseOften, "\"[", i -> "[0]", 100_000, "]\""), "more memory than");
        String split = "SELECT array_length(split(:a, ',')) FROM system:dual";
        assertFails(json(split, "\"", i -> "a", 2_000_000, "\""), "more memory than");
    }

    private void manyAtOnce() throws IOException {
        Body tooLarge = cbor("6161", 1_000_000);
        Body large = cbor("6161", 400_000);
        List<CompletableFuture<HttpResponse<String>>> refused = new ArrayList<>();
        List<CompletableFuture<HttpResponse<String>>> accepted = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            refused.add(post(EXECUTE, tooLarge));
            accepted.add(post(EXECUTE, large));
        }
        assertThat(server.execute(SELECT).statusCode()).isEqualTo(200);
        assertThat(refused).map(sent -> sent.join().statusCode()).isSubsetOf(413, 429);
        assertThat(accepted)
                .map(sent -> sent.join().statusCode())
                .isSubsetOf(200, 429)
                .contains(200);
    }

    private static String order(int number) {
        return "{\"_id\":\"order-" + number + "\",\"item\":\"Coffee\",\"count\":3,\"paid\":true}";
    }

    private void assertRefused(String path, Body body) {
        HttpResponse<String> response = post(path, body).join();
        assertThat(response.body()).as(path).contains(LIMIT);
        assertThat(response.statusCode()).as(path).isEqualTo(413);
    }

    private void assertFails(Body body, String message) {
        HttpResponse<String> response = post(EXECUTE, body).join();
        assertThat(response.body()).contains(message);
        assertThat(response.statusCode()).isEqualTo(400);
    }

    private void assertAccepted(Body body) {
        HttpResponse<String> response = post(EXECUTE, body).join();
        assertThat(response.statusCode()).as(response::body).isEqualTo(200);
    }

    private CompletableFuture<HttpResponse<String>> post(String path, Body body) {
        return server.client.sendAsync(
                HttpRequest.newBuilder(server.uri(path))
                        .header("Authorization", "Bearer " + RealServer.KEY)
                        .header("Content-Type", body.type)
                        .header("Content-Encoding", "gzip")
                        .POST(HttpRequest.BodyPublishers.ofByteArray(body.gzip))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    /** A SELECT whose argument is an array of one element, which is given in hexadecimal. */
    private static Body cbor(String element, int count) throws IOException {
        ByteWriter head = new ByteWriter().u8(0xa2);
        Cbor.write(head, Value.of("statement"));
        Cbor.write(head, Value.of(SELECT));
        Cbor.write(head, Value.of("args"));
        head.bytes(HexFormat.of().parseHex("a16161")).u8(0x9a).fixed32(count);
        byte[] thousand = HexFormat.of().parseHex(element.repeat(1000));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(head.toByteArray());
            for (int i = 0; i < count; i += 1000) {
                out.write(thousand);
            }
        }
        return new Body("application/cbor", bytes.toByteArray());
    }

    private static Body json(String statement, String open, IntFunction<String> element, int count, String close)
            throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new BufferedOutputStream(new GZIPOutputStream(bytes))) {
            out.write(("{\"statement\":\"" + statement + "\",\"args\":{\"a\":" + open).getBytes(UTF_8));
            for (int i = 0; i < count; i++) {
                out.write(((i == 0 ? "" : ",") + element.apply(i)).getBytes(UTF_8));
            }
            out.write((close + "}}").getBytes(UTF_8));
        }
        return new Body("application/json", bytes.toByteArray());
    }
}
