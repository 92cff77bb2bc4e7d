package io.ibid.server.auth;

import io.helidon.common.uri.UriQuery;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.runtime.statement.AccessRules;
import java.math.BigInteger;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of {@code GET /api/v5/auth/permissions}.
 *
 * @param id the document to check; never without a collection
 * @param claims asks for a new login by OpenID Connect, in place of the known ones
 */
record PermissionsRequest(
        String user,
        @Nullable String provider,
        @Nullable PeerKey device,
        @Nullable String collection,
        @Nullable DocumentId id,
        Value.@Nullable Struct claims) {
    private static final List<String> NAMES = List.of("user", "collection", "id", "provider", "peerKey", "claims");

    PermissionsRequest {
        if (user.isEmpty()) {
            throw invalid("the parameter user is missing");
        }
        if (id != null && collection == null) {
            throw invalid("the parameter id needs the parameter collection");
        }
        if (claims != null && device != null) {
            throw invalid("the parameter claims describes a new login, which has no peerKey");
        }
        if (collection != null
                && (collection.startsWith("system:")
                        || AccessRules.collections().containsKey(collection))) {
            throw invalid("access to " + collection + " does not follow from a user's rules");
        }
    }

    /** @throws IbidException {@code validation/invalid}, naming the parameter that is wrong */
    static PermissionsRequest parse(UriQuery query) {
        for (String name : query.names()) {
            if (!NAMES.contains(name)) {
                throw invalid("unknown parameter \"" + name + "\"; expected " + String.join(", ", NAMES));
            }
        }
        return new PermissionsRequest(
                Objects.requireNonNullElse(parameter(query, "user", text -> text), ""),
                parameter(query, "provider", text -> text),
                parameter(query, "peerKey", PeerKey::parse),
                parameter(query, "collection", text -> text),
                parameter(query, "id", PermissionsRequest::parseId),
                parameter(query, "claims", PermissionsRequest::parseClaims));
    }

    private static <T> @Nullable T parameter(UriQuery query, String name, Function<String, T> parser) {
        if (!query.contains(name)) {
            return null;
        }
        List<String> values = query.all(name);
        if (values.size() != 1 || values.getFirst().isEmpty()) {
            throw invalid("the parameter " + name + " must have one value");
        }
        try {
            return parser.apply(values.getFirst());
        } catch (IbidException | IllegalArgumentException e) {
            throw invalid("the parameter " + name + " is invalid: " + e.getMessage());
        }
    }

    /** A text that begins like JSON must be JSON, so that a mistyped object is not checked as a string. */
    private static DocumentId parseId(String text) {
        boolean isInteger = text.matches("0|-?[1-9][0-9]{0,18}") && new BigInteger(text).bitLength() < Long.SIZE;
        boolean isJson = isInteger || text.matches("(?s)true|false|\\s*[\\[{\"].*");
        return DocumentId.of(isJson ? Json.parse(text) : Value.of(text));
    }

    private static Value.Struct parseClaims(String text) {
        if (Json.parse(text) instanceof Value.Struct claims) {
            return claims;
        }
        throw new IbidException(ErrorCode.VALIDATION, "it must be a JSON object");
    }

    boolean selectsProvider(String name) {
        return provider == null || provider.equals(name);
    }

    boolean selectsDevice(PeerKey key) {
        return device == null || device.equals(key);
    }

    static IbidException invalid(String cause) {
        return new IbidException(ErrorCode.VALIDATION, "cannot show the permissions: " + cause);
    }
}
