package io.ibid.server.auth;

import static io.ibid.core.threshold.TransportThreshold.CACHED_SETS_BYTES;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.error.IbidException;
import io.ibid.core.membership.FilledSets;
import io.ibid.core.membership.Membership;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.membership.SetsUnavailableException;
import io.ibid.core.value.Cbor;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.transport.link.Rejections;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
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

    private record Key(PermissionsTemplate template, String userId, long issuedAtMs) {
        Key(PermissionsTemplate template, Grant login) {
            this(template, login.userId(), login.issuedAtMs());
        }
    }

    private record Cached(Membership membership, FilledSets sets, long bytes) {}

    private final OpenDatabase database;
    private final Rejections failures = new Rejections();

    /** The least recently used comes first. The map is its own lock, which also guards {@link #cachedBytes}. */
    private final SequencedMap<Key, Cached> cached = new LinkedHashMap<>(16, 0.75f, true);

    private long cachedBytes;

    Memberships(OpenDatabase database) {
        this.database = database;
    }

    /** Evaluates nothing, so the loop may call it. */
    Membership of(PermissionsTemplate template, Grant login) {
        synchronized (cached) {
            Cached known = cached.get(new Key(template, login));
            return known != null ? known.membership() : new Membership(template, login.userId(), login.issuedAtMs());
        }
    }

    /**
     * Returns the sets at the newest published commit. It may run queries, so the loop must not call it.
     *
     * @throws SetsUnavailableException if a set cannot be evaluated, or the database is closed
     */
    FilledSets evaluate(PermissionsTemplate template, Grant login) {
        Membership membership = of(template, login);
        try {
            FilledSets sets = database.read(membership::at);
            remember(new Key(template, login), membership, sets);
            return sets;
        } catch (SetsUnavailableException failure) {
            logFailure(login, failure);
            throw failure;
        } catch (IbidException closed) {
            throw new SetsUnavailableException("the sets", closed);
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
        FilledSets present = evaluate(token.template(), login);
        Permissions newest = of(token.template(), login).awaitingSync();
        return newest != null && token.wasFilledAs(newest) ? newest : present.permissions();
    }

    /** Logs a cause once for each user. */
    void logFailure(Grant login, SetsUnavailableException failure) {
        if (failures.isNew(login.userId(), String.valueOf(failure.getMessage()))) {
            log.warn(
                    "The user {} of the database {} cannot be served: {}",
                    login.userId(),
                    database.databaseId(),
                    failure.getMessage());
        }
    }

    private void remember(Key key, Membership membership, FilledSets sets) {
        synchronized (cached) {
            Cached known = cached.get(key);
            if (known != null && known.sets().equals(sets)) {
                return;
            }
        }
        long templateBytes = Cbor.encode(key.template().toValue()).length;
        Cached entry = new Cached(
                membership,
                sets,
                membership.issuedBytesBeside(sets) + sets.memoryBytes() + HEAP_PER_BYTE * templateBytes);
        synchronized (cached) {
            Cached replaced = cached.put(key, entry);
            cachedBytes += entry.bytes() - (replaced == null ? 0 : replaced.bytes());
            while (CACHED_SETS_BYTES.isExceededBy(cachedBytes)) {
                cachedBytes -= cached.pollFirstEntry().getValue().bytes();
            }
        }
    }
}
