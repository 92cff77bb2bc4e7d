package io.ibid.peer.transport.tls;

import static io.ibid.core.threshold.PrivacyThreshold.EXPECTED_DIALLERS;
import static io.ibid.core.threshold.PrivacyThreshold.EXPECTED_DIALLER_MS;

import java.security.PublicKey;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The hosts from which a peer of release 0.1.0 or 0.2.0 is about to dial again. Such a peer cannot respond to a {@link Challenge}, and with
 * a shared key its ClientHello is that of any Java program. So it first gets the certificate of a throwaway key, to which it proves the
 * shared key with its own certificate. Its host is then shown the real certificate, until that peer has connected. Thread-safe.
 */
final class LegacyDiallers {
    private record Dialler(String host, PublicKey key) {}

    /** By {@link System#nanoTime}, the oldest first. */
    private final Map<Dialler, Long> provenAtNs = new LinkedHashMap<>();

    synchronized void expect(String host, PublicKey key) {
        provenAtNs.put(new Dialler(host, key), System.nanoTime());
        if (EXPECTED_DIALLERS.isExceededBy(provenAtNs.size())) {
            provenAtNs.remove(provenAtNs.keySet().iterator().next());
        }
    }

    synchronized boolean isExpected(String host) {
        long nowNs = System.nanoTime();
        provenAtNs.values().removeIf(ns -> EXPECTED_DIALLER_MS.isExceededBy(TimeUnit.NANOSECONDS.toMillis(nowNs - ns)));
        return provenAtNs.keySet().stream().anyMatch(dialler -> dialler.host().equals(host));
    }

    synchronized void onConnected(PublicKey key) {
        provenAtNs.keySet().removeIf(dialler -> dialler.key().equals(key));
    }
}
