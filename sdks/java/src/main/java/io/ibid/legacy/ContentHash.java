package io.ibid.legacy;

import io.ibid.core.value.Cbor;
import io.ibid.core.value.Sha256;
import java.math.BigInteger;
import java.security.MessageDigest;
import java.util.List;

/**
 * Hashes documents, so that peers can compare their results. The hash is the first 64 bits of the SHA-256 of the
 * documents' canonical CBOR.
 */
final class ContentHash {
    private static final int BITS = 64;
    /** Proquints encode 16 bits as five letters that alternate between consonants and vowels (Wilkerson 2009). */
    private static final String CONSONANTS = "bdfghjklmnprstvz";

    private static final String VOWELS = "aiou";

    private ContentHash() {}

    static BigInteger of(List<DittoDocument> documents) {
        MessageDigest digest = Sha256.digest();
        for (DittoDocument document : documents) {
            digest.update(Cbor.encode(document.content())); // CBOR is self-delimiting
        }
        return new BigInteger(1, digest.digest()).shiftRight(256 - BITS);
    }

    static String mnemonic(BigInteger hash) {
        StringBuilder words = new StringBuilder();
        for (int shift = BITS - 16; shift >= 0; shift -= 16) {
            int word = hash.shiftRight(shift).intValue() & 0xFFFF;
            words.append(words.isEmpty() ? "" : "-")
                    .append(CONSONANTS.charAt(word >> 12))
                    .append(VOWELS.charAt(word >> 10 & 3))
                    .append(CONSONANTS.charAt(word >> 6 & 15))
                    .append(VOWELS.charAt(word >> 4 & 3))
                    .append(CONSONANTS.charAt(word & 15));
        }
        return words.toString();
    }
}
