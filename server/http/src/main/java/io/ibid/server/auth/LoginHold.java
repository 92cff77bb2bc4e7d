package io.ibid.server.auth;

import io.ibid.core.env.LoginHeldException;
import io.ibid.core.store.Checkpoint;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.runtime.diagnosis.Cause;
import io.ibid.runtime.diagnosis.Finding;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the logins with sets out of a restored database, until an administrator has repeated the removals that the restore
 * has lost. The hold is in the local state, so it outlasts a restart and a failover. Only a restore begins one, so no
 * session or request is ever in flight at its start. Thread-safe.
 */
public final class LoginHold {
    private static final Logger log = LoggerFactory.getLogger(LoginHold.class);
    private static final String ENTRY = "hold";

    private final OpenDatabase database;

    /** The time of the restore; null if logins are not held. */
    private volatile @Nullable String since;

    LoginHold(OpenDatabase database) {
        this.database = database;
        if (database.options().server()
                && database.localState().get(DeviceCredentials.NAMESPACE, ENTRY) instanceof Value.Text(String time)) {
            since = time;
            log.warn("{} {}", message(time), remedy());
        }
    }

    static void begin(Checkpoint restored, Instant now) {
        SortedMap<String, Value> entries = restored.localState(DeviceCredentials.NAMESPACE);
        entries.put(ENTRY, Value.of(now.toString()));
        restored.replaceLocalState(DeviceCredentials.NAMESPACE, entries);
    }

    /** Returns the command that ends the hold of a database. */
    static String command(String databaseId) {
        return "ibid logins release --database " + databaseId;
    }

    /** Returns the time of the restore, or null if logins are not held. */
    public @Nullable String since() {
        return since;
    }

    /** Returns when the release is durable. */
    public void release() {
        database.localState().remove(DeviceCredentials.NAMESPACE, ENTRY);
        since = null;
        log.info("The database {} serves logins with sets again", database.databaseId());
    }

    void requireReleased() {
        if (since != null) {
            throw new LoginHeldException();
        }
    }

    List<Finding> findings() {
        String time = since;
        return time == null
                ? List.of()
                : List.of(new Finding(Cause.LOGINS_HELD, message(time), null, null, null, remedy(), null));
    }

    private String message(String time) {
        return "The database " + database.databaseId() + " holds all logins with sets, because its restore at " + time
                + " may have lost removals of memberships.";
    }

    private String remedy() {
        return "Repeat those removals, and then run " + command(database.databaseId());
    }
}
