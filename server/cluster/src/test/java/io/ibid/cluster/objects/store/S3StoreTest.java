package io.ibid.cluster.objects.store;

import static io.ibid.cluster.objects.store.ObjectThreshold.OBJECT_REQUEST_MS;
import static io.ibid.cluster.objects.store.ObjectThreshold.OBJECT_RETRY_MS;
import static io.ibid.cluster.objects.store.ObjectThreshold.S3_REWRITE_MS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.threshold.Tuning;
import io.ibid.testkit.Wait;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The responses that a healthy server does not give. {@code SeaweedFsTest} in {@code cli} has a real server. */
@Tag("slow")
public class S3StoreTest {
    private record Reply(int status, String body) {}

    private final Queue<Reply> replies = new ConcurrentLinkedQueue<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private HttpServer server;
    private S3Store store;

    @BeforeEach
    public void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.getRequestBody().readAllBytes();
            requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI() + " "
                    + exchange.getRequestHeaders().getFirst("x-amz-security-token"));
            Reply reply = replies.remove();
            exchange.sendResponseHeaders(reply.status(), 0);
            exchange.getResponseBody().write(reply.body().getBytes(UTF_8));
            exchange.close();
        });
        server.start();
        store = at(server.getAddress().getPort());
    }

    private static S3Store at(int port) {
        return at(port, S3Credentials.fixed("id", "secret", "t"));
    }

    private static ObjectStore patient(GuardedStore guarded) {
        return guarded.client(Long.MAX_VALUE, () -> false);
    }

    private static S3Store at(int port, S3Credentials.Source credentials) {
        return new S3Store(S3Bucket.of("s3://data/ibid", "eu-west-1", "http://127.0.0.1:" + port), credentials);
    }

    @AfterEach
    public void stop() {
        store.close();
        server.stop(0);
    }

    private void reply(int status, String body) {
        replies.add(new Reply(status, body));
    }

    private static String error(String code) {
        return "<?xml version=\"1.0\"?><Error><Code>" + code + "</Code><Message>No.</Message></Error>";
    }

    @Test
    void onlyAMissingKeyCountsAsAbsent() {
        reply(404, error("NoSuchKey"));
        assertThat(store.get("a")).isNull();

        reply(404, error("NoSuchBucket"));
        assertThatThrownBy(() -> store.get("a")).hasMessageContainingAll("s3://data/ibid/", "404 NoSuchBucket");
        reply(404, "<html><br>not found</html>");
        assertThatThrownBy(() -> store.get("a")).hasMessageContaining("status 404");
        reply(403, error("AccessDenied"));
        assertThatThrownBy(() -> store.get("a")).hasMessageContaining("403 AccessDenied");
    }

    @Test
    void aBusyServerIsAskedAgainAndARefusalIsFinal() {
        try (Tuning.Scope scope = Tuning.production().with(S3_REWRITE_MS, 0).install();
                GuardedStore guarded = new GuardedStore(store)) {
            reply(503, error("SlowDown"));
            reply(500, "");
            reply(400, error("RequestTimeout"));
            reply(200, "");
            patient(guarded).put("a", new byte[10]);
            assertThat(requests).hasSize(4).containsOnly("PUT /data/ibid/a t");
            assertThat(guarded.outage()).isNull();

            reply(403, error("AccessDenied"));
            assertThatThrownBy(() -> patient(guarded).put("a", new byte[10]))
                    .hasMessageContainingAll("cannot write a", "AccessDenied");
            assertThat(requests).hasSize(5);
        }
    }

    @Test
    void anExpiredTokenIsReplacedFromTheCredentialsFile(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("credentials");
        String keys =
                "[other]\naws_session_token=wrong\n[default]\naws_access_key_id = id\naws_secret_access_key = s\naws_session_token = ";
        Files.writeString(file, keys + "old==");
        server.createContext("/data/ibid/expired", exchange -> {
            boolean isOld = exchange.getRequestHeaders()
                    .getFirst("x-amz-security-token")
                    .equals("old==");
            Files.writeString(file, keys + "new==");
            byte[] body = (isOld ? error("ExpiredToken") : "content").getBytes(UTF_8);
            exchange.sendResponseHeaders(isOld ? 400 : 200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        try (GuardedStore guarded =
                new GuardedStore(at(server.getAddress().getPort(), new CredentialsFile(file, "default")))) {
            assertThat(patient(guarded).get("expired")).asString(UTF_8).isEqualTo("content");
        }
        assertThatThrownBy(new CredentialsFile(file, "other")::get).hasMessageContainingAll(file.toString(), "[other]");
    }

    @Test
    public void aListingFollowsItsContinuationToken() {
        reply(
                200,
                "<ListBucketResult><Contents><Key>ibid/d/a</Key><Size>1</Size></Contents>"
                        + "<NextContinuationToken>x+/=</NextContinuationToken></ListBucketResult>");
        reply(200, "<ListBucketResult><Contents><Key>ibid/d/b</Key><Size>1</Size></Contents></ListBucketResult>");
        List<String> keys = new ArrayList<>();

        store.list("d/", keys::add);

        assertThat(keys).containsExactly("d/a", "d/b");
        assertThat(requests.getLast()).contains("continuation-token=x%2B%2F%3D");
    }

    private void replyWithPage(String content) {
        reply(200, "<ListBucketResult>" + content + "</ListBucketResult>");
    }

    @Test
    void aListingThatCannotBeContinuedIsNotTakenForComplete() {
        replyWithPage("<IsTruncated>true</IsTruncated><NextContinuationToken/>");
        assertThatThrownBy(() -> store.list("d/", "", "")).hasMessageContaining("must support ListObjectsV2");
        replyWithPage("<IsTruncated>true</IsTruncated><NextContinuationToken>x</NextContinuationToken>");
        assertThatThrownBy(() -> store.list("d/", "", "x")).hasMessageContaining("no new continuation token");
        replyWithPage("<IsTruncated>false</IsTruncated><NextContinuationToken>x</NextContinuationToken>");
        assertThat(store.list("d/", "", "").next()).isEmpty();
    }

    @Test
    void aListingMayEncodeKeysAndOmitTagsButNotLeaveThePrefix() {
        replyWithPage("<EncodingType>url</EncodingType><Contents><Key>ibid%2Fd%2F</Key></Contents>"
                + "<Contents><Key>ibid%2Fd%2Fa</Key><Size>3</Size><LastModified>noon</LastModified></Contents>");
        assertThat(store.list("d/", "", "").entries()).containsExactly(new ObjectStore.Entry("d/a", 3, "noon 3"));

        replyWithPage("<Contents><Key>other/d/a</Key><Size>3</Size></Contents>");
        assertThatThrownBy(() -> store.list("d/", "", "")).hasMessageContaining("'other/d/a' outside the prefix");
    }

    @Test
    void aListingStartsShortlyBeforeItsKeyAndNeverOutsideItsPrefix() {
        for (String after : List.of("d/123-456/end", "d/123/", "c", "d/")) {
            replyWithPage("");
            store.list("d/", after, "");
        }
        assertThat(requests.subList(0, 2)).allMatch(request -> request.contains("start-after=ibid%2Fd%2F12 "));
        assertThat(requests.subList(2, 4)).noneMatch(request -> request.contains("start-after"));
    }

    @Test
    void theRegionOfABucketElsewhereIsNamed() {
        server.createContext("/data/ibid/far", exchange -> {
            exchange.getResponseHeaders().set("x-amz-bucket-region", "us-west-2");
            exchange.sendResponseHeaders(301, -1);
            exchange.close();
        });
        assertThatThrownBy(() -> store.get("far")).hasMessageContaining("region is us-west-2, not eu-west-1");
    }

    @Test
    void signaturesFollowTheServersClock() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
                S3Store skewed = at(socket.getLocalPort())) {
            for (Duration skew : List.of(Duration.ofDays(-365), Duration.ZERO)) {
                CompletableFuture<Void> deletions = CompletableFuture.runAsync(() -> {
                    skewed.delete("a");
                    skewed.delete("b");
                });
                Instant now = Instant.now().plus(skew);
                assertThat(acceptIfSignedAround(now, socket)).isFalse();
                assertThat(acceptIfSignedAround(now, socket)).isTrue();
                assertThat(acceptIfSignedAround(now, socket)).isTrue();
                deletions.join();
            }
        }
    }

    /** Serves one request on a socket, because the JDK's server always sends its own date. */
    private static boolean acceptIfSignedAround(Instant now, ServerSocket socket) throws IOException {
        socket.setSoTimeout(Wait.LIMIT_MS);
        try (Socket client = socket.accept()) {
            String signed = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8))
                    .lines()
                    .takeWhile(line -> !line.isEmpty())
                    .filter(line -> line.startsWith("x-amz-date: "))
                    .toList()
                    .getFirst();
            Instant time = DateTimeFormatter.ofPattern("'x-amz-date: 'yyyyMMdd'T'HHmmssX")
                    .parse(signed, Instant::from);
            boolean isTimely = Duration.between(time, now).abs().toMinutes() < 15;
            String body = isTimely ? "" : error("RequestTimeTooSkewed");
            String response = "HTTP/1.1 %d .\r\nDate: %s\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s"
                    .formatted(
                            isTimely ? 200 : 403,
                            DateTimeFormatter.RFC_1123_DATE_TIME.format(now.atOffset(ZoneOffset.UTC)),
                            body.length(),
                            body);
            client.getOutputStream().write(response.getBytes(UTF_8));
            return isTimely;
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/a//b", "/a/../b", "/a%20b", "/a?b", "/a#b", "/data", "/data/"})
    void anEndpointWithAnOddPathOrWithTheBucketIsRefused(String path) {
        assertThatThrownBy(() -> S3Bucket.of("s3://data", "auto", "https://s3.example" + path))
                .hasMessageContaining(path.startsWith("/data") ? "remove /data" : "https://HOST[:PORT][/PATH]");
    }

    @Test
    void anotherKindOfServerIsNotAnEmptyBucket() {
        reply(200, "<html><body>Welcome</body></html>");

        assertThatThrownBy(() -> store.list("d/", key -> {})).hasMessageContaining("not from an S3 server");
    }

    @Test
    public void aServerThatStopsReadingFailsTheWrite() throws IOException {
        Tuning tuning = Tuning.production().with(OBJECT_REQUEST_MS, 200).with(OBJECT_RETRY_MS, 800);
        try (Tuning.Scope scope = tuning.install();
                ServerSocket silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
                GuardedStore stalled = new GuardedStore(at(silent.getLocalPort()))) {
            assertThatThrownBy(() -> patient(stalled).put("a", new byte[8 << 20]))
                    .hasMessageContaining("no response within")
                    .isInstanceOfSatisfying(
                            IbidException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.CLUSTER_UNAVAILABLE));
        }
    }

    @Test
    void anInterruptReleasesTheThreadOfAStalledWrite() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
                S3Store stalled = at(silent.getLocalPort())) {
            silent.setSoTimeout(Wait.LIMIT_MS);
            FutureTask<Void> write = new FutureTask<>(() -> stalled.put("a", new byte[16 << 20]), null);
            Thread writer = Thread.ofPlatform().daemon().start(write);
            try (Socket accepted = silent.accept()) {
                accepted.getInputStream().skipNBytes(64 << 10);
                write.cancel(true);
                assertThat(writer.join(Wait.LIMIT)).isTrue();
            }
        }
    }

    @Test
    void aTruncatedObjectIsATransientFailure() {
        server.createContext("/data/ibid/cut", exchange -> {
            exchange.sendResponseHeaders(200, 10);
            exchange.getResponseBody().write(new byte[5]);
            exchange.getResponseBody().flush();
            exchange.close();
        });
        assertThatThrownBy(() -> store.get("cut")).isInstanceOf(TransientFailure.class);
    }

    @Test
    void aServerThatHasStoppedIsReported() {
        server.stop(0);

        assertThatThrownBy(() -> store.get("a")).hasMessageEndingWith("cannot connect");
    }

    /** The host 127.0.0.1 begins with this bucket's name, and needs no DNS. */
    private S3Store namedLikeItsHost() {
        return new S3Store(
                S3Bucket.of(
                        "s3://127/ibid",
                        "auto",
                        "http://127.0.0.1:" + server.getAddress().getPort()),
                S3Credentials.fixed("id", "secret", "t"));
    }

    @Test
    void aBucketInTheEndpointsHostIsLeftOutOfThePath() {
        try (S3Store hosted = namedLikeItsHost()) {
            replyWithPage("");
            reply(200, "");
            reply(200, "");
            hosted.put("a", new byte[1]);
            hosted.delete("a");
        }
        assertThat(requests.getFirst()).startsWith("GET /?list-type=2&prefix=ibid%2F");
        assertThat(requests).hasSize(3).endsWith("PUT /ibid/a t", "DELETE /ibid/a t");
        assertThat(S3Bucket.of("s3://data", "auto", "https://data.oss.example").url())
                .isEqualTo("https://data.oss.example/");
        assertThat(S3Bucket.of("s3://data", "auto", "https://database.example").url())
                .isEqualTo("https://database.example/data/");
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 403, 502})
    void aHostThatBeginsWithTheBucketsNameByCoincidenceKeepsThePathStyle(int statusOfRoot) {
        try (S3Store hosted = namedLikeItsHost()) {
            reply(statusOfRoot, statusOfRoot == 200 ? "<ListAllMyBucketsResult/>" : "");
            replyWithPage("");
            reply(200, "");
            hosted.put("a", new byte[1]);
        }
        assertThat(requests.getLast()).isEqualTo("PUT /127/ibid/a t");
    }

    @Test
    void nothingIsWrittenWhileTheStyleOfAnEndpointIsUnknown() {
        try (S3Store hosted = namedLikeItsHost()) {
            reply(503, "");
            reply(404, error("NoSuchKey"));
            assertThatThrownBy(() -> hosted.put("a", new byte[1])).isInstanceOf(TransientFailure.class);
            reply(403, error("AccessDenied"));
            reply(404, error("NoSuchKey"));
            assertThatThrownBy(() -> hosted.get("a"))
                    .isNotInstanceOf(TransientFailure.class)
                    .hasMessageContaining("403 AccessDenied");
        }
        assertThat(requests).hasSize(4).allMatch(request -> request.contains("list-type"));
    }

    @Test
    void awsGetsTheBucketInTheHostUnlessItsNameHasDots() {
        assertThat(S3Bucket.of("s3://data", "eu-west-1", null).url())
                .isEqualTo("https://data.s3.eu-west-1.amazonaws.com/");
        assertThat(S3Bucket.of("s3://my.data/a/b/", "eu-west-1", null))
                .returns("https://s3.eu-west-1.amazonaws.com/my.data/", S3Bucket::url)
                .returns("a/b/", S3Bucket::prefix);
        assertThat(S3Bucket.of("s3://data", "auto", "https://s3.example:443/").url())
                .isEqualTo("https://s3.example/data/");
    }

    @ParameterizedTest
    @ValueSource(strings = {"s3://", "s3://data//a", "s3://data/../a", "s3://id:hunter2@data", "gs://data"})
    void aMalformedUrlIsRefusedWithoutBeingQuoted(String url) {
        assertThatThrownBy(() -> S3Bucket.of(url, "auto", null))
                .hasMessageContaining("s3://BUCKET[/PREFIX]")
                .hasMessageNotContaining("hunter2");
    }
}
