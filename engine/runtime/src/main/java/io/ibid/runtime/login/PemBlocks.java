package io.ibid.runtime.login;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** The labelled blocks of PEM text (RFC 7468), whatever they hold. */
public final class PemBlocks {
    public static final String CERTIFICATE = "CERTIFICATE";

    private static final int LINE_CHARS = 64;

    private PemBlocks() {}

    public static String write(String label, byte[] der) {
        String base64 = Base64.getEncoder().encodeToString(der);
        StringBuilder text = new StringBuilder("-----BEGIN " + label + "-----\n");
        for (int from = 0; from < base64.length(); from += LINE_CHARS) {
            text.append(base64, from, Math.min(base64.length(), from + LINE_CHARS))
                    .append('\n');
        }
        return text + "-----END " + label + "-----\n";
    }

    /** @throws IllegalArgumentException if a block with the label is not base64 */
    public static List<byte[]> read(String label, String text) {
        String begin = "-----BEGIN " + label + "-----";
        List<byte[]> blocks = new ArrayList<>();
        for (int at = text.indexOf(begin); at >= 0; at = text.indexOf(begin, at)) {
            StringBuilder base64 = new StringBuilder();
            for (at += begin.length(); at < text.length() && text.charAt(at) != '-'; at++) {
                char next = text.charAt(at);
                if ((next < 0x80 && Character.isLetterOrDigit(next)) || "+/=".indexOf(next) >= 0) {
                    base64.append(next);
                }
            }
            if (text.startsWith("-----END " + label + "-----", at)) {
                blocks.add(Base64.getDecoder().decode(base64.toString()));
            }
        }
        return blocks;
    }
}
