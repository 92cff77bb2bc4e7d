package io.ibid.cli.admin;

import io.ibid.cli.config.SmallFile;
import io.ibid.cli.options.PermissionsFile;
import io.ibid.core.value.Value;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.FileErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code ./ibid providers set}. They have the names of their counterparts in {@code serve}. */
final class ProviderOptions {
    @Option(
            names = {"--auth-webhook", "--webhook"},
            paramLabel = "URL",
            description = "Let the service at URL decide the logins.")
    private @Nullable String webhook;

    @Option(
            names = "--webhook-secret",
            paramLabel = "SECRET",
            description = "Sign the requests with this base64 secret. Repeat it while you rotate the secret.")
    private List<String> secrets = new ArrayList<>();

    @Option(
            names = "--webhook-secret-file",
            paramLabel = "FILE",
            description = "A file that holds such secrets, one per line.")
    private @Nullable Path secretFile;

    @Option(
            names = "--oidc-issuer",
            paramLabel = "URL",
            description =
                    "Accept the tokens of an OpenID Connect issuer; needs --oidc-audience and --oidc-permissions.")
    private @Nullable String issuer;

    @Option(
            names = "--oidc-audience",
            paramLabel = "AUDIENCE",
            description = "An audience of which the tokens must have one. Repeatable.")
    private List<String> audiences = new ArrayList<>();

    @Option(
            names = "--oidc-audience-claim",
            paramLabel = "CLAIM",
            description = "The claim that holds the audience. Default: aud.")
    private @Nullable String audienceClaim;

    @Option(
            names = "--oidc-user-claim",
            paramLabel = "CLAIM",
            description = "The claim that becomes the user id. Default: sub.")
    private @Nullable String userClaim;

    @Option(
            names = "--oidc-discovery",
            paramLabel = "URL",
            description =
                    "The URL of the discovery document, or of the keys (JWKS). Default: the document below the issuer's URL.")
    private @Nullable String discoveryUrl;

    @Option(
            names = "--oidc-permissions",
            paramLabel = "FILE",
            description = "A JSON file of permissions whose rules may use the token's claims: _id.shop == {{shop}}.")
    private @Nullable Path permissions;

    @Option(
            names = "--oidc-lifetime",
            paramLabel = "SECONDS",
            description = "How long a login lasts. Default: until the token expires.")
    private @Nullable Long lifetimeSeconds;

    @Option(
            names = "--dev-token",
            paramLabel = "T",
            description = "The token of development logins, which have every right. Takes no name.")
    private @Nullable String developmentToken;

    @Option(names = "--dev-token-file", paramLabel = "FILE", description = "A file that holds that token.")
    private @Nullable Path developmentTokenFile;

    /** Returns how many types of providers the given options belong to. */
    long typeCount() {
        return Stream.of(isWebhook(), isOidc(), isDevelopment())
                .filter(isGiven -> isGiven)
                .count();
    }

    private boolean isWebhook() {
        return webhook != null || !secrets.isEmpty() || secretFile != null;
    }

    private boolean isOidc() {
        return !audiences.isEmpty()
                || Stream.of(issuer, audienceClaim, userClaim, discoveryUrl, permissions, lifetimeSeconds)
                        .anyMatch(Objects::nonNull);
    }

    boolean isDevelopment() {
        return developmentToken != null || developmentTokenFile != null;
    }

    /** Returns the definition of the provider, without its name. */
    Value.Struct definition() {
        return isWebhook() ? webhook() : isOidc() ? oidc() : development();
    }

    private Value.Struct webhook() {
        if (webhook == null) {
            throw CommandFailure.usage("a webhook's secret needs --auth-webhook URL");
        }
        return Value.Struct.builder()
                .put("type", Value.of("webhook"))
                .put("url", Value.of(webhook))
                .put(
                        "secret",
                        list(Stream.concat(secrets.stream(), read("--webhook-secret-file", secretFile).stream())
                                .toList()))
                .build();
    }

    private Value.Struct oidc() {
        if (issuer == null || audiences.isEmpty() || permissions == null) {
            throw CommandFailure.usage(
                    "an OpenID Connect provider needs --oidc-issuer, --oidc-audience and --oidc-permissions");
        }
        return Value.Struct.builder()
                .put("type", Value.of("oidc"))
                .put("issuer", Value.of(issuer))
                .put("audience", list(audiences))
                .put("audienceClaim", ResourceCommand.textOrNull(audienceClaim))
                .put("userClaim", ResourceCommand.textOrNull(userClaim))
                .put("discoveryUrl", ResourceCommand.textOrNull(discoveryUrl))
                .put("permissions", PermissionsFile.read("--oidc-permissions", permissions))
                .put("lifetimeSeconds", lifetimeSeconds == null ? Value.NULL : Value.of((long) lifetimeSeconds))
                .build();
    }

    private Value.Struct development() {
        List<String> tokens = Stream.concat(
                        Stream.ofNullable(developmentToken), read("--dev-token-file", developmentTokenFile).stream())
                .toList();
        if (tokens.size() > 1) {
            throw CommandFailure.usage(
                    "give one development token, with --dev-token or as the only line of --dev-token-file");
        }
        return Value.Struct.builder()
                .put("type", Value.of("development"))
                .put("token", Value.of(tokens.getFirst()))
                .build();
    }

    private static List<String> read(String option, @Nullable Path file) {
        try {
            List<String> values = file == null ? List.of() : SmallFile.secrets(file);
            if (file != null && values.isEmpty()) {
                throw CommandFailure.usage(option + " " + file + " is empty");
            }
            return values;
        } catch (IOException e) {
            throw CommandFailure.usage(option + " " + file + " cannot be read: " + FileErrors.reason(e));
        }
    }

    private static Value list(List<String> texts) {
        return new Value.Array(texts.stream().<Value>map(Value::of).toList());
    }
}
