package io.ibid.peer.transport.tls;

import static io.ibid.core.threshold.TransportThreshold.RESUMABLE_SESSIONS;

import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The TLS contexts of radio links under one {@link Identity}, which keep sessions for resumption. Another identity gets
 * new ones, so no session outlasts a renewal, an expiry or a change of user. A resumed session only saves the
 * certificates: HELLO checks dates, permissions and revocations as on any link. Thread-safe.
 */
final class RadioSessions {
    @FunctionalInterface
    interface ContextFactory {
        TlsContext create() throws IOException;
    }

    private final Identity identity;
    private final Map<Challenge.Secret, TlsContext> ofListener = new HashMap<>();

    /** The dialler's contexts, the least recently used first. */
    private final Map<String, TlsContext> byNeighbour = new LinkedHashMap<>();

    RadioSessions(Identity identity) {
        this.identity = identity;
    }

    boolean belongTo(Identity present) {
        return identity.equals(present);
    }

    synchronized TlsContext ofListener(Challenge.Secret credential, ContextFactory factory) throws IOException {
        TlsContext context = ofListener.get(credential);
        if (context == null) {
            context = factory.create();
            ofListener.put(credential, context);
        }
        return context;
    }

    /**
     * Removes and returns a neighbour's context. Only a successful handshake puts it back, so a failed one never sends
     * its ticket again.
     */
    synchronized @Nullable TlsContext take(String neighbour) {
        return byNeighbour.remove(neighbour);
    }

    synchronized void put(String neighbour, TlsContext context) {
        byNeighbour.put(neighbour, context);
        if (RESUMABLE_SESSIONS.isExceededBy(byNeighbour.size())) {
            byNeighbour.remove(byNeighbour.keySet().iterator().next());
        }
    }
}
