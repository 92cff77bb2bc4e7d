package io.ibid.server.auth;

import io.helidon.http.Status;
import io.ibid.core.auth.Permissions;
import io.ibid.core.error.IbidException;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.net.URI;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Asks the operator's own HTTP service about each login. The contract is in docs/reference/logins.md. */
public final class WebhookProvider implements IdentityProvider {
    private static final String ALL_DATABASES = "*";
    private static final long MAX_EXPIRATION_SECONDS = 0xFFFF_FFFFL;

    private final String name;
    private final String subject;
    private final URI url;
    private final WebhookSigner signer;
    private final ProviderClient client;
    private final List<String> databaseIds;

    /** Creates a webhook for all databases. */
    public WebhookProvider(String name, String url, WebhookSigner signer, Duration timeout) {
        this(name, url, signer, timeout, List.of(ALL_DATABASES));
    }

    /**
     * Creates a webhook.
     *
     * @param databaseIds the databases that it serves, where {@code *} stands for all
     * @throws IbidException if the URL is invalid
     */
    public WebhookProvider(String name, String url, WebhookSigner signer, Duration timeout, List<String> databaseIds) {
        this.databaseIds = List.copyOf(databaseIds);
        this.name = name;
        this.subject = "the webhook of provider \"" + name + "\"";
        this.url = ProviderClient.parseUrl(subject, url);
        this.signer = signer;
        this.client = new ProviderClient(subject, timeout);
    }

    @Override
    public boolean isConfidential() {
        return ProviderClient.isConfidential(url);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public boolean serves(String databaseId) {
        return databaseIds.contains(ALL_DATABASES) || databaseIds.stream().anyMatch(databaseId::equalsIgnoreCase);
    }

    @Override
    public Value.Struct describe() {
        return Value.Struct.builder()
                .put("name", Value.of(name))
                .put("type", Value.of("webhook"))
                .put("origin", Value.of(ProviderClient.origin(url)))
                .put("secretCount", Value.of(signer.secretCount()))
                .build();
    }

    @Override
    public Identity authenticate(String databaseId, String token) throws LoginException {
        if (!serves(databaseId)) {
            throw LoginException.rejected(
                    subject + " does not serve the database " + databaseId + " (see --webhook-database)");
        }
        ProviderClient.Response response = client.send(request(databaseId, token));
        Value.Struct json = response.json();
        if (response.status() == 401 || response.status() == 403) {
            throw rejection(json == null ? Value.Struct.EMPTY : json);
        }
        json = client.requireJson(response);
        if (json.get("authenticated").equals(Value.FALSE)
                || json.get("authenticate").equals(Value.FALSE)) {
            throw rejection(json);
        }
        if (!field(json, "authenticated", "authenticate").equals(Value.TRUE)) {
            throw invalid("authenticated", "true or false");
        }
        return identity(json);
    }

    private HttpRequest request(String databaseId, String token) {
        String body = Json.write(Value.Struct.builder()
                .put("databaseID", Value.of(databaseId))
                .put("appID", Value.of(databaseId)) // the name that older webhooks read
                .put("version", Value.of("1"))
                .put("provider", Value.of(name))
                .put("token", Value.of(token))
                .build());
        HttpRequest.Builder request = ProviderClient.newRequest(url)
                .header("Content-Type", "application/json")
                .header("Accept", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body));
        if (signer.secretCount() > 0) {
            request.header(WebhookSigner.HEADER, signer.sign(Instant.now(), body));
        }
        return request.build();
    }

    private LoginException rejection(Value.Struct json) {
        return new LoginException(Status.UNAUTHORIZED_401, subject + " rejected the token", clientInfo(json));
    }

    private String userId(Value.Struct json) throws LoginException {
        if (field(json, "userID", "userId") instanceof Value.Text(String id) && !id.isEmpty()) {
            return id;
        }
        throw invalid("userID", "a string that is not empty");
    }

    private Identity identity(Value.Struct json) throws LoginException {
        String userId = userId(json);
        if (!(json.get("permissions") instanceof Value.Struct permissions)) {
            throw invalid("permissions", "an object");
        }
        try {
            PermissionsTemplate template = PermissionsTemplate.namesSets(permissions)
                    ? PermissionsTemplate.parseWithoutClaims(permissions)
                    : null;
            return new Identity(
                    userId,
                    template == null ? Permissions.parse(permissions) : template.withEmptySets(),
                    lifetime(json),
                    metadata(json),
                    clientInfo(json),
                    null,
                    template != null && template.hasSets() ? template : null);
        } catch (IbidException e) {
            throw client.failure("responded with unusable permissions: " + e.getMessage());
        }
    }

    private Duration lifetime(Value.Struct json) throws LoginException {
        double seconds = switch (json.get("expirationSeconds")) {
            case Value.Int(long whole) -> (double) whole;
            case Value.Float(double fractional) -> fractional;
            default -> -1;
        };
        if (seconds < 0 || seconds > MAX_EXPIRATION_SECONDS) {
            throw invalid("expirationSeconds", "a number from 0 to " + MAX_EXPIRATION_SECONDS);
        }
        return Duration.ofSeconds((long) seconds);
    }

    private Value.Struct metadata(Value.Struct json) throws LoginException {
        return switch (field(json, "identityServiceMetadata", "identityServiceSignedInfo")) {
            case Value.Struct metadata -> metadata;
            case Value.Null absent -> Value.Struct.EMPTY;
            default -> throw invalid("identityServiceMetadata", "an object");
        };
    }

    private static Value clientInfo(Value.Struct json) {
        return field(json, "clientInfo", "userInfo");
    }

    /** Returns a field that has two spellings, or NULL if both are absent. */
    private static Value field(Value.Struct json, String name, String alias) {
        Value value = json.get(name);
        if (value instanceof Value.Missing || value instanceof Value.Null) {
            value = json.get(alias);
        }
        return value instanceof Value.Missing ? Value.NULL : value;
    }

    private LoginException invalid(String field, String expected) {
        return client.failure("responded without a valid \"" + field + "\", which must be " + expected);
    }
}
