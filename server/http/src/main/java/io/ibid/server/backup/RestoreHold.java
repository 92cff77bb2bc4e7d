package io.ibid.server.backup;

import io.ibid.core.env.LoginHeldException;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.LocalState;
import io.ibid.core.store.StoreCheckpoint;
import io.ibid.core.store.image.CopyHold;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.statement.BlockingLocalState;
import io.ibid.runtime.diagnosis.Cause;
import io.ibid.runtime.diagnosis.Finding;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a restored database harmless until its operator releases it. The hold of <em>access</em> refuses the logins and
 * the restored API keys, since the restore may have lost their revocations. The hold of <em>destinations</em> keeps
 * feeds, connectors and the link to an upstream from connecting, since the original server may still use them.
 *
 * <p>The hold is in the local state, so it outlasts a restart and a failover. Only a restore or the opening of a copied
 * folder begins one, so no session or request is in flight at its start, and an instance that has seen no hold never
 * reads the state again. Each feature may thus have an instance of its own. Thread-safe.
 */
public final class RestoreHold {
    /** The command that ends a hold. */
    public static final String RELEASE = "ibid hold release";

    private static final String ACCESS = "logins";
    private static final String DESTINATIONS = CopyHold.NAMESPACE;

    /** The entry of either namespace that has the time of the restore. */
    private static final String SINCE = "hold";

    /** The entry with the hashes of the held API keys. A hold of release 0.6.0 lacks it. */
    private static final String KEYS = "held_keys";

    /** The logins that a hold refuses. */
    public enum HeldLogins {
        NONE,
        /** Release 0.6.0 has begun the hold. */
        WITH_SETS,
        ALL
    }

    private final OpenDatabase database;
    private final BlockingLocalState state;
    private volatile boolean isReleased;

    public RestoreHold(OpenDatabase database) {
        this.database = database;
        this.state = database.localState();
    }

    /** Holds every login, and the API keys with these hashes. */
    public static void holdAccess(StoreCheckpoint restored, Instant now, List<String> keyHashes) {
        SortedMap<String, Value> entries = restored.localState(ACCESS);
        entries.put(SINCE, Value.of(now.toString()));
        entries.put(
                KEYS, new Value.Array(keyHashes.stream().<Value>map(Value::of).toList()));
        restored.replaceLocalState(ACCESS, entries);
    }

    /** @param hasFeeds without feeds or connectors, the hold applies only if the server starts with an upstream */
    public static void holdDestinations(StoreCheckpoint restored, Instant now, boolean hasFeeds) {
        SortedMap<String, Value> entries = restored.localState(DESTINATIONS);
        entries.put(CopyHold.UPSTREAM_SINCE_MS, Value.of(now.toEpochMilli()));
        if (hasFeeds) {
            entries.put(SINCE, Value.of(now.toString()));
        }
        restored.replaceLocalState(DESTINATIONS, entries);
    }

    /** Makes every later copy of a server's folder hold its feeds and connectors. */
    public void holdCopies() {
        if (database.options().server() && state.get(DESTINATIONS, CopyHold.ENABLED) == null) {
            state.put(DESTINATIONS, CopyHold.ENABLED, Value.TRUE);
        }
    }

    /** Returns the time of the restore, or null if access is not held. */
    public @Nullable String accessHeldSince() {
        return since(ACCESS);
    }

    /** Returns the time of the restore, or null if feeds and connectors are not held. */
    public @Nullable String destinationsHeldSince() {
        return since(DESTINATIONS);
    }

    private @Nullable String since(String namespace) {
        if (isReleased) {
            return null;
        }
        if (state.get(namespace, SINCE) instanceof Value.Text(String time)) {
            return time;
        }
        Value copiedAt = state.get(DESTINATIONS, CopyHold.SINCE_MS);
        if (copiedAt == null && isRegional()) {
            copiedAt = state.get(DESTINATIONS, CopyHold.UPSTREAM_SINCE_MS);
        }
        if (namespace.equals(DESTINATIONS) && copiedAt instanceof Value.Int(long ms)) {
            return Instant.ofEpochMilli(ms).toString();
        }
        isReleased = copiedAt == null && state.get(ACCESS, SINCE) == null && state.get(DESTINATIONS, SINCE) == null;
        return null;
    }

    private boolean isRegional() {
        return database.sync().upstream().isRegional();
    }

    /** Keeps a regional server from dialling while its destinations are held. Call it before sync starts to dial. */
    public void holdUpstream() {
        if (isRegional()) {
            database.sync().holdUpstream(destinationsHeldSince() != null);
        }
    }

    /** A peer that is no server has issued no login that a restore could revive. */
    public HeldLogins logins() {
        if (!database.options().server() || accessHeldSince() == null) {
            return HeldLogins.NONE;
        }
        return state.get(ACCESS, KEYS) == null ? HeldLogins.WITH_SETS : HeldLogins.ALL;
    }

    public boolean holdsKey(String hash) {
        return accessHeldSince() != null
                && state.get(ACCESS, KEYS) instanceof Value.Array(List<Value> hashes)
                && hashes.contains(Value.of(hash));
    }

    /** @throws LoginHeldException if such a login is held */
    public void requireLoginReleased(boolean hasSets) {
        HeldLogins held = logins();
        if (held == HeldLogins.ALL) {
            throw LoginHeldException.ofAllLogins();
        }
        if (held == HeldLogins.WITH_SETS && hasSets) {
            throw LoginHeldException.ofLoginsWithSets();
        }
    }

    /** @throws IbidException {@code validation/invalid} while feeds and connectors must not connect */
    public void requireDestinationsReleased() {
        String since = destinationsHeldSince();
        if (since != null) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "the database holds its feeds and connectors since its restore or copy at " + since
                            + "; if this server replaces the original one, run " + RELEASE);
        }
    }

    /** Returns when the release is durable. */
    public void releaseAccess() {
        state.update(new LocalState.Update().remove(ACCESS, SINCE).remove(ACCESS, KEYS));
    }

    /** Returns when the release is durable. */
    public void releaseDestinations() {
        state.update(new LocalState.Update()
                .remove(DESTINATIONS, SINCE)
                .remove(DESTINATIONS, CopyHold.SINCE_MS)
                .remove(DESTINATIONS, CopyHold.UPSTREAM_SINCE_MS));
        holdUpstream();
    }

    public List<Finding> findings() {
        List<Finding> findings = new ArrayList<>();
        String access = accessHeldSince();
        if (access != null) {
            findings.add(finding(
                    Cause.LOGINS_HELD,
                    (logins() == HeldLogins.WITH_SETS ? "all logins with sets" : "its logins and restored API keys")
                            + ", because its restore at " + access
                            + " may have lost revocations and removals of memberships.",
                    "Repeat those, and then run "));
        }
        String destinations = destinationsHeldSince();
        if (destinations != null) {
            findings.add(finding(
                    Cause.DESTINATIONS_HELD,
                    (isRegional() ? "its link to the upstream, " : "")
                            + "its feeds and connectors since its restore or copy at " + destinations + ".",
                    "If this server replaces the original one, run "));
        }
        return findings;
    }

    private Finding finding(Cause cause, String held, String remedy) {
        String message = "The database " + database.databaseId() + " holds " + held;
        return new Finding(cause, message, null, null, null, remedy + RELEASE + ".", null);
    }
}
