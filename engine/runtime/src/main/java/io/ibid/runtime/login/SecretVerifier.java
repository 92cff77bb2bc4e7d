package io.ibid.runtime.login;

import io.ibid.core.platform.Hex;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;

/**
 * The salted, slow hash of a user's PIN or key: PBKDF2 with HMAC-SHA256 (RFC 8018). Computing one blocks.
 *
 * @param salt any text that no other verifier has
 * @param hash 32 bytes in hex
 */
record SecretVerifier(String salt, long iterations, String hash) {
    /** A user waits for these at each switch, also on an old tablet and in a browser. */
    static final long ITERATIONS = 100_000;

    private static final int BLOCK_BYTES = 64;

    static SecretVerifier of(String secret, String salt, long iterations) {
        MessageDigest digest = Sha256.digest();
        byte[] key = secret.getBytes(StandardCharsets.UTF_8);
        byte[] block = Arrays.copyOf(key.length > BLOCK_BYTES ? digest.digest(key) : key, BLOCK_BYTES);
        byte[] innerPad = xor(block, 0x36);
        byte[] outerPad = xor(block, 0x5c);
        byte[] firstBlockIndex = {0, 0, 0, 1};
        byte[] round = new ByteWriter()
                .bytes(salt.getBytes(StandardCharsets.UTF_8))
                .bytes(firstBlockIndex)
                .toByteArray();
        byte[] hash = new byte[32];
        for (long i = 0; i < iterations; i++) {
            digest.update(innerPad);
            byte[] inner = digest.digest(round);
            digest.update(outerPad);
            round = digest.digest(inner);
            for (int at = 0; at < hash.length; at++) {
                hash[at] ^= round[at];
            }
        }
        return new SecretVerifier(salt, iterations, Hex.format(hash));
    }

    private static byte[] xor(byte[] block, int pad) {
        byte[] padded = new byte[block.length];
        for (int at = 0; at < block.length; at++) {
            padded[at] = (byte) (block[at] ^ pad);
        }
        return padded;
    }

    boolean accepts(String secret) {
        return MessageDigest.isEqual(
                of(secret, salt, iterations).hash.getBytes(StandardCharsets.UTF_8),
                hash.getBytes(StandardCharsets.UTF_8));
    }

    /** Omits the hash. */
    @Override
    public String toString() {
        return "SecretVerifier";
    }
}
