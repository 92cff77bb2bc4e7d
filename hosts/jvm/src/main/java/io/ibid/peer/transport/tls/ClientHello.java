package io.ibid.peer.transport.tls;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the application protocols (ALPN) that the first message of TLS offers. They decide which certificate the
 * accepting peer presents, and Conscrypt asks for that certificate before it looks at them.
 */
record ClientHello(List<String> protocols) {
    /** With a post-quantum key share the message has about 2 KB. */
    private static final int BYTES_MAX = 32 << 10;

    static final int RECORD_HEADER_BYTES = 5;
    static final int HANDSHAKE_RECORD = 22;
    private static final int VERSION_AND_RANDOM_BYTES = 34;
    private static final int ALPN_EXTENSION = 16;

    private static final ClientHello MALFORMED = new ClientHello(List.of());

    /**
     * @param received all bytes of the connection so far
     * @return null if the message is incomplete; an empty list if it offers nothing or is malformed, which TLS will
     *     report
     */
    static @Nullable List<String> offeredProtocols(byte[] received) {
        ClientHello hello = parse(received);
        return hello == null ? null : hello.protocols();
    }

    /** Parses the message, or returns null if it is incomplete. */
    static @Nullable ClientHello parse(byte[] received) {
        ByteBuffer records = ByteBuffer.wrap(received);
        ByteArrayOutputStream fragments = new ByteArrayOutputStream();
        boolean mayContinue = received.length <= BYTES_MAX;
        while (records.remaining() >= RECORD_HEADER_BYTES) {
            int type = number(records, 1);
            take(records, 2); // the version
            int length = number(records, 2);
            if (type != HANDSHAKE_RECORD || length > records.remaining()) {
                mayContinue &= type == HANDSHAKE_RECORD;
                break;
            }
            fragments.write(take(records, length), 0, length);
        }
        ByteBuffer message = ByteBuffer.wrap(fragments.toByteArray());
        if (message.remaining() >= Integer.BYTES && (message.getInt() & 0xffffff) <= message.remaining()) {
            return read(message);
        }
        return mayContinue ? null : MALFORMED;
    }

    /** RFC 8446, section 4.1.2, and RFC 7301. */
    private static ClientHello read(ByteBuffer hello) {

        List<String> protocols = new ArrayList<>();
        try {
            take(hello, VERSION_AND_RANDOM_BYTES);
            vector(hello, 1); // the session id
            vector(hello, 2); // the cipher suites
            vector(hello, 1); // the compression methods
            for (ByteBuffer extensions = vector(hello, 2); extensions.hasRemaining(); ) {
                int type = number(extensions, 2);
                ByteBuffer extension = vector(extensions, 2);
                if (type == ALPN_EXTENSION) {
                    for (ByteBuffer names = vector(extension, 2); names.hasRemaining(); ) {
                        protocols.add(new String(take(names, number(names, 1)), StandardCharsets.US_ASCII));
                    }
                }
            }
            return new ClientHello(protocols);
        } catch (BufferUnderflowException malformed) {
            return MALFORMED;
        }
    }

    private static ByteBuffer vector(ByteBuffer in, int lengthBytes) {
        return ByteBuffer.wrap(take(in, number(in, lengthBytes)));
    }

    private static int number(ByteBuffer in, int bytes) {
        return bytes == 1 ? in.get() & 0xff : in.getShort() & 0xffff;
    }

    private static byte[] take(ByteBuffer in, int length) {
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }
}
