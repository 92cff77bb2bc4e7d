package io.ibid.runtime.login;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.StringTokenizer;

/**
 * The part of ASN.1's distinguished encoding (X.690) that Ibid's certificates and signatures need. The platform parses
 * certificates.
 */
public final class Der {
    public static final int BOOLEAN = 0x01;
    static final int INTEGER = 0x02;
    public static final int BIT_STRING = 0x03;
    public static final int OCTET_STRING = 0x04;
    public static final int UTF8_STRING = 0x0c;
    static final int SEQUENCE = 0x30;
    public static final int SET = 0x31;

    private static final int OBJECT_IDENTIFIER = 0x06;

    private Der() {}

    public static byte[] element(int tag, byte[]... contents) {
        int length = 0;
        for (byte[] content : contents) {
            length += content.length;
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        int lengthBytes = length < 0x80 ? 0 : Integer.BYTES - Integer.numberOfLeadingZeros(length) / 8;
        out.write(lengthBytes == 0 ? length : 0x80 | lengthBytes);
        for (int i = lengthBytes - 1; i >= 0; i--) {
            out.write(length >>> (8 * i));
        }
        for (byte[] content : contents) {
            out.write(content, 0, content.length);
        }
        return out.toByteArray();
    }

    public static byte[] sequence(byte[]... elements) {
        return element(SEQUENCE, elements);
    }

    public static byte[] integer(BigInteger value) {
        return element(INTEGER, value.toByteArray());
    }

    public static byte[] oid(String dotted) {
        String[] arcs = Collections.list(new StringTokenizer(dotted, ".")).toArray(new String[0]);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(40 * Integer.parseInt(arcs[0]) + Integer.parseInt(arcs[1]));
        for (int i = 2; i < arcs.length; i++) {
            BigInteger arc = new BigInteger(arcs[i]);
            for (int shift = Math.max(0, arc.bitLength() - 1) / 7 * 7; shift >= 0; shift -= 7) {
                out.write((arc.shiftRight(shift).intValue() & 0x7f) | (shift == 0 ? 0 : 0x80));
            }
        }
        return element(OBJECT_IDENTIFIER, out.toByteArray());
    }

    /** As {@link #readContent}, for an element that holds further ones. */
    public static ByteBuffer enter(ByteBuffer in) {
        return ByteBuffer.wrap(readContent(in));
    }

    /**
     * Returns the content of the next element.
     *
     * @throws BufferUnderflowException if the input ends before it
     */
    public static byte[] readContent(ByteBuffer in) {
        in.get();
        int first = in.get() & 0xff;
        int length = first < 0x80 ? first : 0;
        for (int i = 0x80; i < first; i++) {
            length = length << 8 | (in.get() & 0xff);
        }
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] content = new byte[length];
        in.get(content);
        return content;
    }
}
