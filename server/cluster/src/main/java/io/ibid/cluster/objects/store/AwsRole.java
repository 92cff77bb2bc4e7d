package io.ibid.cluster.objects.store;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.exception.SdkServiceException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsAssumeRoleWithWebIdentityCredentialsProvider;
import software.amazon.awssdk.services.sts.model.AssumeRoleWithWebIdentityRequest;

/**
 * The temporary credentials of an AWS role, which one provider of AWS's SDK fetches and renews. Thread-safe.
 *
 * <p>Only the service that the operator has named is contacted, and not before the first request to S3. So each
 * provider is given its address and an empty profile, and the SDK's default chain is never used.
 */
public final class AwsRole implements S3Credentials.Source {
    private static final int TIMEOUT_SECONDS = 5;
    private static final String ECS_AGENT = "http://169.254.170.2";
    private static final String INSTANCE_METADATA = "http://169.254.169.254";

    /** The service's scheme, host and port. Messages leave out the path, because that of the ECS agent is a secret. */
    private final String origin;

    private final Supplier<AwsCredentialsProvider> newProvider;
    private volatile AwsCredentialsProvider provider;
    private volatile @Nullable S3Credentials latest;

    private AwsRole(URI service, Supplier<AwsCredentialsProvider> newProvider) {
        this.origin = origin(service);
        this.newProvider = newProvider;
        this.provider = newProvider.get();
    }

    /**
     * Returns a role for which STS exchanges a token file, as with the service accounts of EKS.
     *
     * @throws IbidException {@code validation/invalid} if a variable is missing or malformed; so do the other factories
     */
    public static AwsRole webIdentity(Map<String, String> environment, String region) {
        Path tokenFile = Path.of(required(environment, "AWS_WEB_IDENTITY_TOKEN_FILE"));
        String role = required(environment, "AWS_ROLE_ARN");
        String session = variable(environment, "AWS_ROLE_SESSION_NAME", "ibid");
        String regional = "https://sts." + region + (region.startsWith("cn-") ? ".amazonaws.com.cn" : ".amazonaws.com");
        URI service = url("AWS_ENDPOINT_URL_STS", variable(environment, "AWS_ENDPOINT_URL_STS", regional));
        StsClient sts = StsClient.builder()
                .endpointOverride(service)
                .region(Region.of(region))
                .fipsEnabled(false) // the SDK's variables for these two would conflict with the address
                .dualstackEnabled(false)
                .defaultsMode(DefaultsMode.STANDARD) // AUTO would ask EC2's metadata service for the region
                .credentialsProvider(AnonymousCredentialsProvider.create())
                .overrideConfiguration(client -> client.defaultProfileFile(emptyProfile()))
                .httpClient(UrlConnectionHttpClient.create(AwsRole::connect))
                .build();
        Supplier<AssumeRoleWithWebIdentityRequest> request = () -> AssumeRoleWithWebIdentityRequest.builder()
                .roleArn(role)
                .roleSessionName(session)
                .webIdentityToken(CredentialsFile.read(tokenFile))
                .build();
        return new AwsRole(
                service,
                () -> StsAssumeRoleWithWebIdentityCredentialsProvider.builder()
                        .stsClient(sts)
                        .refreshRequest(request)
                        .build());
    }

