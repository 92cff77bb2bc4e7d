package io.ibid.web.classlib;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.MalformedInputException;
import java.nio.charset.StandardCharsets;
import java.nio.charset.UnsupportedCharsetException;
import java.util.Arrays;

/**
 * UTF-8, Latin-1 and ASCII. TeaVM's UTF-8 breaks a surrogate pair that straddles the end of its buffer, and accepts
 * overlong forms.
 */
public final class CharsetStandIns {
    private static final char REPLACEMENT = 0xfffd;

    private CharsetStandIns() {}

    public static byte[] getBytes(String text, Charset charset) {
        boolean isUtf8 = charset.equals(StandardCharsets.UTF_8);
        int maxSingle = maxSingleByte(charset);
        byte[] bytes = new byte[text.length()];
        int size = 0;
        while (size < bytes.length && text.charAt(size) <= maxSingle) {
            bytes[size] = (byte) text.charAt(size);
            size++;
        }
        if (size == bytes.length) {
            return bytes;
        }
        bytes = Arrays.copyOf(bytes, size + 3 * (text.length() - size));
        for (int i = size; i < text.length(); ) {
            int point = text.codePointAt(i);
            i += Character.charCount(point);
            if (point <= maxSingle) {
                bytes[size++] = (byte) point;
            } else if (!isUtf8 || isSurrogate(point)) {
                bytes[size++] = '?';
            } else {
                int following = point < 0x800 ? 1 : point < 0x10000 ? 2 : 3;
                bytes[size++] = (byte) (0xff80 >> following | point >> 6 * following);
                while (--following >= 0) {
                    bytes[size++] = (byte) (0x80 | point >> 6 * following & 0x3f);
                }
            }
        }
        return Arrays.copyOf(bytes, size);
    }

    /** Decodes bytes. The constructors of {@code String} call this method too. */
    public static CharBuffer decode(Charset charset, ByteBuffer in) {
        boolean isUtf8 = charset.equals(StandardCharsets.UTF_8);
        int maxSingle = maxSingleByte(charset);
        char[] characters = new char[in.remaining()];
        int size = 0;
        while (in.hasRemaining()) {
            int lead = in.get() & 0xff;
            int point = lead <= maxSingle ? lead : isUtf8 ? readSequence(lead, in) : REPLACEMENT;
            size += Character.toChars(point, characters, size);
        }
        return CharBuffer.wrap(characters, 0, size);
    }

    /** Always reports malformed input, as a new decoder does. */
    public static CharBuffer decode(CharsetDecoder decoder, ByteBuffer in) throws CharacterCodingException {
        byte[] bytes = new byte[in.remaining()];
        in.get(bytes);
        String text = new String(bytes, decoder.charset());
        if (!Arrays.equals(getBytes(text, decoder.charset()), bytes)) {
            throw new MalformedInputException(1);
        }
        return CharBuffer.wrap(text.toCharArray());
    }

    /** Reads one UTF-8 sequence. The first byte that does not belong to it stays unread. */
    private static int readSequence(int lead, ByteBuffer in) {
        if (lead < 0xc2 || lead > 0xf4) {
            return REPLACEMENT;
        }
        int following = lead < 0xe0 ? 1 : lead < 0xf0 ? 2 : 3;
        int point = lead & 0x3f >> following;
        int min = lead == 0xe0 ? 0xa0 : lead == 0xf0 ? 0x90 : 0x80;
        int max = lead == 0xf4 ? 0x8f : 0xbf;
        for (int i = 0; i < following; i++) {
            int next = in.hasRemaining() ? in.get(in.position()) & 0xff : 0;
            if (next < min || next > max) {
                return REPLACEMENT;
            }
            point = point << 6 | in.get() & 0x3f;
            min = 0x80;
            max = 0xbf;
        }
        return isSurrogate(point) ? REPLACEMENT : point;
    }

    private static boolean isSurrogate(int point) {
        return point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE;
    }

    private static int maxSingleByte(Charset charset) {
        if (charset.equals(StandardCharsets.UTF_8) || charset.equals(StandardCharsets.US_ASCII)) {
            return 0x7f;
        }
        if (charset.equals(StandardCharsets.ISO_8859_1)) {
            return 0xff;
        }
        throw new UnsupportedCharsetException(charset.name());
    }
}
