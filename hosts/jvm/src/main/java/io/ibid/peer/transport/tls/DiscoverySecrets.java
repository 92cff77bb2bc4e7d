package io.ibid.peer.transport.tls;

import io.ibid.runtime.login.EncodedCredential;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/**
 * The keys by which the peers of one shared key or one CA recognize each other before they reveal their identities.
 * They grant no access.
 */
public final class DiscoverySecrets {
    static final int BYTES = EncodedCredential.DISCOVERY_SECRET_BYTES;

    private static final String ALGORITHM = "HmacSHA256";

    private DiscoverySecrets() {}

    public static SecretKey of(byte[] secret) {
        return new SecretKeySpec(secret, ALGORITHM);
    }

    /** Returns the HMAC-SHA256 of the label, a zero byte and the data. Each use of a secret has a label of its own. */
    public static byte[] hmac(SecretKey secret, String label, byte[] data) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(secret);
            mac.update(label.getBytes(StandardCharsets.UTF_8));
            mac.update((byte) 0);
            return mac.doFinal(data);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime lacks HMAC-SHA256", e);
        }
    }
}
