package io.ibid.server.auth;

import static io.ibid.core.threshold.TransportThreshold.CACHED_SETS_BYTES;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.error.IbidException;
import io.ibid.core.membership.FilledSets;
import io.ibid.core.membership.Membership;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.membership.SetValues;
import io.ibid.core.membership.SetsUnavailableException;
import io.ibid.core.value.Cbor;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.transport.link.Rejections;
import io.ibid.runtime.diagnosis.Finding;
import java.lang.ref.SoftReference;
import java.lang.ref.WeakReference;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.WeakHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Evaluates the sets of one database's logins. It keeps the recent evaluations, so that a request, an exchange and a
 * session of one login run its queries only after a change. Thread-safe.
 */
final class Memberships {
    private static final Logger log = LoggerFactory.getLogger(Memberships.class);

    /** The heap that a byte of a template takes once it is compiled, roughly. */
    private static final int HEAP_PER_BYTE = 8;

    /** Larger sets count only so much, and stay only while the heap has room. So one user cannot displace all others. */
    private static final long LARGE_BYTES = 256 << 10;

    private static final long ANY_TIME = -1;

    private record Key(PermissionsTemplate template, String userId, long issuedAtMs) {
        Key(PermissionsTemplate template, Grant login) {
            this(template, login.userId(), login.issuedAtMs());
        }
    }

    /** The sets of one login. Its membership refers to it, so it lives as long as a session or a request uses them. */
    private final class Shared {
        private final Key key;

        /** Finds the newest login of this user and template. */
        private final Key userKey;

        private final Membership membership;
        private final long templateBytes;
        private volatile boolean hasOlderDevice;

        /** Lets a client that retries during a long evaluation wait for it, instead of starting another. */
        private final ReentrantLock evaluating = new ReentrantLock();

        Shared(Key key) {
            this.key = key;
            this.userKey = new Key(key.template(), key.userId(), ANY_TIME);
            this.membership = new Membership(key.template(), key.userId(), key.issuedAtMs(), clock::millis);
            this.templateBytes =
                    (long) HEAP_PER_BYTE * Cbor.encode(key.template().toValue()).length;
            membership.whenChanged(this::onChanged);
        }

        private void onChanged(FilledSets sets) {
            keep(this, sets.memoryBytes() + membership.issuedBytesBeside(sets) + templateBytes);
            logLimits(sets);
        }

        /** Logs each limit once for each user and set. */
        private void logLimits(FilledSets sets) {
            for (SetValues set : sets.sets()) {
                for (Finding finding : PermissionsDiagnosis.limitsOf(set, key.userId(), hasOlderDevice)) {
                    if (logged.isNew(key.userId(), finding.message())) {
                        log.warn(
                                "Database {}: {} {} {}",
                                database.databaseId(),
                                finding.message(),
                                finding.detail(),
                                finding.ownRemedy());
                    }
                }
            }
        }
    }

    /** @param reference a {@link Shared}, or a soft reference to a large one */
    private record Kept(Object reference, long bytes) {}

    private final OpenDatabase database;
    private final InstantSource clock;
    private final Rejections logged = new Rejections();

    /** All evaluations that are in use or kept. The map is its own lock, which also guards the next two fields. */
    private final Map<Key, WeakReference<Shared>> live = new WeakHashMap<>();

    /** The least recently used comes first. */
    private final SequencedMap<Key, Kept> kept = new LinkedHashMap<>(16, 0.75f, true);

    private long keptBytes;

    Memberships(OpenDatabase database, InstantSource clock) {
        this.database = database;
        this.clock = clock;
    }

    /** Evaluates nothing, so the loop may call it. */
    Membership of(PermissionsTemplate template, Grant login) {
        return shared(template, login).membership;
    }

    Membership of(PermissionsTemplate template, String userId, long issuedAtMs) {
        return shared(new Key(template, userId, issuedAtMs)).membership;
    }

    private Shared shared(PermissionsTemplate template, Grant login) {
        return shared(new Key(template, login));
    }

    private Shared shared(Key key) {
        synchronized (live) {
            WeakReference<Shared> known = live.get(key);
            Shared shared = known == null ? null : known.get();
            if (shared == null) {
                shared = new Shared(key);
                Shared former = replace(shared.userKey, shared);
                if (former != null) {
                    shared.membership.inheritFrom(former.membership);
                }
                replace(key, shared);
            }
            kept.computeIfPresent(key, (same, used) -> used); // counts as a use
            return shared;
        }
    }

    /** Returns the former entry. A plain put would leave the former key in the map. */
    private @Nullable Shared replace(Key key, Shared next) {
        WeakReference<Shared> former = live.remove(key);
        live.put(key, new WeakReference<>(next));
        return former == null ? null : former.get();
    }

    /**
     * Returns the sets at the newest published commit. It may run queries, so the loop must not call it.
     *
     * @throws SetsUnavailableException if a set cannot be evaluated, or the database is closed
     */
    FilledSets evaluate(PermissionsTemplate template, Grant login) {
        Shared shared = shared(template, login);
        shared.evaluating.lock();
        try {
            return database.read(shared.membership::atPublished);
        } catch (SetsUnavailableException failure) {
            logFailure(login, failure);
            throw failure;
        } catch (IbidException closed) {
            throw new SetsUnavailableException("the sets", closed);
        } finally {
            shared.evaluating.unlock();
        }
    }

    /** Evaluates the sets for a new token. */
    FilledSets issue(PermissionsTemplate template, Grant login) {
        FilledSets sets = evaluate(template, login);
        of(template, login).onIssued(sets);
        return sets;
    }

    /** Evaluates the sets. Returns the token's permissions if a session may begin with them, and otherwise different ones. */
    Permissions admit(SetsClaim token, Grant login) {
        Shared shared = shared(token.template(), login);
        shared.hasOlderDevice = !token.isFollowed();
        FilledSets present = evaluate(token.template(), login);
        shared.logLimits(present);
        Permissions newest = of(token.template(), login).awaitingSync();
        return newest != null && token.wasFilledAs(newest) ? newest : present.permissions();
    }

    /** Logs a cause once for each user. */
    void logFailure(Grant login, SetsUnavailableException failure) {
        if (logged.isNew(login.userId(), String.valueOf(failure.getMessage()))) {
            log.warn(
                    "The user {} of the database {} cannot be served: {}",
                    login.userId(),
                    database.databaseId(),
                    failure.getMessage());
        }
    }

    private void keep(Shared shared, long bytes) {
        Kept entry = bytes > LARGE_BYTES ? new Kept(new SoftReference<>(shared), LARGE_BYTES) : new Kept(shared, bytes);
        synchronized (live) {
            Kept replaced = kept.put(shared.key, entry);
            keptBytes += entry.bytes() - (replaced == null ? 0 : replaced.bytes());
            while (CACHED_SETS_BYTES.isExceededBy(keptBytes)) {
                keptBytes -= kept.pollFirstEntry().getValue().bytes();
            }
        }
    }
}
