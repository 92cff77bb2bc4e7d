package io.ibid.runtime.calls.tabs;

import io.ibid.core.env.Clock;
import io.ibid.core.env.Logs;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Value;
import io.ibid.runtime.calls.Call;
import io.ibid.runtime.login.LoginStore;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps the durable time of the last logout, which voids the logins, logouts and starts of sync from before it. A page
 * that was frozen sends those again.
 *
 * <p>Each such call carries its own time, and the time of the last logout that its page has seen. The second keeps a
 * clock that was set back from voiding new calls.
 */
public final class LastLogout {
    /**
     * A new leader waits this long for the subscriptions of all pages. A subscription that its first session lacks
     * would need a new backfill.
     */
    public static final long TAKEOVER_MS = 500;

    private static final Logger LOG = Logs.of(LastLogout.class);

    private final @Nullable LoginStore store;
    private final Clock clock;
    private final long openedAtMs;
    private long logoutMs;

    /** @param store null on a host whose pages end with their engine, and so never send a call again */
    public LastLogout(@Nullable LoginStore store, Clock clock) {
        this.clock = clock;
        this.store = store;
        this.openedAtMs = clock.wallMs();
        byte[] stored = store == null ? null : store.read();
        logoutMs = stored == null ? 0 : new ByteReader(stored).fixed64();
    }

    /** Returns how long a start of sync waits for the subscriptions of the other clients. */
    public long startDelayMs(Call start) {
        return start.integer("sinceMs", openedAtMs) < openedAtMs ? TAKEOVER_MS : 0;
    }

    /** Returns the time of the last logout; 0 if there has been none. */
    public long logoutMs() {
        return logoutMs;
    }

    /** Returns whether a logout has voided this login or start of sync, which its client made before that logout. */
    public boolean isVoided(Call call) {
        return isUnseenBy(call) && call.integer("sinceMs") < logoutMs;
    }

    /** Returns whether this logout has run already, or a later one has. */
    public boolean hasRun(Call logout) {
        return isUnseenBy(logout) && logout.integer("sinceMs") <= logoutMs;
    }

    private boolean isUnseenBy(Call call) {
        return call.arguments().get("seenLogoutMs") instanceof Value.Int(long seenMs) && seenMs != logoutMs;
    }

    /** Records a logout in memory. */
    public void onLogout(Call logout) {
        logoutMs = logout.integer("sinceMs", clock.wallMs());
    }

    /** Makes the last logout durable. The login is discarded first, so a logout that a crash interrupts runs again. */
    public void saveLogout() {
        try {
            if (store != null) {
                store.write(new ByteWriter().fixed64(logoutMs).toByteArray());
            }
        } catch (IOException e) {
            LOG.warn("Saving the logout in {} failed, so a frozen tab may miss it: {}", store, e.getMessage());
        }
    }
}
