package io.ibid.peer.transport.tls;

import static io.ibid.core.threshold.TransportThreshold.EXPECTED_DIALLERS;
import static io.ibid.core.threshold.TransportThreshold.EXPECTED_DIALLER_MS;

import java.security.PublicKey;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The hosts from which a peer of release 0.1.0 or 0.2.0 is about to dial again. Such a peer cannot respond to a
 * {@link Challenge}, and with a shared key its ClientHello is that of any Java program. So it first gets the
 * certificate of a throwaway key, and proves the shared key with its own certificate. Its host then gets the real
 * certificate, until that peer has connected. Thread-safe.
 */
final class LegacyDiallers {
    /**
     * @param host the expected host. Null means any, because the peer has come from two different hosts in a row, as it
     *     does behind a pool of proxies
     */
    private record Expected(@Nullable String host, long provenAtNs) {}

    /** The expected peers, the oldest first. */
    private final Map<PublicKey, Expected> byKey = new LinkedHashMap<>();

    synchronized void expect(String host, PublicKey key) {
        Expected before = byKey.remove(key);
        byKey.put(key, new Expected(before == null || host.equals(before.host()) ? host : null, System.nanoTime()));
        if (EXPECTED_DIALLERS.isExceededBy(byKey.size())) {
            byKey.remove(byKey.keySet().iterator().next());
        }
    }

    synchronized boolean isExpected(String host) {
        long nowNs = System.nanoTime();
        byKey.values()
                .removeIf(peer ->
                        EXPECTED_DIALLER_MS.isExceededBy(TimeUnit.NANOSECONDS.toMillis(nowNs - peer.provenAtNs())));
        return byKey.values().stream().anyMatch(peer -> peer.host() == null || host.equals(peer.host()));
    }

    synchronized void onConnected(PublicKey key) {
        byKey.remove(key);
    }
}
