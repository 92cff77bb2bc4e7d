package io.ibid.server.auth;

import static io.ibid.server.threshold.ServerThreshold.API_KEY_MIN_CHARS;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;

/**
 * The operator key, of which only the SHA-256 is kept. A key is random and long, so a fast hash is as safe as a slow
 * one. Hashes are compared in constant time.
 */
public final class ApiKey {

    private static final String ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
    /** A marker in the middle of every generated key, by which scanners for leaked secrets can recognize it. */
    private static final String MARK = "ibidapikey";

    private final byte[] hash;

    private ApiKey(byte[] hash) {
        this.hash = hash;
    }

    /**
     * Hashes a key.
     *
     * @throws IbidException if the key is too short, or no header could carry it
     */
    public static ApiKey of(String text) {
        if (!API_KEY_MIN_CHARS.isReachedBy(text.length())) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "an API key must have at least " + API_KEY_MIN_CHARS.value() + " characters, not " + text.length());
        }
        if (!text.equals(text.strip()) || text.chars().anyMatch(c -> c < ' ' || c > '~')) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "an API key travels in an HTTP header, so it must be printable ASCII without a space at either end");
        }
        return new ApiKey(sha256(text));
    }

    public static ApiKey ofHash(byte[] hash) {
        return new ApiKey(hash.clone());
    }

    /** Generates a key: 8 random letters and digits, the marker, and 32 more. */
    public static String generate(SecureRandom random) {
        return letters(random, 8) + MARK + letters(random, 32);
    }

    /** Returns whether the string may contain a generated key, and so must not be quoted. */
    static boolean resemblesKey(String text) {
        return text.contains(MARK);
    }

    private static String letters(SecureRandom random, int count) {
        StringBuilder letters = new StringBuilder(count);
        for (int i = 0; i < count; i++) {
            letters.append(ALPHABET.charAt(random.nextInt(ALPHABET.length())));
        }
        return letters.toString();
    }

    public byte[] hash() {
        return hash.clone();
    }

    public boolean matches(String text) {
        return MessageDigest.isEqual(hash, sha256(text));
    }

    static byte[] sha256(String text) {
        return Sha256.digest().digest(text.getBytes(StandardCharsets.UTF_8));
    }
}
