package io.ibid.cluster.objects.store;

import com.github.davidmoten.aws.lw.client.xml.XmlElement;
import com.github.davidmoten.aws.lw.client.xml.XmlParseException;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The temporary credentials of an AWS role, from the services that AWS's SDKs ask, and configured by the same
 * variables. Unlike those SDKs, it tries no service by itself: only the one that the operator has named is contacted,
 * and not before the first request to S3.
 */
public final class RoleCredentials {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final String ECS_AGENT = "http://169.254.170.2";
    private static final String INSTANCE_METADATA = "http://169.254.169.254";

    private final Map<String, String> environment;

    public RoleCredentials(Map<String, String> environment) {
        this.environment = environment;
    }

    /**
     * STS exchanges a token file for credentials, as with the service accounts of EKS.
     *
     * @throws IbidException {@code validation/invalid} if a variable is missing or malformed; so do the other sources
     */
    public S3Credentials.Source webIdentity(String region) {
        Path tokenFile = Path.of(required("AWS_WEB_IDENTITY_TOKEN_FILE"));
        String form = "Action=AssumeRoleWithWebIdentity&Version=2011-06-15&RoleArn=" + encode(required("AWS_ROLE_ARN"))
                + "&RoleSessionName=" + encode(variable("AWS_ROLE_SESSION_NAME", "ibid")) + "&WebIdentityToken=";
        String regional = "https://sts." + region + (region.startsWith("cn-") ? ".amazonaws.com.cn" : ".amazonaws.com");
        URI sts = url("AWS_ENDPOINT_URL_STS", variable("AWS_ENDPOINT_URL_STS", regional));
        return renewed(() -> fromXml(
                sts,
                send(HttpRequest.newBuilder(sts)
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .POST(BodyPublishers.ofString(form + encode(CredentialsFile.read(tokenFile)))))));
    }

