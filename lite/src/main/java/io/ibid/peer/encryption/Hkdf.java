package io.ibid.peer.encryption;

import java.security.GeneralSecurityException;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** HKDF with HMAC-SHA256 (RFC 5869), for outputs of 32 bytes. JDK 17 and Android have none. */
final class Hkdf {
    private Hkdf() {}

    static byte[] extract(byte[] salt, byte[] secret) {
        return hmac(salt.length == 0 ? new byte[32] : salt).doFinal(secret);
    }

    /** @param info its parts are concatenated */
    static byte[] expand(byte[] key, byte[]... info) {
        Mac mac = hmac(key);
        for (byte[] part : info) {
            mac.update(part);
        }
        mac.update((byte) 1);
        return mac.doFinal();
    }

    private static Mac hmac(byte[] key) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            return mac;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this platform has no HMAC-SHA256", e);
        }
    }
}
