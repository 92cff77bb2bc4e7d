package io.ibid.web.classlib;

import java.nio.charset.StandardCharsets;

/** Base64 (RFC 4648). TeaVM's decoder accepts any character, and traps on some inputs. */
public final class WasmBase64 {
    private static final String COMMON = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
    private static final String BASIC = COMMON + "+/";
    private static final String FOR_URLS = COMMON + "-_";

    private WasmBase64() {}

    public static Encoder getEncoder() {
        return new Encoder(BASIC, true);
    }

    public static Encoder getUrlEncoder() {
        return new Encoder(FOR_URLS, true);
    }

    public static Decoder getDecoder() {
        return new Decoder(BASIC);
    }

    public static Decoder getUrlDecoder() {
        return new Decoder(FOR_URLS);
    }

    /** Writes no line breaks. */
    public record Encoder(String alphabet, boolean pads) {
        public Encoder withoutPadding() {
            return new Encoder(alphabet, false);
        }

        public byte[] encode(byte[] bytes) {
            return encodeToString(bytes).getBytes(StandardCharsets.US_ASCII);
        }

        public String encodeToString(byte[] bytes) {
            StringBuilder text = new StringBuilder();
            int pending = 0;
            int bits = 0;
            for (byte next : bytes) {
                pending = pending << 8 | next & 0xff;
                for (bits += 8; bits >= 6; bits -= 6) {
                    text.append(alphabet.charAt(pending >> bits - 6 & 0x3f));
                }
            }
            if (bits > 0) {
                text.append(alphabet.charAt(pending << 6 - bits & 0x3f));
            }
            return text.append("=".repeat(pads ? -text.length() & 3 : 0)).toString();
        }
    }

    /** The padding may be absent, but not incomplete. */
    public record Decoder(String alphabet) {
        public byte[] decode(String text) {
            int digits = text.length() - (text.endsWith("==") ? 2 : text.endsWith("=") ? 1 : 0);
            if (digits % 4 == 1 || digits < text.length() && text.length() % 4 != 0) {
                throw new IllegalArgumentException("The last unit of the Base64 text is incomplete");
            }
            byte[] bytes = new byte[(int) (digits * 3L / 4)];
            int pending = 0;
            int size = 0;
            for (int i = 0; i < digits; i++) {
                int digit = alphabet.indexOf(text.charAt(i));
                if (digit < 0) {
                    throw new IllegalArgumentException(
                            "Illegal base64 character " + Integer.toHexString(text.charAt(i)));
                }
                pending = pending << 6 | digit;
                if (i % 4 > 0) {
                    bytes[size++] = (byte) (pending >> 6 - 2 * (i % 4));
                }
            }
            return bytes;
        }
    }
}
