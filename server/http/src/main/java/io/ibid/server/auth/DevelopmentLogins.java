package io.ibid.server.auth;

import static io.ibid.server.threshold.ServerThreshold.LOGIN_LIFE_MS;

import io.helidon.http.Header;
import io.helidon.http.Headers;
import io.ibid.core.auth.Permissions;
import io.ibid.core.value.Sha256;
import io.ibid.core.value.Value;
import io.ibid.runtime.login.Logins;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Base64;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Development logins, which grant every right. With a development token, a device must present that token. Without one,
 * any token is accepted, but only while the server has no provider and the request can only have come from this
 * machine. Only servers that tests and benchmarks embed run so; every command and SDK sets a token or a provider.
 * Thread-safe.
 */
final class DevelopmentLogins {
    static final String USER_ID = "development";
    /** The {@link #fingerprint} of a server that accepts any token. */
    static final String ANY_TOKEN = "any";

    private static final Pattern FORWARDING_HEADER = Pattern.compile(
            "via|(x-)?(original-)?forwarded(-.*)?|.*-(real|client|connecting)-ip|x-envoy-external-address");
    private static final Pattern LOCAL_ORIGIN =
            Pattern.compile("[a-z]+://(([a-z0-9_-]+\\.)*localhost|127(\\.\\d{1,3}){3}|\\[::1])(:\\d+)?/?");

    private final @Nullable String token;
    /** Why the configuration forbids logins without a development token, or null if it allows them. */
    private final @Nullable String exposure;

    /** Whether the operator has configured these logins for one database, and not by the server's options. */
    private final boolean isOfDatabase;

    private DevelopmentLogins(@Nullable String token, @Nullable String exposure, boolean isOfDatabase) {
        this.token = token;
        this.exposure = exposure;
        this.isOfDatabase = isOfDatabase;
    }

    static DevelopmentLogins ofServer(@Nullable String token, boolean hasProviders, boolean isLoopback) {
        String exposure = hasProviders
                ? "this server has an authentication provider"
                : isLoopback ? null : "this server listens beyond loopback";
        return new DevelopmentLogins(token, exposure, false);
    }

    /**
     * Returns the development logins of a database to which the server's token does not apply. Such a database never
     * accepts arbitrary tokens.
     */
    static DevelopmentLogins ofDatabase(@Nullable String token) {
        return new DevelopmentLogins(token, "this database has no development token", true);
    }

    @Nullable
    String token() {
        return token;
    }

    boolean isEnabled() {
        return token != null || exposure == null;
    }

    Value.Struct describe() {
        return Value.Struct.builder()
                .put("name", Value.of(Logins.DEVELOPMENT))
                .put("type", Value.of("development"))
                .put("requiresToken", Value.of(token != null))
                .build();
    }

    Identity authenticate(String presented, Headers request) throws LoginException {
        String rejection = rejection(request);
        if (rejection != null) {
            throw LoginException.rejected(rejection);
        }
        if (token != null && !MessageDigest.isEqual(utf8(presented), utf8(token))) {
            throw LoginException.rejected(
                    "the token does not match the " + (isOfDatabase ? "database's" : "server's") + " --dev-token");
        }
        Duration lifetime = Duration.ofMillis(LOGIN_LIFE_MS.value());
        return new Identity(USER_ID, Permissions.ALL, lifetime, Value.Struct.EMPTY, Value.Struct.EMPTY, null, null);
    }

    /** Returns why this request may neither make nor use a development login, or null if it may. */
    @Nullable
    String rejection(Headers request) {
        if (token != null) {
            return null;
        }
        String cause = exposure != null ? exposure : remoteOrigin(request);
        return cause == null
                ? null
                : "development logins are refused because " + cause
                        + (isOfDatabase ? "; run providers set" : "; start the server")
                        + " with --dev-token and present that token, or log in with a provider";
    }

    private static @Nullable String remoteOrigin(Headers request) {
        for (Header header : request) {
            String name = header.headerName().lowerCase();
            if (FORWARDING_HEADER.matcher(name).matches()) {
                return "the request came through a proxy (it has a forwarding header)";
            }
            if (name.equals("origin")
                    && !LOCAL_ORIGIN
                            .matcher(header.get().toLowerCase(Locale.ROOT))
                            .matches()) {
                return "the request came from a web page of another host";
            }
        }
        return null;
    }

    /**
     * Returns a fingerprint of the configuration, so that its logins become invalid when it changes.
     *
     * @param secret keeps a reader of the fingerprint from guessing the token
     */
    String fingerprint(byte[] secret) {
        if (token == null) {
            return exposure == null ? ANY_TOKEN : "disabled";
        }
        MessageDigest digest = Sha256.digest();
        digest.update(secret);
        return Base64.getEncoder().encodeToString(digest.digest(utf8(token)));
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
