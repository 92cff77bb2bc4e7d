package io.ibid.model;

import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.SplittableRandom;

/**
 * Stands for a long random string, so that the model need not hold it. The string starts with its seed, which makes it
 * checkable.
 */
record Filler(int seed, int length) implements Serializable {
    static final int LENGTH_MIN = 8;

    String expand() {
        byte[] letters = new byte[length];
        new SplittableRandom(seed).nextBytes(letters);
        for (int i = 0; i < length; i++) {
            letters[i] = (byte) ('@' + (letters[i] & 31));
        }
        byte[] head = HexFormat.of().toHexDigits(seed).getBytes(StandardCharsets.US_ASCII);
        System.arraycopy(head, 0, letters, 0, head.length);
        return new String(letters, StandardCharsets.US_ASCII);
    }

    /** The filler that expands to this string. Fails if the string was damaged. */
    static Filler of(String string) {
        Filler filler = new Filler(HexFormat.fromHexDigits(string, 0, LENGTH_MIN), string.length());
        if (!filler.expand().equals(string)) {
            throw new AssertionError("the store returned a damaged " + filler);
        }
        return filler;
    }

    @Override
    public String toString() {
        return "<" + length + " letters>";
    }
}
