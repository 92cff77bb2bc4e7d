package io.ibid.peer.transport.stream;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The framing of SLIP (RFC 1055), in which a reader finds the next packet wherever in the stream it starts. One thread
 * reads.
 */
final class Slip {
    /** The longest packet. A longer run of bytes is noise. */
    static final int PACKET_BYTES = 1 + (16 << 10);

    private static final byte END = (byte) 0xc0;
    private static final byte ESC = (byte) 0xdb;
    private static final byte ESC_END = (byte) 0xdc;
    private static final byte ESC_ESC = (byte) 0xdd;

    private final InputStream in;
    private final byte[] buffer = new byte[PACKET_BYTES];
    private final byte[] packet = new byte[PACKET_BYTES + 1];
    private int position;
    private int limit;

    Slip(InputStream in) {
        this.in = in;
    }

    /** The leading END separates the packet from noise, or from half a packet of a process that has died. */
    static byte[] encode(byte[] packet) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(packet.length + packet.length / 64 + 2);
        out.write(END);
        int from = 0;
        for (int i = 0; i < packet.length; i++) {
            if (packet[i] == END || packet[i] == ESC) {
                out.write(packet, from, i - from);
                out.write(ESC);
                out.write(packet[i] == END ? ESC_END : ESC_ESC);
                from = i + 1;
            }
        }
        out.write(packet, from, packet.length - from);
        out.write(END);
        return out.toByteArray();
    }

    /** Returns the next packet, which is never empty, or null at the end of the stream. */
    byte @Nullable [] next() throws IOException {
        int length = 0;
        boolean isEscaped = false;
        while (position < limit || fill()) {
            byte next = buffer[position++];
            if (next == END) {
                if (length > 0 && length <= PACKET_BYTES) {
                    return Arrays.copyOf(packet, length);
                }
                length = 0;
            } else if (next != ESC && length < packet.length) {
                packet[length++] = !isEscaped ? next : next == ESC_END ? END : ESC;
            }
            isEscaped = next == ESC;
        }
        return null;
    }

    private boolean fill() throws IOException {
        position = 0;
        do {
            limit = in.read(buffer);
        } while (limit == 0);
        return limit > 0;
    }
}
