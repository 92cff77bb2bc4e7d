package io.ibid.core.sync.connection;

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
 * Logs the ERROR that ends a session. A cause that recurs until a setting is changed, such as a wrong database id, is a
 * warning only once for each address, until a handshake from there succeeds. Loop only.
 */
final class DisconnectLog {
    /** The reason sent to remote peers when sync stops. In this peer's log it would suggest that they had stopped. */
    static final String STOPPING = "the peer is stopping";

    private static final Logger log = Logs.of(DisconnectLog.class);

    private final SortedMap<String, SortedSet<String>> warningsByAddress = new TreeMap<>();

    void log(Session session, FaultCode code, String text, boolean isFromRemote) {
        String cause = (isFromRemote ? "was ended by the remote peer: " : "ended: ") + text;
        if (!isFromRemote && text.equals(STOPPING)) {
            log.info("Sync was stopped on this peer, which ends the session with {}", session.name());
        } else if (!code.needsUserAction()) {
            log.info("The session with {} {}", session.name(), cause);
        } else if (addWarning(addressOf(session), cause)) {
            log.warn("The session with {} {}; repetitions are not logged", session.name(), cause);
        } else {
            log.debug("The session with {} {}", session.name(), cause);
        }
    }

    /** Returns whether the warning is new. */
    private boolean addWarning(String address, String cause) {
        if (SyncThreshold.WARNED_ADDRESSES.isReachedBy(warningsByAddress.size())
                && !warningsByAddress.containsKey(address)) {
            warningsByAddress.clear();
        }
        return warningsByAddress
                .computeIfAbsent(address, none -> new TreeSet<>())
                .add(cause);
    }

    /** Called when the session was admitted, so that the next failure at its address is a warning again. */
    void reset(Session session) {
        warningsByAddress.remove(addressOf(session));
    }

    /** Leaves out the port of a peer that dials us, which differs each time. */
    private static String addressOf(Session session) {
        String address = session.link().remoteAddress();
        int port = address.lastIndexOf(':');
        return session.link().isDialler() || port < 0 ? address : address.substring(0, port);
    }
}
