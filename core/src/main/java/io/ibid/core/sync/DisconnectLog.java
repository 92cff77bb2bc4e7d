package io.ibid.core.sync;

import io.ibid.core.env.Logs;
import io.ibid.core.sync.session.Session;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.threshold.SyncThreshold;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;

/**
 * Says in the log why sessions end. What comes again and again until somebody changes a setting, such as another database at an address, is a
 * warning once, until a session with that partner begins well or something else is wrong with it. Loop only.
 */
final class DisconnectLog {
    private static final Logger log = Logs.of(DisconnectLog.class);

    private final SortedMap<String, SortedSet<String>> warnings = new TreeMap<>();

    /** @param what who ended it, and why */
    void log(Session session, FaultCode code, String what) {
        if (!code.needsSomebody()) {
            log.info("{}: {}", session, what);
        } else if (isNew(place(session), what)) {
            log.warn("{}: {}; not said again while it stays so", session, what);
        } else {
            log.debug("{}: {}", session, what);
        }
    }

    private boolean isNew(String place, String what) {
        if (SyncThreshold.WARNED_ADDRESSES.isReachedBy(warnings.size()) && !warnings.containsKey(place)) {
            warnings.clear();
        }
        return warnings.computeIfAbsent(place, none -> new TreeSet<>()).add(what);
    }

    /** The session begins well: whatever was wrong has changed. */
    void greeted(Session session) {
        warnings.remove(place(session));
    }

    /** Where the partner is; who dials us has another port each time. */
    private static String place(Session session) {
        String address = session.link().remoteAddress();
        int port = address.lastIndexOf(':');
        return session.link().isDialler() || port < 0 ? address : address.substring(0, port);
    }
}
