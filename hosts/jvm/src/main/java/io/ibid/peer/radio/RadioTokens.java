package io.ibid.peer.radio;

import io.ibid.core.mesh.RadioScheduler;
import io.ibid.peer.discovery.Membership;
import io.ibid.runtime.radio.Radio;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.List;
import java.util.OptionalInt;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/**
 * Writes and reads advertisements: a random nonce (4 bytes), the encrypted prefix of the peer key (3), and a MAC of
 * both (3). Without the secret, the database id and the sync group, a token looks random. Thread-safe.
 */
final class RadioTokens {
    private static final String ALGORITHM = "HmacSHA256";
    private static final int NONCE_BYTES = 4;
    private static final int FIELD_BYTES = 3;
    private static final int MAC_OFFSET = NONCE_BYTES + FIELD_BYTES;

    private record Keys(Mac encryption, Mac authentication) {}

    private final SecureRandom random = new SecureRandom();
    private final int ownPrefix;
    private final List<Keys> advertised;
    private final List<Keys> recognized;
    private int nextIndex;

    RadioTokens(Membership membership) {
        this.ownPrefix = RadioScheduler.prefixOf(membership.self());
        this.advertised = derive(membership.radioSecrets(), membership);
        this.recognized = derive(membership.recognizedSecrets(), membership);
    }

    private static List<Keys> derive(List<SecretKey> secrets, Membership membership) {
        return secrets.stream()
                .map(secret -> new Keys(
                        derive(secret, "encryption", membership), derive(secret, "authentication", membership)))
                .toList();
    }

    private static Mac derive(SecretKey secret, String purpose, Membership membership) {
        String label = "ibid radio 1 " + purpose + " " + membership.syncGroup() + " " + membership.databaseId();
        return hmac(new SecretKeySpec(hmac(secret).doFinal(label.getBytes(StandardCharsets.UTF_8)), ALGORITHM));
    }

    private static Mac hmac(SecretKey key) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            return mac;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this platform has no HMAC-SHA256", e);
        }
    }

    /** Whether this peer has several credentials, which alternate in its single advertisement. */
    boolean alternates() {
        return advertised.size() > 1;
    }

    /** Returns a token with a new nonce, under the next credential. */
    synchronized byte[] next() {
        Keys keys = advertised.get(nextIndex);
        nextIndex = (nextIndex + 1) % advertised.size();
        byte[] token = new byte[Radio.ADVERTISEMENT_BYTES];
        random.nextBytes(token);
        putField(token, NONCE_BYTES, ownPrefix ^ hash(keys.encryption(), token, NONCE_BYTES));
        putField(token, MAC_OFFSET, hash(keys.authentication(), token, MAC_OFFSET));
        return token;
    }

    /** Returns the advertiser's key prefix, or an empty result if the token is a stranger's. */
    synchronized OptionalInt read(byte[] token) {
        if (token.length == Radio.ADVERTISEMENT_BYTES) {
            for (Keys keys : recognized) {
                if (field(token, MAC_OFFSET) == hash(keys.authentication(), token, MAC_OFFSET)) {
                    return OptionalInt.of(field(token, NONCE_BYTES) ^ hash(keys.encryption(), token, NONCE_BYTES));
                }
            }
        }
        return OptionalInt.empty();
    }

    private static int hash(Mac mac, byte[] token, int length) {
        mac.update(token, 0, length);
        return field(mac.doFinal(), 0);
    }

    private static int field(byte[] bytes, int offset) {
        return (bytes[offset] & 0xff) << 16 | (bytes[offset + 1] & 0xff) << 8 | (bytes[offset + 2] & 0xff);
    }

    private static void putField(byte[] bytes, int offset, int value) {
        bytes[offset] = (byte) (value >> 16);
        bytes[offset + 1] = (byte) (value >> 8);
        bytes[offset + 2] = (byte) value;
    }
}
