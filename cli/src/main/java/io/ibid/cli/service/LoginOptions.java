package io.ibid.cli.service;

import static io.ibid.core.threshold.TransportThreshold.LOGIN_RESPONSE_MS;
import static io.ibid.core.threshold.TransportThreshold.PROVIDER_TIMEOUT_MS;

import io.ibid.cli.config.Secret;
import io.ibid.cli.options.PermissionsFile;
import io.ibid.core.error.IbidException;
import io.ibid.server.ServerOptions;
import io.ibid.server.auth.IdentityProvider;
import io.ibid.server.auth.NamedUserProvider;
import io.ibid.server.auth.OidcProvider;
import io.ibid.server.auth.WebhookProvider;
import io.ibid.server.auth.WebhookSigner;
import io.ibid.transfer.message.CommandFailure;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code serve} that configure how devices log in. */
final class LoginOptions {
    private static final Pattern BY_PROVIDER = Pattern.compile("([\\w.-]{1,64})=(.+)");

    @Option(
            names = "--auth-webhook",
            paramLabel = "PROVIDER=URL",
            description = "Let the service at URL decide the logins of devices that name PROVIDER. Repeatable.")
    private List<String> webhooks = new ArrayList<>();

    @Option(
            names = "--webhook-secret",
            paramLabel = "SECRET",
            description = "Sign requests to webhooks with this base64 secret. Repeat it while you rotate the secret.")
    @Secret
    private List<String> webhookSecrets = new ArrayList<>();

    @Option(
            names = "--webhook-database",
            paramLabel = "PROVIDER=ID",
            description =
                    "A database that the provider's webhook serves, or * for all if the webhook checks databaseID. Repeatable."
                            + " Default: the main database.")
    private List<String> webhookDatabases = new ArrayList<>();

    @Option(
            names = "--oidc-issuer",
            paramLabel = "PROVIDER=URL",
            description =
                    "Accept the tokens of an OpenID Connect issuer; needs --oidc-audience and --oidc-permissions. Repeatable.")
    private List<String> issuers = new ArrayList<>();

    @Option(
            names = "--oidc-audience",
            paramLabel = "PROVIDER=AUDIENCE",
            description =
                    "An audience of which the issuer's tokens must have one. {database} in it stands for the database's id. Repeatable.")
    private List<String> audiences = new ArrayList<>();

    @Option(
            names = "--oidc-audience-claim",
            paramLabel = "PROVIDER=CLAIM",
            description = "The claim that holds the audience, such as client_id. Default: aud.")
    private List<String> audienceClaims = new ArrayList<>();

    @Option(
            names = "--oidc-user-claim",
            paramLabel = "PROVIDER=CLAIM",
            description = "The claim that becomes the user id, such as oid. Default: sub.")
    private List<String> userClaims = new ArrayList<>();

    @Option(
            names = "--oidc-discovery",
            paramLabel = "PROVIDER=URL",
            description =
                    "The URL of the issuer's discovery document, or of its keys (JWKS). Default: the document below the issuer's URL.")
    private List<String> discoveryUrls = new ArrayList<>();

    @Option(
            names = "--oidc-permissions",
            paramLabel = "PROVIDER=FILE",
            description = "A JSON file of permissions whose rules may use the token's claims: _id.shop == {{shop}}.")
    private List<String> templates = new ArrayList<>();

    @Option(
            names = "--oidc-lifetime",
            paramLabel = "PROVIDER=SECONDS",
            description = "How long a login with the issuer's token lasts. Default: until the token expires.")
    private List<String> lifetimes = new ArrayList<>();

    @Option(
            names = "--auth-timeout",
            paramLabel = "SECONDS",
            description = "How long to wait for a webhook or an issuer. Default: 10.")
    private @Nullable Integer timeoutSeconds;

    @Option(
            names = "--auth-plain-http",
            description =
                    "Allow http for a webhook or an --oidc-discovery on another host. Whoever controls that network"
                            + " can forge logins.")
    private boolean allowsPlainHttp;

    @Option(
            names = "--dev-token",
            paramLabel = "T",
            description = "The token of development logins, which have every right. Default: without a provider,"
                    + " the one that the first start generates in ~/.ibid/dev-token.")
    @Secret
    private @Nullable String devToken;

    @Option(
            names = "--dev-permissions",
            paramLabel = "FILE",
            description = "For tests: the provider test accepts the token T:USER, where T is the --dev-token, and gives"
                    + " that user the permissions in this JSON file.")
    private @Nullable Path devPermissions;

    void configure(ServerOptions server, String mainDatabaseId) {
        if (devToken != null && devToken.isEmpty()) {
            throw CommandFailure.usage("--dev-token must not be empty");
        }
        List<IdentityProvider> providers = new ArrayList<>();
        try {
            providers.addAll(webhookProviders(mainDatabaseId));
            providers.addAll(oidcProviders(mainDatabaseId));
            if (!allowsPlainHttp) {
                providers.forEach(IdentityProvider::requireConfidential);
            }
            if (devPermissions != null) {
                if (devToken == null) {
                    throw CommandFailure.usage("--dev-permissions needs --dev-token");
                }
                providers.add(new NamedUserProvider(
                        devToken, mainDatabaseId, PermissionsFile.read("--dev-permissions", devPermissions)));
            }
        } catch (IbidException e) {
            throw CommandFailure.usage(String.valueOf(e.getMessage()));
        }
        server.developmentToken(devToken)
                .providers(providers)
                .providerTimeout(timeout())
                .allowsPlainProviders(allowsPlainHttp);
    }

