package io.ibid.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The secret that the servers of a cluster share. The cluster's id and all its other keys are derived from it with
 * HMAC-SHA256. Thread-safe.
 *
 * <p>A sealed message is a version byte, a random salt of 16 bytes, and the AES-256-GCM ciphertext with its tag. Each
 * message has a key of its own, derived from the purpose and the salt: random nonces under one key would be safe for
 * only 2^32 messages, which a busy log exceeds.
 */
public final class ClusterKey {
    public static final int MIN_BYTES = 32;

    private static final byte VERSION = 1;
    private static final int HEADER_BYTES = 1 + 16;
    private static final int TAG_BYTES = 16;

    /** How many bytes longer than its plaintext a sealed message is. */
    public static final int SEAL_OVERHEAD = HEADER_BYTES + TAG_BYTES;

    private static final GCMParameterSpec FIXED_NONCE = new GCMParameterSpec(TAG_BYTES * 8, new byte[12]);
    private static final SecureRandom RANDOM = new SecureRandom();

    private final byte[] derivingKey;
    private final byte[] sealingKey;
    private final String clusterId;

    private ClusterKey(byte[] secret) {
        this.derivingKey = hmac("ibid cluster derive".getBytes(UTF_8), secret);
        this.sealingKey = hmac("ibid cluster seal".getBytes(UTF_8), secret);
        this.clusterId = HexFormat.of().formatHex(derive("cluster id"), 0, 8);
    }

    /**
     * Returns the key that a file with these contents holds. If the contents are text, line breaks at the end are
     * ignored, because editors and secret stores add and remove them.
     *
     * @throws IbidException {@code validation/invalid} for fewer than {@link #MIN_BYTES} bytes
     */
    public static ClusterKey of(byte[] contents) {
        if (contents.length < MIN_BYTES) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "the cluster key has " + contents.length + " bytes, and needs " + MIN_BYTES
                            + " random bytes or more");
        }
        return new ClusterKey(withoutFinalLineBreaks(contents));
    }

    /** Generates the key of a new cluster. */
    public static ClusterKey random() {
        byte[] secret = new byte[MIN_BYTES];
        RANDOM.nextBytes(secret);
        return of(secret);
    }

    private static byte[] withoutFinalLineBreaks(byte[] contents) {
        int end = 0;
        for (int i = 0; i < contents.length; i++) {
            if (contents[i] >= ' ') {
                end = i + 1;
            } else if (contents[i] != '\n' && contents[i] != '\r') {
                return contents;
            }
        }
        return Arrays.copyOf(contents, end);
    }

    /** Returns sixteen hex digits that identify the cluster and reveal nothing about the key. */
    public String clusterId() {
        return clusterId;
    }

    /**
     * Derives a secret of 32 bytes that is the same on all servers, and independent of the secrets for other purposes.
     */
    public byte[] derive(String purpose) {
        return hmac(derivingKey, purpose.getBytes(UTF_8));
    }

    /**
     * Encrypts and authenticates a message.
     *
     * @param purpose where the message belongs, such as a topic's name; the message opens only with the same purpose
     */
    public byte[] seal(String purpose, byte[] plaintext) {
        byte[] header = new byte[HEADER_BYTES];
        RANDOM.nextBytes(header);
        header[0] = VERSION;
        byte[] sealed = Arrays.copyOf(header, plaintext.length + SEAL_OVERHEAD);
        try {
            cipher(Cipher.ENCRYPT_MODE, purpose, header).doFinal(plaintext, 0, plaintext.length, sealed, HEADER_BYTES);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM cannot encrypt with AES-GCM", e);
        }
        return sealed;
    }

    /**
     * Decrypts a message. The result is empty if the message is damaged, or was not sealed with this key and purpose.
     */
    public Optional<byte[]> open(String purpose, byte[] sealed) {
        if (sealed.length < SEAL_OVERHEAD || sealed[0] != VERSION) {
            return Optional.empty();
        }
        try {
            return Optional.of(cipher(Cipher.DECRYPT_MODE, purpose, Arrays.copyOf(sealed, HEADER_BYTES))
                    .doFinal(sealed, HEADER_BYTES, sealed.length - HEADER_BYTES));
        } catch (AEADBadTagException notOurs) {
            return Optional.empty();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM cannot decrypt with AES-GCM", e);
        }
    }

    private Cipher cipher(int mode, String purpose, byte[] header) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, new SecretKeySpec(hmac(sealingKey, header, purpose.getBytes(UTF_8)), "AES"), FIXED_NONCE);
        return cipher;
    }

    private static byte[] hmac(byte[] key, byte[]... parts) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            for (byte[] part : parts) {
                mac.update(part);
            }
            return mac.doFinal();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM has no HMAC-SHA256", e);
        }
    }

    @Override
    public String toString() {
        return "the key of cluster " + clusterId;
    }
}
