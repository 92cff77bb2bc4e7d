package io.ibid.runtime.diagnosis;

import io.ibid.core.auth.SetLimit;
import io.ibid.core.env.PeerKey;
import io.ibid.core.value.Value;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One reason why something does not sync.
 *
 * @param message one sentence
 * @param peer the remote peer concerned; null if that is this peer itself, or unknown
 * @param ownRemedy replaces the remedy of the cause
 * @param detail the technical cause, which the message leaves out
 */
public record Finding(
        Cause cause,
        String message,
        @Nullable PeerKey peer,
        @Nullable String address,
        @Nullable String collection,
        @Nullable String ownRemedy,
        @Nullable String detail) {

    Finding(
            Cause cause,
            String message,
            @Nullable PeerKey peer,
            @Nullable String address,
            @Nullable String collection) {
        this(cause, message, peer, address, collection, null, null);
    }

    public Finding(Cause cause, String message) {
        this(cause, message, null, null, null);
    }

    /** @param collection the one that the set reads; a device does not know it */
    public static Finding ofSet(
            SetLimit limit, String set, String userId, @Nullable String collection, @Nullable String detail) {
        Cause cause = switch (limit) {
            case CREDENTIAL -> Cause.SET_EXCEEDS_CREDENTIAL;
            case ONLY_CREDENTIAL, SERVER -> Cause.SET_TRUNCATED;
            case SKIPPED -> Cause.SET_VALUES_SKIPPED;
        };
        return new Finding(cause, limit.describe(set, userId), null, null, collection, limit.remedy(), detail);
    }

    Finding withPeer(@Nullable PeerKey other) {
        return new Finding(cause, message, other, address, collection, ownRemedy, detail);
    }

    Finding withCollection(String other) {
        return new Finding(cause, message, peer, address, other, ownRemedy, detail);
    }

    Finding withMessage(String other) {
        return new Finding(cause, other, peer, address, collection, ownRemedy, detail);
    }

    Finding withRemedy(String other) {
        return new Finding(cause, message, peer, address, collection, other, detail);
    }

    Finding withDetail(String other) {
        return new Finding(cause, message, peer, address, collection, ownRemedy, other);
    }

    /**
     * Returns an id that stays the same while the finding lasts, so that an observer can tell new findings from old
     * ones.
     */
    String id() {
        // Refused subscriptions, documents, the sets of users, and a driver's problems of one kind, differ only in
        // their messages.
        boolean differsByMessage = (ownRemedy != null && cause != Cause.PERMISSION_DENIED)
                || cause == Cause.SUBSCRIPTION_REFUSED
                || cause == Cause.MANY_WRITERS
                || cause == Cause.SET_FAILING;
        String variant = differsByMessage ? Integer.toHexString(message.hashCode()) : null;
        return Stream.of(cause.code(), peer, address, collection, variant)
                .filter(Objects::nonNull)
                .map(Object::toString)
                .collect(Collectors.joining("/"));
    }

    /** Returns the finding in the form of a row of {@code system:sync_diagnosis}. */
    public Value.Struct row() {
        return Value.Struct.builder()
                .put("_id", Value.of(id()))
                .put("cause", Value.of(cause.code()))
                .put("peer", textOrNull(peer))
                .put("address", textOrNull(address))
                .put("collection", textOrNull(collection))
                .put("message", Value.of(message))
                .put("detail", textOrNull(detail))
                .put("remedy", Value.of(ownRemedy == null ? cause.remedy() : ownRemedy))
                .build();
    }

    private static Value textOrNull(@Nullable Object value) {
        return value == null ? Value.NULL : Value.of(value.toString());
    }
}