    /** Uses the JVM's proxy only for HTTPS, because a proxy must not see credentials. */
    private static HttpURLConnection connect(URI service) {
        try {
            URLConnection connection = service.getScheme().equals("https")
                    ? service.toURL().openConnection()
                    : service.toURL().openConnection(Proxy.NO_PROXY);
            connection.setConnectTimeout(TIMEOUT_SECONDS * 1_000);
            connection.setReadTimeout(TIMEOUT_SECONDS * 1_000);
            return (HttpURLConnection) connection;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the role that the agent of ECS, or of EKS Pod Identity, gives to this container. */
    public static AwsRole container(Map<String, String> environment) {
        String relativeName = "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI";
        String fullName = "AWS_CONTAINER_CREDENTIALS_FULL_URI";
        String relative = variable(environment, relativeName, "");
        URI agent = relative.isEmpty()
                ? url(fullName, required(environment, fullName))
                : url(relativeName, ECS_AGENT + "/" + relative.replaceFirst("^/", ""));
        String path = agent.getRawPath() + (agent.getRawQuery() == null ? "" : "?" + agent.getRawQuery());
        // Given the whole URL, the SDK would reject a plain HTTP agent on another host, such as a sidecar.
        return new AwsRole(
                agent,
                () -> withProperties(
                        ContainerCredentialsProvider.builder()
                                .endpoint(origin(agent))
                                .build(),
                        () -> {
                            Map<SdkSystemSetting, String> settings = new EnumMap<>(SdkSystemSetting.class);
                            settings.put(SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_RELATIVE_URI, path);
                            agentToken(environment)
                                    .ifPresent(token ->
                                            settings.put(SdkSystemSetting.AWS_CONTAINER_AUTHORIZATION_TOKEN, token));
                            return settings;
                        }));
    }

    /** Returns the token for a container's agent. Unlike in the SDK, the file wins, and may end with a line break. */
    private static Optional<String> agentToken(Map<String, String> environment) {
        Optional<String> file = Optional.ofNullable(environment.get("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"));
        Optional<String> token = file.filter(name -> !name.isEmpty())
                .map(name -> CredentialsFile.read(Path.of(name)))
                .or(() -> Optional.ofNullable(environment.get("AWS_CONTAINER_AUTHORIZATION_TOKEN")))
                .or(() -> file); // an empty variable, which the SDK would try to read as a file
        if (token.orElse("").strip().chars().anyMatch(Character::isISOControl)) {
            // The JDK's message, which the SDK logs, would quote the token.
            throw new TransientFailure(
                    "the authorization token for the container's agent has invalid characters", null);
        }
        return token;
    }

    /** Returns the role of this EC2 instance, from version 2 of the metadata service. */
    public static AwsRole instance(Map<String, String> environment) {
        String name = "AWS_EC2_METADATA_SERVICE_ENDPOINT";
        URI service = url(name, variable(environment, name, INSTANCE_METADATA));
        Map<SdkSystemSetting, String> settings = Map.of(
                SdkSystemSetting.AWS_EC2_METADATA_DISABLED, "false",
                SdkSystemSetting.AWS_EC2_METADATA_V1_DISABLED, "true",
                SdkSystemSetting.AWS_METADATA_SERVICE_TIMEOUT, Integer.toString(TIMEOUT_SECONDS));
        return new AwsRole(
                service,
                () -> withProperties(
                        InstanceProfileCredentialsProvider.builder()
                                .endpoint(origin(service))
                                .profileFile(emptyProfile())
                                .build(),
                        () -> settings));
    }

    /**
     * Passes settings for which a provider has no setter. The SDK reads them from system properties, which are set only
     * during each call, because one of them is a secret.
     */
    private static AwsCredentialsProvider withProperties(
            AwsCredentialsProvider provider, Supplier<Map<SdkSystemSetting, String>> settings) {
        return () -> {
            Map<SdkSystemSetting, String> values = settings.get();
            synchronized (AwsRole.class) {
                values.forEach((setting, value) -> System.setProperty(setting.property(), value));
                try {
                    return provider.resolveCredentials();
                } finally {
                    values.keySet().forEach(setting -> System.clearProperty(setting.property()));
                }
            }
        };
    }

    private static ProfileFile emptyProfile() {
        return ProfileFile.aggregator().build();
    }

    @Override
    public S3Credentials get() {
        try {
            AwsCredentials issued = provider.resolveCredentials();
            String token = issued instanceof AwsSessionCredentials session ? session.sessionToken() : null;
            S3Credentials credentials = new S3Credentials(issued.accessKeyId(), issued.secretAccessKey(), token);
            latest = credentials;
            return credentials;
        } catch (RuntimeException e) {
            throw new TransientFailure("cannot get credentials for S3 from " + origin + ": " + reason(e), null);
        }
    }

    /** Leaves out the SDK's own messages, which may quote the agent's path or a part of the response. */
    private static String reason(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof AwsServiceException sts
                    && sts.awsErrorDetails().errorCode() != null) {
                return "status " + sts.statusCode() + " "
                        + sts.awsErrorDetails().errorCode();
            } else if (cause instanceof SdkServiceException service) {
                return "status " + service.statusCode();
            } else if (cause instanceof TransientFailure unreadableToken) {
                return String.valueOf(unreadableToken.getMessage());
            } else if (cause instanceof IOException
                    && cause.getClass().getName().startsWith("java")) {
                return cause.toString(); // the JDK's failure of the network, and not a parser's
            }
        }
        return "the response has no AccessKeyId and SecretAccessKey; check that a role is assigned";
    }

    /** Starts with a new provider, because after a failed renewal the old one serves its cache for minutes. */
    @Override
    public synchronized boolean onRejected(S3Credentials rejected) {
        if (rejected.equals(latest)) {
            latest = null;
            provider = newProvider.get();
        }
        return true;
    }

    private static String origin(URI service) {
        return service.getScheme() + "://" + service.getHost() + (service.getPort() < 0 ? "" : ":" + service.getPort());
    }

    private static String variable(Map<String, String> environment, String name, String fallback) {
        String value = environment.getOrDefault(name, "");
        return value.isEmpty() ? fallback : value;
    }

    private static String required(Map<String, String> environment, String name) {
        String value = variable(environment, name, "");
        if (value.isEmpty()) {
            throw new IbidException(ErrorCode.VALIDATION, "the variable " + name + " is not set");
        }
        return value;
    }

    private static URI url(String variable, String value) {
        try {
            return HttpRequest.newBuilder(URI.create(value)).build().uri();
        } catch (IllegalArgumentException e) {
            throw new IbidException(ErrorCode.VALIDATION, "the variable " + variable + " is not an HTTP URL");
        }
    }
}
