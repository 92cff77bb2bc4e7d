package io.ibid.cluster.objects.store;

import static io.ibid.cluster.objects.store.ObjectThreshold.OBJECT_REQUEST_MS;
import static io.ibid.cluster.objects.store.ObjectThreshold.OBJECT_RETRY_MS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.threshold.Tuning;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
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
        try (GuardedStore guarded = new GuardedStore(store)) {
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
    void aServerThatHasStoppedIsReported() {
        server.stop(0);

        assertThatThrownBy(() -> store.get("a")).hasMessageEndingWith("cannot connect");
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
