package io.ibid.server.auth;

import static io.ibid.server.threshold.ServerThreshold.LOGIN_LIFE_MS;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;

/**
 * Lets an app's tests log in as any user, under the app's permissions. A token is the development token, a colon, and
 * either the user's id or a JSON object of claims. The development token grants every right anyway, so its holder gains
 * nothing here.
 */
public final class NamedUserProvider implements IdentityProvider {
    static final String NAME = "test";
    private static final String USER_CLAIM = OidcProvider.DEFAULT_USER_CLAIM;

    private final String prefix;
    private final String databaseId;
    private final PermissionsTemplate template;

    /**
     * Creates the provider of one database.
     *
     * @param permissions see {@link PermissionsTemplate}
     * @throws IbidException if the permissions are invalid
     */
    public NamedUserProvider(String developmentToken, String databaseId, Value.Struct permissions) {
        this(developmentToken, databaseId, parse(permissions));
    }

    private NamedUserProvider(String developmentToken, String databaseId, PermissionsTemplate template) {
        this.prefix = developmentToken + ":";
        this.databaseId = databaseId;
        this.template = template;
    }

    /** Returns the provider of a database whose own development token replaces the server's. */
    NamedUserProvider withToken(String developmentToken) {
        return new NamedUserProvider(developmentToken, databaseId, template);
    }

    private static PermissionsTemplate parse(Value.Struct permissions) {
        try {
            return PermissionsTemplate.parse(permissions);
        } catch (IbidException e) {
            throw new IbidException(ErrorCode.VALIDATION, "cannot use --dev-permissions: " + e.getMessage(), e);
        }
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public boolean serves(String databaseId) {
        return this.databaseId.equals(databaseId);
    }

    @Override
    public Value.Struct describe() {
        return Value.Struct.builder()
                .put("name", Value.of(NAME))
                .put("type", Value.of("development"))
                .put("requiresToken", Value.TRUE)
                .build();
    }

    @Override
    public Identity authenticate(String databaseId, String token) throws LoginException {
        if (!serves(databaseId)) {
            throw rejected("it serves only the server's main database");
        }
        String presented = token.substring(0, Math.min(token.length(), prefix.length()));
        if (!MessageDigest.isEqual(
                presented.getBytes(StandardCharsets.UTF_8), prefix.getBytes(StandardCharsets.UTF_8))) {
            throw rejected("it must begin with the --dev-token and a colon");
        }
        try {
            Value.Struct claims = claims(token.substring(prefix.length()));
            if (!(claims.get(USER_CLAIM) instanceof Value.Text(String userId)) || userId.isEmpty()) {
                throw rejected("it must name a user after the colon, by an id or by the claim " + USER_CLAIM);
            }
            PermissionsTemplate ofUser = template.withClaims(claims);
            return new Identity(
                    userId,
                    ofUser.withEmptySets(),
                    Duration.ofMillis(LOGIN_LIFE_MS.value()),
                    Value.Struct.EMPTY,
                    Value.NULL,
                    null,
                    ofUser.hasSets() ? ofUser : null);
        } catch (IbidException e) {
            throw rejected(String.valueOf(e.getMessage()));
        }
    }

    private static Value.Struct claims(String user) {
        return user.startsWith("{")
                ? (Value.Struct) Json.parse(user)
                : Value.Struct.EMPTY.with(USER_CLAIM, Value.of(user));
    }

    private static LoginException rejected(String reason) {
        return LoginException.rejected("provider \"" + NAME + "\" rejected the token: " + reason);
    }
}
