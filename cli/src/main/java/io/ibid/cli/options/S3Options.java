package io.ibid.cli.options;

import io.ibid.cli.config.Secret;
import io.ibid.cluster.objects.store.AwsRole;
import io.ibid.cluster.objects.store.CredentialsFile;
import io.ibid.cluster.objects.store.FolderStore;
import io.ibid.cluster.objects.store.ObjectStore;
import io.ibid.cluster.objects.store.S3Bucket;
import io.ibid.cluster.objects.store.S3Credentials;
import io.ibid.cluster.objects.store.S3Store;
import io.ibid.core.error.IbidException;
import io.ibid.transfer.message.CommandFailure;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/** How a command reaches S3, for a cluster's object store or for an archive. */
public final class S3Options {
    private static final Logger LOG = LoggerFactory.getLogger(S3Options.class);

    private static final String STANDARD_REGION = "us-east-1";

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

    @Option(
            names = "--s3-credentials-file",
            paramLabel = "FILE",
            description =
                    "A file like ~/.aws/credentials, whose profile AWS_PROFILE or default is read for each request, so"
                            + " that its keys can be renewed. Default, without other keys: AWS_SHARED_CREDENTIALS_FILE.")
    private @Nullable String credentialsFile;

    @Option(
            names = "--s3-role",
            paramLabel = "SOURCE",
            description =
                    "Get and renew the credentials of an AWS role: web-identity (a service account of EKS), container (ECS"
                            + " or EKS Pod Identity) or instance (EC2). Without it, no such service is contacted.")
    private @Nullable String role;

    private boolean hasBucket;

    /** Declares a location that a command will open. If it is a bucket, the command's other locations may be folders. */
    public void expect(@Nullable String location) {
        hasBucket |= location != null && isUrl(location);
    }

    private static boolean isUrl(String location) {
        return location.matches("(?s)[A-Za-z][A-Za-z0-9+.-]+:/.*");
    }

    /** Rejects these options, because the named option has no bucket. */
    public void requireAbsent(String option) {
        if (!hasBucket
                && Stream.of(endpoint, region, accessKey, secretKey, credentialsFile, role)
                        .anyMatch(Objects::nonNull)) {
            throw CommandFailure.usage("the --s3-* options need " + option + " s3://BUCKET[/PREFIX]");
        }
    }

    /** Checks the value of an option that names a folder or a bucket, and returns what opens that store. */
    public Supplier<ObjectStore> opener(String option, String location, Map<String, String> environment) {
        if (!isUrl(location)) {
            requireAbsent(option);
            Path folder = path(option, location);
            return () -> new FolderStore(folder);
        }
        S3Bucket bucket = bucket(option, location, environment);
        S3Credentials.Source credentials = credentials(option + " " + location, bucket, environment);
        return () -> new S3Store(bucket, credentials);
    }

    private static Path path(String option, String text) {
        if (text.isBlank()) {
            throw CommandFailure.usage(option + " must not be empty");
        }
        try {
            return Path.of(text);
        } catch (InvalidPathException malformed) {
            throw CommandFailure.usage(option + " " + text + " is not a path: " + malformed.getReason());
        }
    }

    /** Chooses the source of credentials. Options win over variables. */
    private S3Credentials.Source credentials(String given, S3Bucket bucket, Map<String, String> environment) {
        boolean hasKeyOptions = accessKey != null || secretKey != null;
        if (Stream.of(hasKeyOptions, credentialsFile != null, role != null)
                        .filter(isGiven -> isGiven)
                        .count()
                > 1) {
            throw CommandFailure.usage("give only one of --s3-access-key, --s3-credentials-file and --s3-role");
        }
        if (role != null) {
            return role(role, bucket, environment);
        }
        String id = hasKeyOptions ? accessKey : variable(environment, "AWS_ACCESS_KEY_ID");
        String file = credentialsFile != null || hasKeyOptions || id != null
                ? credentialsFile
                : variable(environment, "AWS_SHARED_CREDENTIALS_FILE");
        if (file != null) {
            return new CredentialsFile(
                    path("--s3-credentials-file", file),
                    Objects.requireNonNullElse(variable(environment, "AWS_PROFILE"), "default"));
        }
        String secret = hasKeyOptions ? secretKey : variable(environment, "AWS_SECRET_ACCESS_KEY");
        String token = hasKeyOptions ? null : variable(environment, "AWS_SESSION_TOKEN");
        if (id == null || secret == null || id.isBlank() || secret.isBlank()) {
            throw CommandFailure.usage(given + " needs both --s3-access-key and --s3-secret-key, or"
                    + " AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or --s3-credentials-file, or --s3-role");
        }
        if (token != null) {
            LOG.warn("AWS_SESSION_TOKEN is read only once. When it expires, requests to S3 fail until a restart."
                    + " Use --s3-credentials-file or --s3-role, whose credentials are renewed");
        }
        return S3Credentials.fixed(id, secret, token);
    }

    private static S3Credentials.Source role(String source, S3Bucket bucket, Map<String, String> environment) {
        try {
            return switch (source) {
                case "web-identity" -> AwsRole.webIdentity(environment, bucket.region());
                case "container" -> AwsRole.container(environment);
                case "instance" -> AwsRole.instance(environment);
                default ->
                    throw CommandFailure.usage("--s3-role must be web-identity, container or instance, not " + source);
            };
        } catch (IbidException e) {
            throw CommandFailure.usage("--s3-role " + source + ": " + e.getMessage());
        }
    }

    private S3Bucket bucket(String option, String url, Map<String, String> environment) {
        String named = region != null ? region : variable(environment, "AWS_REGION", "AWS_DEFAULT_REGION");
        try {
            return S3Bucket.of(
                    url,
                    Objects.requireNonNullElse(named, STANDARD_REGION),
                    endpoint != null ? endpoint : variable(environment, "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"));
        } catch (IbidException e) {
            throw CommandFailure.usage(option + ": " + e.getMessage());
        }
    }

    /** Returns the first of the variables that is set and not empty, or null. */
    private static @Nullable String variable(Map<String, String> environment, String... names) {
        return Stream.of(names)
                .map(name -> environment.getOrDefault(name, ""))
                .filter(value -> !value.isEmpty())
                .findFirst()
                .orElse(null);
    }
}
