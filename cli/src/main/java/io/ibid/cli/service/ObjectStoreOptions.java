package io.ibid.cli.service;

import io.ibid.cli.config.Secret;
import io.ibid.cluster.objects.ObjectStoreSettings;
import io.ibid.cluster.objects.store.S3Bucket;
import io.ibid.cluster.objects.store.S3Store;
import io.ibid.core.error.IbidException;
import io.ibid.transfer.message.CommandFailure;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code serve} that say where a cluster keeps checkpoints and attachments. */
final class ObjectStoreOptions {
    private static final String STANDARD_REGION = "us-east-1";

    @Option(
            names = "--object-store",
            paramLabel = "DIR|URL",
            description = "Where the cluster keeps checkpoints and attachments: a folder that all servers share, or"
                    + " s3://BUCKET[/PREFIX]. Without it, the log is never trimmed and large attachments are refused.")
    private @Nullable String location;

    @Option(
            names = "--checkpoint-interval",
            paramLabel = "SECONDS",
            description = "Time between two checkpoints of a database whose log has grown. The log is trimmed behind"
                    + " the second newest. Default: 600.")
    private @Nullable Integer intervalSeconds;

    @Option(
            names = "--s3-endpoint",
            paramLabel = "URL",
            description = "An S3 server other than AWS, such as http://127.0.0.1:8333. Default: AWS_ENDPOINT_URL_S3 or"
                    + " AWS_ENDPOINT_URL.")
    private @Nullable String endpoint;

    @Option(
            names = "--s3-region",
            paramLabel = "REGION",
            description = "The bucket's region. Default: AWS_REGION, AWS_DEFAULT_REGION or us-east-1.")
    private @Nullable String region;

    @Option(
            names = "--s3-access-key",
            paramLabel = "ID",
            description = "The access key id for S3. Default: AWS_ACCESS_KEY_ID.")
    private @Nullable String accessKey;

    @Option(
            names = "--s3-secret-key",
            paramLabel = "SECRET",
            description = "The secret access key for S3. Default: AWS_SECRET_ACCESS_KEY.")
    @Secret
    private @Nullable String secretKey;

    /** Whether any of these options was given. */
    boolean isGiven() {
        return location != null || intervalSeconds != null || hasS3Options();
    }

    private boolean hasS3Options() {
        return Stream.of(endpoint, region, accessKey, secretKey).anyMatch(Objects::nonNull);
    }

    /** Null without {@code --object-store}. */
    @Nullable
    ObjectStoreSettings settings() {
        return settings(System.getenv());
    }

    @Nullable
    ObjectStoreSettings settings(Map<String, String> environment) {
        boolean isUrl = location != null && location.matches("(?s)[A-Za-z][A-Za-z0-9+.-]+:/.*");
        if (!isUrl && hasS3Options()) {
            throw CommandFailure.usage("the --s3-* options need --object-store s3://BUCKET[/PREFIX]");
        }
        if (location == null) {
            if (intervalSeconds != null) {
                throw CommandFailure.usage("--checkpoint-interval needs --object-store");
            }
            return null;
        }
        return isUrl ? s3(location, environment) : ObjectStoreSettings.folder(folder(location), interval());
    }

    private Duration interval() {
        if (intervalSeconds != null && intervalSeconds < 1) {
            throw CommandFailure.usage("--checkpoint-interval must be at least 1 second, not " + intervalSeconds);
        }
        return intervalSeconds == null
                ? ObjectStoreSettings.STANDARD_CHECKPOINT_INTERVAL
                : Duration.ofSeconds(intervalSeconds);
    }

    private static Path folder(String text) {
        if (text.isBlank()) {
            throw CommandFailure.usage("--object-store must not be empty");
        }
        try {
            return Path.of(text);
        } catch (InvalidPathException malformed) {
            throw CommandFailure.usage("--object-store " + text + " is not a path: " + malformed.getReason());
        }
    }

    private ObjectStoreSettings s3(String url, Map<String, String> environment) {
        S3Bucket bucket = bucket(url, environment);
        boolean hasKeyOptions = accessKey != null || secretKey != null;
        String id = hasKeyOptions ? accessKey : variable(environment, "AWS_ACCESS_KEY_ID");
        String secret = hasKeyOptions ? secretKey : variable(environment, "AWS_SECRET_ACCESS_KEY");
        String token = hasKeyOptions ? null : variable(environment, "AWS_SESSION_TOKEN");
        if (id == null || secret == null || id.isBlank() || secret.isBlank()) {
            throw CommandFailure.usage("--object-store " + url + " needs both --s3-access-key and --s3-secret-key, or"
                    + " AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
        }
        return new ObjectStoreSettings(() -> new S3Store(bucket, id, secret, token), interval());
    }

    private S3Bucket bucket(String url, Map<String, String> environment) {
        String named = region != null ? region : variable(environment, "AWS_REGION", "AWS_DEFAULT_REGION");
        try {
            return S3Bucket.of(
                    url,
                    Objects.requireNonNullElse(named, STANDARD_REGION),
                    endpoint != null ? endpoint : variable(environment, "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"));
        } catch (IbidException e) {
            throw CommandFailure.usage("--object-store: " + e.getMessage());
        }
    }

    /** The first of the variables that is set and not empty. */
    private static @Nullable String variable(Map<String, String> environment, String... names) {
        return Stream.of(names)
                .map(name -> environment.getOrDefault(name, ""))
                .filter(value -> !value.isEmpty())
                .findFirst()
                .orElse(null);
    }
}
