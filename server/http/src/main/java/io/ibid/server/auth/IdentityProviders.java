package io.ibid.server.auth;

import io.helidon.http.Headers;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.runtime.login.Logins;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The ways in which devices can log in to a server, or to one of its databases: providers, and development logins.
 * Immutable.
 */
public final class IdentityProviders {
    private final Map<String, IdentityProvider> byName;
    private final DevelopmentLogins development;
    private final boolean requiresCredentials;
    private final boolean isTokenDefault;

    /**
     * Creates the providers of the server's options.
     *
     * @param isLoopback whether the HTTP listener can be reached only from this machine
     * @throws IbidException if two providers have the same name
     */
    public IdentityProviders(List<IdentityProvider> providers, @Nullable String developmentToken, boolean isLoopback) {
        this(
                byName(providers),
                DevelopmentLogins.ofServer(developmentToken, !providers.isEmpty(), isLoopback),
                !providers.isEmpty(),
                /* isTokenDefault= */ false);
    }

    /** Returns the logins of a server whose options name none. The token applies until a database gets a provider. */
    public static IdentityProviders ofDefaultToken(String token) {
        DevelopmentLogins development =
                DevelopmentLogins.ofServer(token, /* hasProviders= */ false, /* isLoopback= */ false);
        return new IdentityProviders(
                Map.of(), development, /* requiresCredentials= */ false, /* isTokenDefault= */ true);
    }

    private IdentityProviders(
            Map<String, IdentityProvider> byName,
            DevelopmentLogins development,
            boolean requiresCredentials,
            boolean isTokenDefault) {
        this.isTokenDefault = isTokenDefault;
        this.byName = byName;
        this.development = development;
        this.requiresCredentials = requiresCredentials;
    }

    private static Map<String, IdentityProvider> byName(List<IdentityProvider> providers) {
        Map<String, IdentityProvider> byName = new LinkedHashMap<>();
        for (IdentityProvider provider : providers) {
            if (provider.name().equals(Logins.DEVELOPMENT) || byName.put(provider.name(), provider) != null) {
                throw new IbidException(
                        ErrorCode.VALIDATION,
                        "the provider name \"" + provider.name()
                                + "\" is already in use; give each provider its own name");
            }
        }
        return byName;
    }

    /**
     * Returns the providers of a database that has some of its own.
     *
     * @param keepsServers whether the server's providers and development token apply too, unless the database has its
     *     own of the same name
     */
    IdentityProviders withOwn(List<IdentityProvider> own, @Nullable String ownToken, boolean keepsServers) {
        Map<String, IdentityProvider> all = new LinkedHashMap<>(keepsServers ? byName : Map.of());
        if (ownToken != null && all.get(NamedUserProvider.NAME) instanceof NamedUserProvider named) {
            all.put(named.name(), named.withToken(ownToken));
        }
        all.putAll(byName(own));
        boolean usesServersToken = keepsServers && ownToken == null && development.token() != null && !isTokenDefault;
        return new IdentityProviders(
                all,
                usesServersToken ? development : DevelopmentLogins.ofDatabase(ownToken),
                requiresCredentials || !own.isEmpty(),
                /* isTokenDefault= */ false);
    }

    /** Returns the server's logins for a further database, which the server's development token does not open. */
    IdentityProviders withoutToken() {
        return development.token() == null
                ? this
                : new IdentityProviders(
                        byName, DevelopmentLogins.ofDatabase(null), requiresCredentials, /* isTokenDefault= */ false);
    }

    /** Returns whether the server or the database has a provider, so that no peer may sync without a credential. */
    boolean requiresCredentials() {
        return requiresCredentials;
    }

    DevelopmentLogins development() {
        return development;
    }

    /** Returns whether the development token is what this provider accepts, so that its logins end with that token. */
    boolean usesDevelopmentToken(String providerName) {
        return providerName.equals(Logins.DEVELOPMENT) || byName.get(providerName) instanceof NamedUserProvider;
    }

    Identity authenticate(
            String providerName, String databaseId, String token, Headers request, ProviderFailures failures)
            throws LoginException {
        if (providerName.equals(Logins.DEVELOPMENT)) {
            return development.authenticate(token, request);
        }
        IdentityProvider provider = byName.get(providerName);
        if (provider == null) {
            throw LoginException.unknownProvider(
                    providerName,
                    byName.isEmpty()
                            ? "none (see --auth-webhook and --oidc-issuer)"
                            : String.join(", ", byName.keySet()));
        }
        return failures.authenticate(provider, databaseId, token);
    }

    /** Returns the providers of OpenID Connect that serve the database. */
    List<OidcProvider> issuersOf(String databaseId) {
        return byName.values().stream()
                .filter(provider -> provider instanceof OidcProvider && provider.serves(databaseId))
                .map(OidcProvider.class::cast)
                .toList();
    }

    /** Describes the providers that serve the database, without secrets. */
    List<Value.Struct> describe(String databaseId) {
        List<Value.Struct> rows = new ArrayList<>();
        byName.values().stream()
                .filter(provider -> provider.serves(databaseId))
                .forEach(provider -> rows.add(provider.describe()));
        if (development.isEnabled()) {
            rows.add(development.describe());
        }
        return rows;
    }
}
