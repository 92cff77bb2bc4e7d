package io.ibid.server.auth;

import io.helidon.http.Headers;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.peer.transport.login.Logins;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The ways in which devices can log in to a server: its providers, and development logins. Thread-safe. */
public final class IdentityProviders {
    private final Map<String, IdentityProvider> byName = new LinkedHashMap<>();
    private final DevelopmentLogins development;

    /**
     * @param isLoopback whether the HTTP listener can be reached from this machine only
     * @throws IbidException when two providers have the same name
     */
    public IdentityProviders(List<IdentityProvider> providers, @Nullable String developmentToken, boolean isLoopback) {
        for (IdentityProvider provider : providers) {
            if (provider.name().equals(Logins.DEVELOPMENT) || byName.put(provider.name(), provider) != null) {
                throw new IbidException(
                        ErrorCode.VALIDATION,
                        "the provider name \"" + provider.name()
                                + "\" is already in use; give each provider its own name");
            }
        }
        this.development = new DevelopmentLogins(developmentToken, !providers.isEmpty(), isLoopback);
    }

    /** Whether a provider is configured, so that no peer may sync without a credential. */
    boolean requiresCredentials() {
        return !byName.isEmpty();
    }

    DevelopmentLogins development() {
        return development;
    }

    Identity authenticate(String providerName, String databaseId, String token, Headers request) throws LoginException {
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
        return provider.authenticate(databaseId, token);
    }

    /** {@code {providers: [...]}}, without secrets. */
    public Value.Struct describe() {
        List<Value> rows = new ArrayList<>();
        byName.values().forEach(provider -> rows.add(provider.describe()));
        if (development.isEnabled()) {
            rows.add(development.describe());
        }
        return Value.Struct.builder().put("providers", new Value.Array(rows)).build();
    }
}
