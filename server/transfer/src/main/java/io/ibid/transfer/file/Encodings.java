package io.ibid.transfer.file;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Pattern;

/** Detects the encoding of a file from its first bytes. */
final class Encodings {
    static final Charset WESTERN = Charset.forName("windows-1252");

    private static final Charset UTF_32LE = Charset.forName("UTF-32LE");
    private static final Charset UTF_32BE = Charset.forName("UTF-32BE");

    /**
     * In a Western language three accented letters seldom follow each other; in Cyrillic, Greek or Chinese such bytes
     * make whole words.
     */
    private static final Pattern NOT_WESTERN = Pattern.compile("[^\\x00-\\x7F]{3}|\uFFFD");

    private Encodings() {}

    /**
     * Returns the encoding that a byte order mark indicates, or that the zero bytes of an initial ASCII character
     * indicate. The default is UTF-8.
     */
    static Charset ofStart(byte[] start) {
        String hex = HexFormat.of().formatHex(start, 0, Math.min(4, start.length));
        if (hex.matches("fffe0000|..000000")) {
            return UTF_32LE;
        }
        if (hex.matches("0000feff|000000..")) {
            return UTF_32BE;
        }
        if (hex.matches("fffe.*|..00..00")) {
            return StandardCharsets.UTF_16LE;
        }
        return hex.matches("feff.*|00..00..") ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_8;
    }

    /**
     * Works like {@link #ofStart}, but returns Windows-1252 if the sample looks like Western text and none of its
     * non-ASCII characters is valid UTF-8.
     *
     * @param isWhole false if the sample may end inside a character
     */
    static Charset ofSample(byte[] sample, boolean isWhole) {
        Charset unicode = ofStart(sample);
        if (!unicode.equals(StandardCharsets.UTF_8)) {
            return unicode;
        }
        String asUtf8 = new String(sample, StandardCharsets.UTF_8);
        int firstInvalid = asUtf8.indexOf('\uFFFD');
        boolean isInvalid = firstInvalid >= 0 && (isWhole || firstInvalid < asUtf8.length() - 1);
        boolean isWestern = isInvalid
                && asUtf8.chars().allMatch(character -> character < 0x80 || character == '\uFFFD')
                && !NOT_WESTERN.matcher(new String(sample, WESTERN)).find();
        return isWestern ? WESTERN : unicode;
    }
}
