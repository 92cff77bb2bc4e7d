package io.ibid.core.value;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Where to get SHA-256. To find it among the providers of the platform takes longer than to hash a few bytes, so it is
 * done once.
 */
public final class Sha256 {
    private static final MessageDigest UNUSED = find();

    private Sha256() {}

    /** A new digest. */
    public static MessageDigest digest() {
        try {
            return (MessageDigest) UNUSED.clone();
        } catch (CloneNotSupportedException e) { // a provider is free not to support it
            return find();
        }
    }

    private static MessageDigest find() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every Java platform has SHA-256", e);
        }
    }
}
