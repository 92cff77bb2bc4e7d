package io.ibid.web.sync;

import io.ibid.core.env.Logs;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Value;
import io.ibid.runtime.calls.Call;
import io.ibid.runtime.login.LoginStore;
import java.io.IOException;
import org.slf4j.Logger;

/**
 * The durable time of the last logout, which voids the logins, logouts and starts of sync from before it. A page that
 * was frozen sends those again.
 *
 * <p>Each such call has its own time, and that of the last logout that its page has seen. The second keeps a clock that
 * was set back from voiding new calls.
 */
final class LastLogout {
    private static final Logger LOG = Logs.of(LastLogout.class);

    private final LoginStore store;
    private long atMs;

    LastLogout(LoginStore store) {
        this.store = store;
        byte[] stored = store.read();
        atMs = stored == null ? 0 : new ByteReader(stored).fixed64();
    }

    /** 0 if there has been none. */
    long atMs() {
        return atMs;
    }

    boolean voids(Call call) {
        return isUnseenBy(call) && call.integer("sinceMs") < atMs;
    }

    /** Whether this logout has run already, or a later one. */
    boolean covers(Call logout) {
        return isUnseenBy(logout) && logout.integer("sinceMs") <= atMs;
    }

    private boolean isUnseenBy(Call call) {
        return call.arguments().get("seenLogoutMs") instanceof Value.Int(long seenMs) && seenMs != atMs;
    }

    /** Call it once the login is discarded, so that a logout that a crash has interrupted runs again. */
    void record(Call logout) {
        atMs = logout.integer("sinceMs");
        try {
            store.write(new ByteWriter().fixed64(atMs).toByteArray());
        } catch (IOException e) {
            LOG.warn("Saving the logout in {} failed, so a frozen tab may miss it: {}", store, e.getMessage());
        }
    }
}
