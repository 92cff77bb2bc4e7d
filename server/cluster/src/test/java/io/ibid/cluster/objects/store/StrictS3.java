package io.ibid.cluster.objects.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * A bucket on loopback with the demands of several providers. It has a path, checks signatures with an implementation
 * of its own, wants a checksum as Object Lock does, and allows one write of a key each second.
 */
final class StrictS3 implements AutoCloseable {
    private static final String PATH = "/storage/v1/s3";
    private static final String SECRET = "secret";
    private static final Pattern AUTHORIZATION =
            Pattern.compile("AWS4-HMAC-SHA256 Credential=id/(\\S+), ?SignedHeaders=(\\S+), ?Signature=(\\w+)");

    record Reply(int status, byte[] body) {
        static Reply ok(String body) {
            return new Reply(200, body.getBytes(UTF_8));
        }

        static Reply error(int status, String code) {
            return new Reply(
                    status, ("<Error><Code>" + code + "</Code><Message>No.</Message></Error>").getBytes(UTF_8));
        }
    }

    final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();

    /** The statuses of the responses that were errors. */
    final List<Integer> errors = new CopyOnWriteArrayList<>();

    /** Every response has these. */
    final Map<String, String> headers = new ConcurrentHashMap<>();

    /** The responses that replace the usual ones, by method, or by the name of a part of the configuration. */
    final Map<String, Reply> overrides = new ConcurrentHashMap<>();

    volatile Runnable onRequest = () -> {};

    private final Map<String, Long> writtenNanos = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server;

    StrictS3() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 100);
        server.setExecutor(threads);
        server.createContext(PATH + "/data/", exchange -> {
            try (exchange) {
                onRequest.run();
                Reply reply = respond(exchange, exchange.getRequestBody().readAllBytes());
                if (reply.status() >= 400) {
                    errors.add(reply.status());
                }
                headers.forEach(exchange.getResponseHeaders()::set);
                exchange.sendResponseHeaders(reply.status(), reply.body().length == 0 ? -1 : reply.body().length);
                exchange.getResponseBody().write(reply.body());
            } catch (GeneralSecurityException e) {
                throw new IOException(e);
            }
        });
        server.start();
    }

    String endpoint() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + PATH;
    }

    S3Store open() {
        return open(endpoint(), S3Credentials.fixed("id", SECRET, null));
    }

    S3Store open(String endpoint, S3Credentials.Source credentials) {
        return new S3Store(S3Bucket.of("s3://data/ibid", "auto", endpoint), credentials);
    }

    private Reply respond(HttpExchange exchange, byte[] body) throws GeneralSecurityException {
        Map<String, String> query = new TreeMap<>();
        String rawQuery = exchange.getRequestURI().getRawQuery();
        for (String parameter : rawQuery == null ? new String[0] : rawQuery.split("&", -1)) {
            String[] sides = parameter.split("=", 2);
            query.put(sides[0], sides.length == 1 ? "" : URLDecoder.decode(sides[1], UTF_8));
        }
        if (!isSigned(exchange, query, body)) {
            return Reply.error(403, "SignatureDoesNotMatch");
        }
        String method = exchange.getRequestMethod();
        Reply override =
                overrides.get(query.size() == 1 ? query.keySet().iterator().next() : method);
        if (override != null) {
            return override;
        }
        String key = exchange.getRequestURI().getPath().substring((PATH + "/data/").length());
        if (key.isEmpty()) {
            return query.containsKey("list-type") ? list(query) : Reply.error(403, "AccessDenied");
        }
        return switch (method) {
            case "PUT" -> put(key, body, exchange.getRequestHeaders().getFirst("Content-MD5"));
            case "DELETE" -> {
                objects.remove(key);
                yield new Reply(204, new byte[0]);
            }
            default -> objects.containsKey(key) ? new Reply(200, objects.get(key)) : Reply.error(404, "NoSuchKey");
        };
    }

    private synchronized Reply put(String key, byte[] body, String checksum) throws GeneralSecurityException {
        if (!Base64.getEncoder().encodeToString(digest("MD5", body)).equals(checksum)) {
            return Reply.error(400, "InvalidRequest");
        }
        Long earlier = writtenNanos.get(key);
        if (earlier != null && System.nanoTime() - earlier < 1_000_000_000) {
            return Reply.error(429, "TooManyRequests");
        }
        writtenNanos.put(key, System.nanoTime());
        objects.put(key, body);
        return Reply.ok("");
    }

    private Reply list(Map<String, String> query) throws GeneralSecurityException {
        String after = query.getOrDefault("continuation-token", query.getOrDefault("start-after", ""));
        int limit = Integer.parseInt(query.get("max-keys"));
        List<String> keys = objects.tailMap(after, false).keySet().stream()
                .filter(key -> key.startsWith(query.get("prefix")))
                .limit(limit)
                .toList();
        StringBuilder xml = new StringBuilder("<ListBucketResult xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\">");
        for (String key : keys) {
            byte[] content = objects.get(key);
            xml.append("<Contents><Key>%s</Key><Size>%d</Size><ETag>&#34;%s&quot;</ETag></Contents>"
                    .formatted(key, content.length, HexFormat.of().formatHex(digest("MD5", content))));
        }
        xml.append("<IsTruncated>" + (keys.size() == limit) + "</IsTruncated>");
        if (keys.size() == limit) {
            xml.append("<NextContinuationToken>" + keys.getLast() + "</NextContinuationToken>");
        }
        return Reply.ok(xml + "</ListBucketResult>");
    }

    private static boolean isSigned(HttpExchange exchange, Map<String, String> query, byte[] body)
            throws GeneralSecurityException {
        Matcher claim = AUTHORIZATION.matcher(exchange.getRequestHeaders().getFirst("Authorization"));
        if (!claim.matches()) {
            return false;
        }
        StringBuilder signedHeaders = new StringBuilder();
        for (String name : claim.group(2).split(";", -1)) {
            signedHeaders.append(name + ":" + exchange.getRequestHeaders().getFirst(name) + "\n");
        }
        String request = String.join(
                "\n",
                exchange.getRequestMethod(),
                exchange.getRequestURI().getRawPath(),
                query.entrySet().stream()
                        .map(parameter -> parameter.getKey() + "=" + URLEncoder.encode(parameter.getValue(), UTF_8))
                        .collect(Collectors.joining("&")),
                signedHeaders,
                claim.group(2),
                HexFormat.of().formatHex(digest("SHA-256", body)));
        String text = String.join(
                "\n",
                "AWS4-HMAC-SHA256",
                exchange.getRequestHeaders().getFirst("x-amz-date"),
                claim.group(1),
                HexFormat.of().formatHex(digest("SHA-256", request.getBytes(UTF_8))));
        byte[] key = ("AWS4" + SECRET).getBytes(UTF_8);
        for (String step : claim.group(1).split("/", -1)) {
            key = hmac(key, step);
        }
        return HexFormat.of().formatHex(hmac(key, text)).equals(claim.group(3));
    }

    private static byte[] digest(String algorithm, byte[] content) throws GeneralSecurityException {
        return MessageDigest.getInstance(algorithm).digest(content);
    }

    private static byte[] hmac(byte[] key, String text) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key, "HmacSHA256"));
        return mac.doFinal(text.getBytes(UTF_8));
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
