package io.ibid.core.value;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Supplies SHA-256 digests. Looking the algorithm up among the platform's providers takes longer than hashing a few
 * bytes, so it is done once.
 */
public final class Sha256 {
    private static final MessageDigest UNUSED = find();

    private Sha256() {}

    /** Returns a new digest. */
    public static MessageDigest digest() {
        try {
            return (MessageDigest) UNUSED.clone();
        } catch (CloneNotSupportedException e) { // a provider need not support cloning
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