    private List<WebhookProvider> webhookProviders(String mainDatabaseId) {
        if (webhooks.isEmpty() && !webhookSecrets.isEmpty()) {
            throw CommandFailure.usage("--webhook-secret needs --auth-webhook");
        }
        WebhookSigner signer = new WebhookSigner(webhookSecrets);
        Map<String, String> urlOf = byProvider("--auth-webhook", webhooks);
        Map<String, List<String>> databasesOf = allByProvider("--webhook-database", webhookDatabases);
        requireDeclared("--webhook-database", databasesOf.keySet(), "--auth-webhook", urlOf.keySet());
        return urlOf.entrySet().stream()
                .map(url -> new WebhookProvider(
                        url.getKey(),
                        url.getValue(),
                        signer,
                        timeout(),
                        databasesOf.getOrDefault(url.getKey(), List.of(mainDatabaseId))))
                .toList();
    }

    private List<OidcProvider> oidcProviders(String mainDatabaseId) {
        Map<String, String> issuerOf = byProvider("--oidc-issuer", issuers);
        Map<String, List<String>> audiencesOf = allByProvider("--oidc-audience", audiences);
        requireDeclared("--oidc-audience", audiencesOf.keySet(), "--oidc-issuer", issuerOf.keySet());
        Map<String, String> audienceClaimOf = ofIssuers("--oidc-audience-claim", audienceClaims, issuerOf.keySet());
        Map<String, String> userClaimOf = ofIssuers("--oidc-user-claim", userClaims, issuerOf.keySet());
        Map<String, String> discoveryOf = ofIssuers("--oidc-discovery", discoveryUrls, issuerOf.keySet());
        Map<String, String> templateOf = ofIssuers("--oidc-permissions", templates, issuerOf.keySet());
        Map<String, String> lifetimeOf = ofIssuers("--oidc-lifetime", lifetimes, issuerOf.keySet());
        List<OidcProvider> providers = new ArrayList<>();
        issuerOf.forEach((name, issuer) -> {
            List<String> accepted = audiencesOf.get(name);
            String template = templateOf.get(name);
            if (accepted == null || template == null) {
                throw CommandFailure.usage("--oidc-issuer " + name + " needs --oidc-audience " + name
                        + "=AUDIENCE and --oidc-permissions " + name + "=FILE");
            }
            OidcProvider.Options options = new OidcProvider.Options(
                    issuer,
                    discoveryOf.get(name),
                    accepted,
                    audienceClaimOf.getOrDefault(name, OidcProvider.DEFAULT_AUDIENCE_CLAIM),
                    userClaimOf.getOrDefault(name, OidcProvider.DEFAULT_USER_CLAIM),
                    mainDatabaseId,
                    PermissionsFile.read("--oidc-permissions", Path.of(template)),
                    lifetime(lifetimeOf.get(name)));
            providers.add(new OidcProvider(name, options, timeout()));
        });
        return providers;
    }

    private static @Nullable Duration lifetime(@Nullable String seconds) {
        if (seconds != null && !seconds.matches("[1-9]\\d{0,8}")) {
            throw CommandFailure.usage("--oidc-lifetime must be from 1 to 999999999 seconds, not " + seconds);
        }
        return seconds == null ? null : Duration.ofSeconds(Long.parseLong(seconds));
    }

    private Duration timeout() {
        if (timeoutSeconds == null) {
            return Duration.ofMillis(PROVIDER_TIMEOUT_MS.value());
        }
        long deviceWaits = Duration.ofMillis(LOGIN_RESPONSE_MS.value()).toSeconds();
        if (timeoutSeconds < 1 || timeoutSeconds >= deviceWaits) {
            throw CommandFailure.usage("--auth-timeout must be at least 1, and less than the " + deviceWaits
                    + " seconds for which a device waits");
        }
        return Duration.ofSeconds(timeoutSeconds);
    }

    private static Map<String, String> ofIssuers(String option, List<String> values, Set<String> issuerNames) {
        Map<String, String> byName = byProvider(option, values);
        requireDeclared(option, byName.keySet(), "--oidc-issuer", issuerNames);
        return byName;
    }

    private static void requireDeclared(
            String option, Set<String> names, String declaringOption, Set<String> declared) {
        for (String name : names) {
            if (!declared.contains(name)) {
                throw CommandFailure.usage(
                        option + " names the provider " + name + ", which has no " + declaringOption);
            }
        }
    }

    private static Map<String, String> byProvider(String option, List<String> values) {
        Map<String, String> byName = new LinkedHashMap<>();
        allByProvider(option, values).forEach((name, all) -> {
            if (all.size() > 1) {
                throw CommandFailure.usage(option + " names the provider " + name + " twice");
            }
            byName.put(name, all.getFirst());
        });
        return byName;
    }

    /** Groups values by provider. Errors do not quote a value, because a URL may contain a secret. */
    private static Map<String, List<String>> allByProvider(String option, List<String> values) {
        Map<String, List<String>> byName = new LinkedHashMap<>();
        for (String value : values) {
            Matcher pair = BY_PROVIDER.matcher(value);
            if (!pair.matches()) {
                throw CommandFailure.usage(
                        option
                                + " must start with PROVIDER=, where PROVIDER has up to 64 letters, digits, dots, hyphens and underscores");
            }
            byName.computeIfAbsent(pair.group(1), name -> new ArrayList<>()).add(pair.group(2));
        }
        return byName;
    }
}
