package io.ibid.server.auth;

import static io.ibid.server.threshold.ServerThreshold.API_KEYS;

import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.statement.BlockingLocalState;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Refusal;
import io.ibid.server.routing.Principal;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** The API keys of one database. They are stored in its local state, and verified against a copy in memory. Thread-safe. */
public final class ApiKeys implements AutoCloseable {
    private static final String NAMESPACE = "api_keys";

    private final BlockingLocalState state;
    private final InstantSource clock;
    private final SecureRandom random = new SecureRandom();
    private final Map<String, IssuedKey> byHash = new ConcurrentHashMap<>();
    /** Held while a key is created or revoked. */
    private final ReentrantLock changes = new ReentrantLock();

    /**
     * A key that was just created.
     *
     * @param secret the key itself, which is not stored
     */
    public record Created(IssuedKey key, String secret) {}

    public ApiKeys(OpenDatabase database, InstantSource clock) {
        this.state = database.localState();
        this.clock = clock;
        for (Value stored : state.list(NAMESPACE).values()) {
            IssuedKey key = IssuedKey.decode(stored);
            byHash.put(key.hash(), key);
        }
    }

    /**
     * Creates a key, durably.
     *
     * @throws Refusal 409 if the name is taken, or the database has too many keys
     */
    public Created create(KeyRequest request) {
        String secret = ApiKey.generate(random);
        Instant now = clock.instant().truncatedTo(ChronoUnit.SECONDS);
        IssuedKey key = new IssuedKey(
                request.name(), request.role(), request.permissions(), now, request.expiresAt(), hash(secret));
        changes.lock();
        try {
            String problem = "cannot create the API key " + key.name() + ": ";
            if (named(key.name()).isPresent()) {
                throw Failure.conflict(problem + "a key of this name exists; revoke it or choose another name")
                        .refusal();
            }
            if (API_KEYS.isReachedBy(byHash.size())) {
                throw Failure.conflict(problem + "a database may have " + API_KEYS.value() + " keys; revoke one first")
                        .refusal();
            }
            state.put(NAMESPACE, key.name(), key.encode());
            byHash.put(key.hash(), key);
            return new Created(key, secret);
        } finally {
            changes.unlock();
        }
    }

    /** All keys, expired ones too, ordered by name. */
    public List<IssuedKey> list() {
        return byHash.values().stream()
                .sorted(Comparator.comparing(IssuedKey::name))
                .toList();
    }

    /** The time until the first key expires: negative while an expired key is not revoked, and infinite if no key expires. */
    public double secondsToFirstExpiry() {
        return byHash.values().stream()
                .map(IssuedKey::expiresAt)
                .filter(Objects::nonNull)
                .mapToDouble(expiry ->
                        (double) Duration.between(clock.instant(), expiry).toSeconds())
                .min()
                .orElse(Double.POSITIVE_INFINITY);
    }

    /**
     * Removes a key, durably. Its principals become invalid.
     *
     * @param nameOrKey the key itself serves whoever has found it leaked, and does not know its name
     * @throws Refusal 404
     */
    public IssuedKey revoke(String nameOrKey) {
        changes.lock();
        try {
            IssuedKey key = named(nameOrKey)
                    .or(() -> Optional.ofNullable(byHash.get(hash(nameOrKey))))
                    .orElseThrow(() -> notFound(nameOrKey));
            state.remove(NAMESPACE, key.name());
            byHash.remove(key.hash());
            return key;
        } finally {
            changes.unlock();
        }
    }

    /** The message goes into the audit log. */
    private static Refusal notFound(String nameOrKey) {
        return Failure.notFound(
                        ApiKey.resemblesKey(nameOrKey)
                                ? "cannot revoke the API key: this database has no such key"
                                : "cannot revoke the API key " + nameOrKey + ": this database has no key of that name")
                .refusal();
    }

    private Optional<IssuedKey> named(String name) {
        return byHash.values().stream().filter(key -> key.name().equals(name)).findAny();
    }

    /**
     * The principal of a key; null if the text is no key of this database.
     *
     * @throws Refusal 401 if the key has expired
     */
    public @Nullable Principal verify(String secret) {
        // The time of this lookup depends only on the hash, which reveals nothing about a key.
        IssuedKey key = byHash.get(hash(secret));
        if (key == null) {
            return null;
        }
        if (key.isExpiredAt(clock.instant())) {
            throw Failure.unauthorized("the API key " + key.name() + " expired at " + key.expiresAt())
                    .refusal();
        }
        return new Principal(
                "key:" + key.name(),
                key.role(),
                key.effectivePermissions(),
                () -> byHash.containsKey(key.hash()) && !key.isExpiredAt(clock.instant()));
    }

    private static String hash(String secret) {
        return HexFormat.of().formatHex(ApiKey.sha256(secret));
    }

    /** Invalidates the principals of all keys. The stored keys stay. */
    @Override
    public void close() {
        byHash.clear();
    }
}
