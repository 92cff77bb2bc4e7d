package io.ibid.core.sync;

import io.ibid.core.env.Env;
import io.ibid.core.env.Link;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.session.Session;
import io.ibid.core.sync.wire.FaultCode;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** The addresses to which a connection is kept. Loop only. */
final class Dialers {
    /** When the partner prefers a link that has no end here: it will find that one dead, and may not be able to dial again. */
    private static final long HALF_OPEN_RETRY_MS = 1_000;

    private final Env env;
    private final BiFunction<Link, Dialer, Session> connected;
    private final Runnable statusChanged;
    private final SortedMap<String, Dialer> byAddress = new TreeMap<>();
    private boolean running;

    /**
     * @param connected makes the session of a link
     * @param statusChanged told when {@link #statuses} may have changed
     */
    Dialers(Env env, BiFunction<Link, Dialer, Session> connected, Runnable statusChanged) {
        this.env = env;
        this.connected = connected;
        this.statusChanged = statusChanged;
    }

    void start() {
        running = true;
        byAddress.values().forEach(Dialer::dial);
    }

    /** The addresses are kept for the next {@link #start}. */
    void stop() {
        running = false;
        for (String address : List.copyOf(byAddress.keySet())) {
            Dialer stopped = byAddress.put(address, new Dialer(env, address, connected, statusChanged));
            if (stopped != null) {
                stopped.stop("the peer is stopping");
            }
        }
    }

    void add(String address) {
        if (!byAddress.containsKey(address)) {
            Dialer dialling = new Dialer(env, address, connected, statusChanged);
            byAddress.put(address, dialling);
            if (running) {
                dialling.dial();
                statusChanged.run();
            }
        }
    }

    void remove(String address) {
        Dialer dialling = byAddress.remove(address);
        if (dialling != null) {
            dialling.stop("no longer wanted");
            statusChanged.run();
        }
    }

    /** None while sync is stopped. */
    List<AddressStatus> statuses() {
        return running ? byAddress.values().stream().map(Dialer::status).toList() : List.of();
    }

    void greeted(Session session) {
        Dialer dialling = of(session);
        if (dialling != null) {
            dialling.greeted(session.greeted().peerKey());
        }
    }

    /**
     * One side ends the session with an ERROR.
     *
     * @return whether this was reported as the cause of a failed dial, and needs no other line in the log
     */
    boolean rejected(Session session, FaultCode code, String text, boolean byPartner) {
        Dialer dialling = of(session);
        if (dialling == null || session.wasEstablished() || code == FaultCode.DUPLICATE || code == FaultCode.STOPPING) {
            return false;
        }
        dialling.reportFailure(
                (byPartner ? "the remote peer rejected the connection: " : "the handshake failed: ") + text);
        return true;
    }

    /** @param others the sessions that are left */
    void ended(Session session, String reason, List<Session> others) {
        RemotePeer partner = session.partner();
        Dialer dialling = of(session);
        if (partner != null) {
            byAddress.values().forEach(waiting -> waiting.gone(partner.peerKey()));
        }
        if (dialling == null) {
            return;
        }
        FaultCode error = session.error();
        if (partner != null && error == FaultCode.DUPLICATE) {
            dialling.succeeded();
            if (others.stream().anyMatch(other -> Admission.isWith(other, partner.peerKey()))) {
                dialling.waitFor(partner.peerKey());
            } else {
                dialling.ended(HALF_OPEN_RETRY_MS, false);
            }
            return;
        }
        if (session.wasEstablished()) {
            dialling.succeeded();
        } else if (error == null) {
            dialling.endedSilently(reason);
        }
        dialling.ended(session.retryAfterMs(), error != null && error.isLasting());
    }

    /** Who dialled for it; null when the partner did, or when that was given up before the session ended. */
    private @Nullable Dialer of(Session session) {
        Dialer dialling = byAddress.get(session.dialled());
        return dialling != null && dialling.has(session) ? dialling : null;
    }
}
