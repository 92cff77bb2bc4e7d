package io.ibid.cli.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.sun.net.httpserver.HttpServer;
import io.ibid.cli.options.S3Options;
import io.ibid.cluster.objects.CheckpointSchedule;
import io.ibid.cluster.objects.ObjectStoreSettings;
import io.ibid.cluster.objects.store.ObjectStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

class ObjectStoreOptionsTest {
    private static final Map<String, String> AWS = Map.of(
            "AWS_ACCESS_KEY_ID", "id", "AWS_SECRET_ACCESS_KEY", "secret", "AWS_ENDPOINT_URL", "http://127.0.0.1:8333");

    private static ObjectStoreSettings settings(Map<String, String> environment, String... arguments) {
        return CommandLine.populateCommand(new ObjectStoreOptions(), arguments).settings(environment);
    }

    private static String location(ObjectStoreSettings settings) {
        try (ObjectStore store = settings.opener().get()) {
            return store.location();
        }
    }

    @Test
    void aFolderNeedsNothingElse() {
        assertThat(settings(AWS)).isNull();
        ObjectStoreSettings settings = settings(Map.of(), "--object-store", "shared");

        assertThat(location(settings))
                .isEqualTo(Path.of("shared").toAbsolutePath().toString());
        assertThat(settings.checkpointSchedule()).isEqualTo(new CheckpointSchedule(Duration.ofMinutes(10), true));
    }

    @Test
    void an_explicit_interval_does_not_wait_for_growth() {
        assertThat(settings(Map.of(), "--object-store=shared", "--checkpoint-interval=600")
                        .checkpointSchedule())
                .isEqualTo(new CheckpointSchedule(Duration.ofMinutes(10), false));
    }

    @Test
    void optionsWinOverTheVariablesOfAws() {
        assertThat(location(settings(AWS, "--object-store", "s3://data/a")))
                .isEqualTo("s3://data/a/ at http://127.0.0.1:8333");
        assertThat(location(settings(AWS, "--object-store", "s3://data", "--s3-endpoint", "http://127.0.0.1:9000")))
                .isEqualTo("s3://data/ at http://127.0.0.1:9000");
        assertThatThrownBy(() -> settings(AWS, "--object-store", "s3://data", "--s3-access-key", "other"))
                .hasMessageContaining("needs both --s3-access-key and --s3-secret-key");
    }

    @Test
    @Tag("slow")
    void aSessionTokenIsSentAndWarnsThatItIsNeverRenewed() throws IOException {
        Put put = putWithSessionTokenVariable("--object-store=s3://data");

        assertThat(put.tokens()).containsExactly("the-token");
        assertThat(put.warnings())
                .singleElement()
                .asString()
                .contains("AWS_SESSION_TOKEN", "--s3-credentials-file", "--s3-role")
                .doesNotContain("the-token");
    }

    @Test
    @Tag("slow")
    void keyOptionsLeaveTheSessionTokenOut() throws IOException {
        Put put = putWithSessionTokenVariable("--object-store=s3://data", "--s3-access-key=a", "--s3-secret-key=b");

        assertThat(put.tokens()).isEmpty();
        assertThat(put.warnings()).isEmpty();
    }

    /** @param tokens the session tokens that the mock of S3 has received */
    private record Put(List<String> tokens, List<String> warnings) {}

    private static Put putWithSessionTokenVariable(String... arguments) throws IOException {
        List<String> tokens = new CopyOnWriteArrayList<>();
        HttpServer s3 = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        s3.createContext("/", exchange -> {
            tokens.addAll(exchange.getRequestHeaders().getOrDefault("X-amz-security-token", List.of()));
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        s3.start();
        Map<String, String> environment = new HashMap<>(AWS);
        environment.put("AWS_SESSION_TOKEN", "the-token");
        environment.put(
                "AWS_ENDPOINT_URL", "http://127.0.0.1:" + s3.getAddress().getPort());

        Logger logger = (Logger) LoggerFactory.getLogger(S3Options.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        logger.setLevel(Level.WARN);
        try (ObjectStore store = settings(environment, arguments).opener().get()) {
            store.put("object", new byte[1]);
        } finally {
            logger.setLevel(null);
            logger.detachAppender(log);
            s3.stop(0);
        }
        return new Put(
                tokens,
                log.list.stream().map(ILoggingEvent::getFormattedMessage).toList());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --object-store=s3://data                              | AWS_ACCESS_KEY_ID
            --object-store=https://s3.example/data                | a folder or s3://BUCKET
            --object-store=s3:/data                               | a folder or s3://BUCKET
            --object-store=                                       | must not be empty
            --object-store=s3://data --s3-endpoint=127.0.0.1:8333 | http://HOST[:PORT]
            --object-store=s3://data --s3-region=a/b              | not an S3 region
            --object-store=shared --s3-region=eu-west-1           | need --object-store s3://
            --object-store=shared --checkpoint-interval=0         | at least 1 second
            --object-store=s3://data --s3-role=ec2                | web-identity, container or instance
            --object-store=s3://data --s3-role=web-identity       | AWS_WEB_IDENTITY_TOKEN_FILE is not set
            --object-store=s3://data --s3-role=container          | AWS_CONTAINER_CREDENTIALS_FULL_URI is not set
            --object-store=s3://data --s3-credentials-file=a --s3-access-key=b | only one of
            --checkpoint-interval=5                               | needs --object-store
            """)
    void aMistakeIsNamed(String arguments, String message) {
        assertThatThrownBy(() -> settings(Map.of(), arguments.split(" "))).hasMessageContaining(message);
    }
}
