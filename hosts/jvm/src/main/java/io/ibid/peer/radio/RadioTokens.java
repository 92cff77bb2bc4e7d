package io.ibid.peer.radio;

import io.ibid.core.mesh.RadioScheduler;
import io.ibid.peer.discovery.Membership;
import io.ibid.runtime.radio.Radio;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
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
    /** A peer has at most a shared key, a login, and the next CA of that login. */
    private static final int RESPONSE_TOKENS = 3;

    static final int RESPONSE_BYTES = RESPONSE_TOKENS * Radio.ADVERTISEMENT_BYTES;
    static final int PROBE_NONCE_BYTES = 8;

    /** The probe nonce of a token that is advertised. */
    private static final byte[] NO_PROBE = {};

    private static final String ALGORITHM = "HmacSHA256";
    private static final int NONCE_BYTES = 4;
    private static final int FIELD_BYTES = 3;
    private static final int MAC_OFFSET = NONCE_BYTES + FIELD_BYTES;

    private record Keys(Mac encryption, Mac authentication) {}

    private final SecureRandom random = new SecureRandom();
    private final int ownPrefix;
    private final List<Keys> keysBySecret;
    private int nextIndex;

    RadioTokens(Membership membership) {
        this.ownPrefix = RadioScheduler.prefixOf(membership.self());
        this.keysBySecret = derive(membership.orderedSecrets(), membership);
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
        return keysBySecret.size() > 1;
    }

    /** Returns a token with a new nonce, under the next credential. */
    synchronized byte[] next() {
        Keys keys = keysBySecret.get(nextIndex);
        nextIndex = (nextIndex + 1) % keysBySecret.size();
        return write(keys, NO_PROBE);
    }

    byte[] newProbeNonce() {
        byte[] nonce = new byte[PROBE_NONCE_BYTES];
        random.nextBytes(nonce);
        return nonce;
    }

    /**
     * Returns the response to a probe: new tokens under all credentials. Their MACs cover the probe's nonce, so they
     * cannot be replayed. Their number is fixed, so it does not tell devices apart.
     */
    synchronized byte[] respondTo(byte[] probeNonce) {
        if (keysBySecret.size() > RESPONSE_TOKENS) {
            throw new AssertionError("a response has no room for " + keysBySecret.size() + " credentials");
        }
        ByteBuffer response = ByteBuffer.allocate(RESPONSE_BYTES);
        for (int i = 0; i < RESPONSE_TOKENS; i++) {
            response.put(write(keysBySecret.get(i % keysBySecret.size()), probeNonce));
        }
        return response.array();
    }

    /** Returns the responder's key prefix, or an empty result if the response is a stranger's. */
    synchronized OptionalInt readResponse(byte[] response, byte[] probeNonce) {
        OptionalInt prefix = OptionalInt.empty();
        for (int at = 0; at < RESPONSE_BYTES && prefix.isEmpty(); at += Radio.ADVERTISEMENT_BYTES) {
            prefix = read(Arrays.copyOfRange(response, at, at + Radio.ADVERTISEMENT_BYTES), probeNonce);
        }
        return prefix;
    }

    private byte[] write(Keys keys, byte[] probeNonce) {
        byte[] token = new byte[Radio.ADVERTISEMENT_BYTES];
        random.nextBytes(token);
        putField(token, NONCE_BYTES, ownPrefix ^ hash(keys.encryption(), token, NONCE_BYTES));
        putField(token, MAC_OFFSET, macOf(keys, token, probeNonce));
        return token;
    }

    /** Returns the advertiser's key prefix, or an empty result if the token is a stranger's. */
    synchronized OptionalInt read(byte[] token) {
        return read(token, NO_PROBE);
    }

    private OptionalInt read(byte[] token, byte[] probeNonce) {
        if (token.length == Radio.ADVERTISEMENT_BYTES) {
            for (Keys keys : keysBySecret) {
                if (field(token, MAC_OFFSET) == macOf(keys, token, probeNonce)) {
                    return OptionalInt.of(field(token, NONCE_BYTES) ^ hash(keys.encryption(), token, NONCE_BYTES));
                }
            }
        }
        return OptionalInt.empty();
    }

    private static int macOf(Keys keys, byte[] token, byte[] probeNonce) {
        keys.authentication().update(probeNonce);
        return hash(keys.authentication(), token, MAC_OFFSET);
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