    /** The agent of ECS, or of EKS Pod Identity. */
    public S3Credentials.Source container() {
        String relative = variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "");
        URI agent = relative.isEmpty()
                ? url("AWS_CONTAINER_CREDENTIALS_FULL_URI", required("AWS_CONTAINER_CREDENTIALS_FULL_URI"))
                : url("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", ECS_AGENT + "/" + relative.replaceFirst("^/", ""));
        String tokenFile = variable("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", "");
        return renewed(() -> {
            String token = tokenFile.isEmpty()
                    ? variable("AWS_CONTAINER_AUTHORIZATION_TOKEN", "")
                    : CredentialsFile.read(Path.of(tokenFile));
            HttpRequest.Builder request = HttpRequest.newBuilder(agent);
            return fromJson(agent, send(token.isEmpty() ? request : withSecret(request, "Authorization", token)));
        });
    }

    /** The instance metadata service of EC2, in its version 2. */
    public S3Credentials.Source instance() {
        String name = "AWS_EC2_METADATA_SERVICE_ENDPOINT";
        URI service = url(name, variable(name, INSTANCE_METADATA));
        URI roles = service.resolve("/latest/meta-data/iam/security-credentials/");
        return renewed(() -> {
            String token = send(HttpRequest.newBuilder(service.resolve("/latest/api/token"))
                    .header("X-aws-ec2-metadata-token-ttl-seconds", "300")
                    .PUT(BodyPublishers.noBody()));
            String header = "X-aws-ec2-metadata-token";
            String role = send(withSecret(HttpRequest.newBuilder(roles), header, token))
                    .lines()
                    .findFirst()
                    .orElseThrow(() -> failure(roles, "the instance has no role"));
            URI credentials = URI.create(roles + role.strip());
            return fromJson(credentials, send(withSecret(HttpRequest.newBuilder(credentials), header, token)));
        });
    }

    private static S3Credentials.Source renewed(Supplier<S3Credentials> issuer) {
        return new RenewedCredentials(issuer, InstantSource.system());
    }

    // ---- variables

    private String variable(String name, String standard) {
        String value = environment.getOrDefault(name, "");
        return value.isEmpty() ? standard : value;
    }

    private String required(String name) {
        String value = variable(name, "");
        if (value.isEmpty()) {
            throw new IbidException(ErrorCode.VALIDATION, "the variable " + name + " is not set");
        }
        return value;
    }

    private static URI url(String variable, String text) {
        try {
            return HttpRequest.newBuilder(URI.create(text)).build().uri();
        } catch (IllegalArgumentException e) {
            throw new IbidException(ErrorCode.VALIDATION, "the variable " + variable + " is not an HTTP URL");
        }
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    // ---- requests

    /** The JDK's message for a malformed header would quote the secret. */
    private static HttpRequest.Builder withSecret(HttpRequest.Builder request, String header, String secret) {
        try {
            return request.header(header, secret);
        } catch (IllegalArgumentException e) {
            throw failure(request.build().uri(), "the token for " + header + " has invalid characters");
        }
    }

    /** Renewals are rare, so each request has a client of its own. */
    private static String send(HttpRequest.Builder builder) {
        HttpRequest request = builder.timeout(TIMEOUT).build();
        HttpClient.Builder settings = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
        if ("http".equals(request.uri().getScheme())) {
            settings.proxy(HttpClient.Builder.NO_PROXY); // a local agent, whose response a proxy must not see
        }
        HttpClient http = settings.build();
        try {
            HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
            if (response.statusCode() != 200) {
                String code = text(xml(response.body()), "Error", "Code");
                throw failure(request.uri(), "status " + response.statusCode() + (code == null ? "" : " " + code));
            }
            return response.body().strip();
        } catch (IOException e) {
            throw failure(request.uri(), e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failure(request.uri(), "interrupted");
        } finally {
            http.shutdownNow();
        }
    }

    /** The path is left out, because that of the ECS agent is a secret. */
    private static TransientFailure failure(URI service, String reason) {
        String port = service.getPort() < 0 ? "" : ":" + service.getPort();
        return new TransientFailure(
                "cannot get credentials for S3 from " + service.getScheme() + "://" + service.getHost() + port + ": "
                        + reason,
                null);
    }

    // ---- responses

    private static S3Credentials fromXml(URI service, String body) {
        XmlElement root = xml(body);
        return parse(
                service, "SessionToken", name -> text(root, "AssumeRoleWithWebIdentityResult", "Credentials", name));
    }

    private static S3Credentials fromJson(URI service, String body) {
        Value.Struct fields = json(body);
        return parse(service, "Token", name -> fields.get(name) instanceof Value.Text(String text) ? text : null);
    }

    private static S3Credentials parse(URI service, String tokenName, Function<String, @Nullable String> field) {
        String accessKey = field.apply("AccessKeyId");
        String secretKey = field.apply("SecretAccessKey");
        String expiry = field.apply("Expiration");
        if (accessKey == null || secretKey == null) {
            throw failure(service, "the response has no AccessKeyId and SecretAccessKey");
        }
        try {
            return new S3Credentials(
                    accessKey, secretKey, field.apply(tokenName), expiry == null ? null : Instant.parse(expiry));
        } catch (DateTimeParseException e) {
            throw failure(service, "the Expiration " + expiry + " is not a time");
        }
    }

    /** Empty if the body is no JSON object. A parser's message might quote a secret. */
    private static Value.Struct json(String body) {
        try {
            return Json.parse(body) instanceof Value.Struct fields ? fields : Value.Struct.EMPTY;
        } catch (RuntimeException malformed) {
            return Value.Struct.EMPTY;
        }
    }

    private static @Nullable XmlElement xml(String body) {
        try {
            return body.isEmpty() ? null : XmlElement.parse(body);
        } catch (XmlParseException malformed) {
            return null;
        }
    }

    private static @Nullable String text(@Nullable XmlElement root, String... path) {
        List<XmlElement> found = root == null ? List.of() : List.of(root);
        for (String name : path) {
            found = found.isEmpty() ? found : found.getFirst().childrenWithName(name);
        }
        return found.isEmpty() ? null : found.getFirst().content().strip();
    }
}
