package io.ibid.server.auth;

import static io.ibid.core.threshold.TransportThreshold.KEY_USE_CLOSE_MS;
import static io.ibid.core.threshold.TransportThreshold.KEY_USE_SAVE_MS;
import static io.ibid.server.threshold.ServerThreshold.API_KEYS;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.LocalState;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.statement.BlockingLocalState;
import io.ibid.server.backup.RestoreHold;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Rejection;
import io.ibid.server.routing.Principal;
import io.ibid.server.routing.Role;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The API keys of one database. They are stored in its local state, and verified against a copy in memory. Thread-safe.
 *
 * <p>No key outlives the key that created it: it expires no later, and is revoked together with it. No key has more
 * rights than its creator either, because only an unrestricted administrator creates keys.
 */
public final class ApiKeys implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ApiKeys.class);
    static final String NAMESPACE = "api_keys";
    private static final String PRINCIPAL_PREFIX = "key:";

    private final BlockingLocalState state;
    private final RestoreHold hold;
    private final boolean isReplicated;
    private final InstantSource clock;
    private final SecureRandom random = new SecureRandom();
    /**
     * The keys by hash. A revoked key stays until its removal is durable. Keys are added and revoked under this
     * object's monitor, which is never held while waiting.
     */
    private final Map<String, Entry> byHash = new ConcurrentHashMap<>();
    /** Held during a write, which may wait long for the database's write lock. */
    private final ReentrantLock writing = new ReentrantLock();

    private final AtomicBoolean isSaveScheduled = new AtomicBoolean();
    private final CountDownLatch closed = new CountDownLatch(1);

    private static final class Entry {
        private final IssuedKey key;
        private volatile boolean isRevoked;
        private volatile @Nullable Instant lastUsedAt;
        private volatile @Nullable Instant storedUse;

        Entry(IssuedKey key) {
            this.key = key;
            this.lastUsedAt = key.lastUsedAt();
            this.storedUse = key.lastUsedAt();
        }

        IssuedKey current() {
            return key.withLastUse(lastUsedAt);
        }

        boolean hasUnsavedUse() {
            return !Objects.equals(lastUsedAt, storedUse);
        }
    }

    /**
     * A key that was just created.
     *
     * @param secret the key itself, which is not stored
     */
    public record Created(IssuedKey key, String secret) {}

    /**
     * A key that was just revoked.
     *
     * @param descendants the keys that it has created, directly or indirectly, ordered by name
     */
    public record Revoked(IssuedKey key, List<IssuedKey> descendants) {}

    public ApiKeys(OpenDatabase database, InstantSource clock) {
        this.state = database.localState();
        this.hold = new RestoreHold(database);
        this.isReplicated = database.options().leadership() != null;
        this.clock = clock;
        for (Value stored : state.list(NAMESPACE).values()) {
            IssuedKey key = IssuedKey.decode(stored);
            byHash.put(key.hash(), new Entry(key));
        }
        // A leader of release 0.2 revokes a key without its descendants.
        byHash.values().stream()
                .filter(entry -> entry.key.parentHash() != null && !byHash.containsKey(entry.key.parentHash()))
                .forEach(this::markRevoked);
    }

    /**
     * Creates a key, durably. It expires with its creator at the latest.
     *
     * @throws Rejection 409 if the name is in use, or the database has too many keys; 401 if the creator is no longer
     *     valid
     */
    public Created create(KeyRequest request, Principal creator) {
        String secret = ApiKey.generate(random);
        writing.lock();
        try {
            IssuedKey key = add(request, creator, hash(secret));
            try {
                save(key);
            } catch (RuntimeException e) {
                byHash.remove(key.hash());
                throw e;
            }
            return new Created(key, secret);
        } finally {
            writing.unlock();
        }
    }

    /**
     * Adds a key in memory. This is synchronized with revocations: a revocation of the creator either comes first and
     * fails this call, or finds the new key.
     */
    private synchronized IssuedKey add(KeyRequest request, Principal creator, String hash) {
        creator.require(Role.ADMIN);
        List<IssuedKey> keys = list();
        creator.requireValid();
        String problem = "cannot create the API key " + request.name() + ": ";
        if (keys.stream().anyMatch(key -> key.name().equals(request.name()))) {
            throw Failure.conflict(problem + "a key of this name exists; revoke it or choose another name")
                    .rejection();
        }
        if (API_KEYS.isReachedBy(keys.size())) {
            throw Failure.conflict(problem + "a database may have " + API_KEYS.value() + " keys; revoke one first")
                    .rejection();
        }
        IssuedKey parent = keys.stream()
                .filter(key -> creator.name().equals(PRINCIPAL_PREFIX + key.name()))
                .findAny()
                .orElse(null);
        Instant expiresAt = request.expiresAt();
        if (parent != null && (expiresAt == null || parent.isExpiredAt(expiresAt))) {
            expiresAt = parent.expiresAt();
        }
        IssuedKey key = new IssuedKey(
                request.name(),
                request.role(),
                request.permissions(),
                clock.instant().truncatedTo(ChronoUnit.SECONDS),
                expiresAt,
                hash,
                creator.name(),
                parent == null ? null : parent.hash(),
                null);
        byHash.put(hash, new Entry(key));
        return key;
    }

    /** Stores all unsaved changes in one commit: revocations, last uses, and the new key if there is one. */
    private void save(@Nullable IssuedKey created) {
        writing.lock();
        try {
            LocalState.Update update = new LocalState.Update();
            List<Runnable> whenDurable = new ArrayList<>();
            for (Entry entry : byHash.values()) {
                if (entry.isRevoked) {
                    update.remove(NAMESPACE, entry.key.name());
                    whenDurable.add(() -> byHash.remove(entry.key.hash()));
                } else if (entry.hasUnsavedUse()) {
                    IssuedKey used = entry.current();
                    update.put(NAMESPACE, used.name(), used.encode());
                    whenDurable.add(() -> entry.storedUse = used.lastUsedAt());
                }
            }
            if (created != null) {
                update.put(NAMESPACE, created.name(), created.encode()); // last, since a revoked key may have its name
            } else if (whenDurable.isEmpty()) {
                return;
            }
            state.update(update);
            whenDurable.forEach(Runnable::run);
        } finally {
            writing.unlock();
        }
    }

    /** Returns all keys, including expired ones, ordered by name. */
    public List<IssuedKey> list() {
        return sorted(byHash.values().stream().filter(entry -> !entry.isRevoked));
    }

    private static List<IssuedKey> sorted(Stream<Entry> entries) {
        return entries.map(Entry::current)
                .sorted(Comparator.comparing(IssuedKey::name))
                .toList();
    }

    /**
     * Returns the time until the first key expires. It is negative while an expired key is not revoked, and infinite if
     * no key expires.
     */
    public double secondsToFirstExpiry() {
        return list().stream()
                .map(IssuedKey::expiresAt)
                .filter(Objects::nonNull)
                .mapToDouble(expiry ->
                        (double) Duration.between(clock.instant(), expiry).toSeconds())
                .min()
                .orElse(Double.POSITIVE_INFINITY);
    }

    /**
     * Revokes a key and its descendants immediately, and returns when their removal is durable. If the write fails,
     * they stay rejected until the database is opened again, and the call can be repeated.
     *
     * @param nameOrKey the key's name, or the key itself, for a user who has found a leaked key and does not know its
     *     name
     * @throws Rejection 404
     */
    public Revoked revoke(String nameOrKey) {
        Revoked revoked = markRevoked(byHash.values().stream()
                .filter(entry -> entry.key.name().equals(nameOrKey))
                .min(Comparator.comparing(entry -> entry.isRevoked))
                .or(() -> Optional.ofNullable(byHash.get(hash(nameOrKey))))
                .orElseThrow(() -> notFound(nameOrKey)));
        save(null);
        return revoked;
    }

    private synchronized Revoked markRevoked(Entry root) {
        List<Entry> family = new ArrayList<>(List.of(root));
        for (int i = 0; i < family.size(); i++) {
            Entry parent = family.get(i);
            parent.isRevoked = true;
            byHash.values().stream()
                    .filter(entry -> parent.key.hash().equals(entry.key.parentHash()))
                    .forEach(family::add);
        }
        return new Revoked(root.current(), sorted(family.stream().skip(1)));
    }

    /**
     * Returns the error for an unknown key. The message goes into the audit log, so it never quotes a string that may
     * be a key.
     */
    private static Rejection notFound(String nameOrKey) {
        return Failure.notFound(
                        ApiKey.resemblesKey(nameOrKey)
                                ? "cannot revoke the API key: this database has no such key"
                                : "cannot revoke the API key " + nameOrKey + ": this database has no key of that name")
                .rejection();
    }

    /**
     * Returns the principal of a key, or null if the string is not a key of this database.
     *
     * @throws Rejection 401 if the key has expired, or is held since a restore
     */
    public @Nullable Principal verify(String secret) {
        // The time of this lookup depends only on the hash, which reveals nothing about a key.
        Entry entry = byHash.get(hash(secret));
        if (entry == null || entry.isRevoked || isClosed()) {
            return null;
        }
        IssuedKey key = entry.key;
        Instant now = clock.instant();
        if (key.isExpiredAt(now)) {
            throw Failure.unauthorized("the API key " + key.name() + " expired at " + key.expiresAt())
                    .rejection();
        }
        if (hold.holdsKey(key.hash())) {
            throw Failure.unauthorized("the API key " + key.name() + " is held, because the server was restored and may"
                            + " have lost its revocation; the operator must check the keys, and run "
                            + RestoreHold.RELEASE)
                    .rejection();
        }
        recordUse(entry, now.truncatedTo(ChronoUnit.SECONDS));
        return new Principal(
                PRINCIPAL_PREFIX + key.name(),
                key.role(),
                key.effectivePermissions(),
                () -> !entry.isRevoked && !isClosed() && !key.isExpiredAt(clock.instant()));
    }

    /**
     * Returns the hash of a principal's key, which unlike its name no later key can have.
     *
     * @throws Rejection 401 if the key has been revoked
     */
    public String hashOf(Principal principal) {
        Optional<IssuedKey> found = list().stream()
                .filter(key -> principal.name().equals(PRINCIPAL_PREFIX + key.name()))
                .findAny();
        principal.requireValid();
        return found.orElseThrow(() -> principal.invalidated().rejection()).hash();
    }

    /** Returns whether the key with this hash is revoked. A key that has only expired is not. */
    public boolean isRevoked(String hash) {
        Entry entry = byHash.get(hash);
        return entry == null || entry.isRevoked;
    }

    private void recordUse(Entry entry, Instant now) {
        if (!now.equals(entry.lastUsedAt)) {
            entry.lastUsedAt = now;
            if (isSaveScheduled.compareAndSet(false, true)) {
                long delayMs = KEY_USE_SAVE_MS.startTimer();
                Thread.ofVirtual().name("key-uses").start(() -> saveUsesAfter(delayMs));
            }
        }
    }

    private void saveUsesAfter(long delayMs) {
        try {
            if (!closed.await(delayMs, TimeUnit.MILLISECONDS)) {
                KEY_USE_SAVE_MS.expired();
                isSaveScheduled.set(false);
                saveUses();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stores the last uses. After a failure, the next write includes them. */
    private void saveUses() {
        try {
            save(null);
        } catch (IbidException e) {
            log.atLevel(e.code() == ErrorCode.STORE_CLOSED ? Level.DEBUG : Level.WARN)
                    .log("Cannot store the last use of the API keys: {}", e.getMessage());
        }
    }

    private static String hash(String secret) {
        return HexFormat.of().formatHex(ApiKey.sha256(secret));
    }

    private boolean isClosed() {
        return closed.getCount() == 0;
    }

    /**
     * Invalidates the principals of all keys, and stores their last uses. A cluster's leader stores nothing, because
     * its term has ended.
     */
    @Override
    public void close() {
        closed.countDown();
        if (isReplicated || byHash.values().stream().noneMatch(Entry::hasUnsavedUse)) {
            return;
        }
        try {
            // An application's transaction may hold the write lock.
            Thread saver = Thread.ofVirtual().name("key-uses").start(this::saveUses);
            KEY_USE_CLOSE_MS.observe(!saver.join(Duration.ofMillis(KEY_USE_CLOSE_MS.value())));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
