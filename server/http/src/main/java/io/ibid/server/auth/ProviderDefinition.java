package io.ibid.server.auth;

import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.runtime.login.Logins;
import io.ibid.server.http.Fields;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/** A login provider that the operator has given one database, parsed from the JSON in which it is sent and stored. */
sealed interface ProviderDefinition {
    Pattern NAME = Pattern.compile("\\w[\\w.-]{0,63}");
    long LIFETIME_SECONDS_MAX = 999_999_999;

    String name();

    /** A webhook or an issuer. */
    record External(IdentityProvider provider) implements ProviderDefinition {
        @Override
        public String name() {
            return provider.name();
        }
    }

    /** The token of development logins. */
    record Development(String token) implements ProviderDefinition {
        @Override
        public String name() {
            return Logins.DEVELOPMENT;
        }

        /** Omits the token, which is secret. */
        @Override
        public String toString() {
            return name();
        }
    }

    /**
     * Parses a definition, and makes no request.
     *
     * @throws IbidException naming the invalid field, and never quoting a secret
     */
    static ProviderDefinition parse(Value.Struct json, String databaseId, Duration timeout) {
        Fields fields = new Fields(json);
        return switch (fields.text("type")) {
            case "webhook" -> new External(webhook(fields, timeout));
            case "oidc" -> new External(oidc(fields, databaseId, timeout));
            case "development" -> development(fields);
            default -> throw Fields.invalid("\"type\" must be webhook, oidc or development");
        };
    }

    private static WebhookProvider webhook(Fields fields, Duration timeout) {
        fields.allowOnly("type", "name", "url", "secret");
        return new WebhookProvider(
                nameIn(fields), fields.text("url"), new WebhookSigner(fields.texts("secret")), timeout);
    }

    private static OidcProvider oidc(Fields fields, String databaseId, Duration timeout) {
        fields.allowOnly(
                "type",
                "name",
                "issuer",
                "discoveryUrl",
                "audience",
                "audienceClaim",
                "userClaim",
                "permissions",
                "lifetimeSeconds");
        List<String> audiences = fields.texts("audience");
        if (audiences.isEmpty() || audiences.contains("")) {
            throw Fields.invalid("\"audience\" must be a string that is not empty, or a list of them");
        }
        long seconds = fields.number("lifetimeSeconds", 1, LIFETIME_SECONDS_MAX, 0);
        OidcProvider.Options options = new OidcProvider.Options(
                fields.text("issuer"),
                fields.optionalText("discoveryUrl"),
                audiences,
                Objects.requireNonNullElse(fields.optionalText("audienceClaim"), OidcProvider.DEFAULT_AUDIENCE_CLAIM),
                Objects.requireNonNullElse(fields.optionalText("userClaim"), OidcProvider.DEFAULT_USER_CLAIM),
                databaseId,
                fields.object("permissions"),
                seconds == 0 ? null : Duration.ofSeconds(seconds));
        return new OidcProvider(nameIn(fields), options, timeout);
    }

    private static Development development(Fields fields) {
        fields.allowOnly("type", "token");
        if (fields.text("token").isEmpty()) {
            throw Fields.invalid("\"token\" must not be empty");
        }
        return new Development(fields.text("token"));
    }

    private static String nameIn(Fields fields) {
        String name = fields.text("name");
        if (!NAME.matcher(name).matches() || name.equals(Logins.DEVELOPMENT)) {
            throw Fields.invalid(
                    "\"name\" must have 1 to 64 letters, digits, dots, hyphens or underscores, must not begin with"
                            + " a dot or a hyphen, and must not be " + Logins.DEVELOPMENT);
        }
        return name;
    }
}
