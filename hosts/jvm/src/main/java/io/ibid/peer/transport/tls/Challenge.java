package io.ibid.peer.transport.tls;

import io.ibid.core.env.ConnectionFailure.Kind;
import io.ibid.runtime.link.ConnectionException;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32;
import javax.crypto.SecretKey;

/**
 * Makes a dialler prove a discovery secret before the listener responds to its ClientHello, because TLS reveals the
 * listener's certificate to any client. The challenge and the response look like TLS records of application data, but
 * TLS does not see them.
 *
 * <p>The response is an HMAC of the challenge and the ClientHello. The nonce prevents a replay. The ClientHello holds
 * the dialler's key share, so a stranger who relays the challenge to a member cannot decrypt the rest of the handshake.
 * See docs/internals/wire.md.
 */
final class Challenge {
    /**
     * The dialler offers this by ALPN to signal that it can respond. No listener selects it.
     */
    static final String PROTOCOL = "ibid-challenge";

    static final int RECORD = 23;

    private static final int NONCE_BYTES = 16;
    private static final int MAC_BYTES = 16;
    private static final int BODY_BYTES_MAX = Integer.BYTES + 4 * MAC_BYTES;
    private static final short VERSION = 0x0303;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** The secret that the listener demands. The ordinal is on the wire. */
    enum Secret {
        OF_SHARED_KEY,
        OF_LOGIN,
        /** The listener's login has no secret, because release 0.2.0 has issued or stored it. */
        AUTHORITY_KEY
    }

    private final byte[] body;
    private final byte[] transcript;

    private Challenge(byte[] body, byte[] clientHello) {
        this.body = body;
        this.transcript = ByteBuffer.allocate(body.length + clientHello.length)
                .put(body)
                .put(clientHello)
                .array();
    }

    static Challenge create(Secret asked, byte[] clientHello) {
        byte[] body = new byte[1 + NONCE_BYTES];
        RANDOM.nextBytes(body);
        body[0] = (byte) asked.ordinal();
        return new Challenge(body, clientHello);
    }

    static Challenge read(InputStream input, byte[] clientHello) throws IOException {
        byte[] body = readRecord(input);
        if (body.length != 1 + NONCE_BYTES || (body[0] & 0xff) >= Secret.values().length) {
            throw damaged();
        }
        return new Challenge(body, clientHello);
    }

    Secret asked() {
        return Secret.values()[body[0]];
    }

    byte[] encode() {
        return record(body);
    }

    byte[] response(List<SecretKey> secrets) {
        ByteBuffer response = ByteBuffer.allocate(secrets.size() * MAC_BYTES + Integer.BYTES);
        secrets.forEach(secret -> response.put(mac(secret)));
        return record(response.putInt(checksum(response.array())).array());
    }

    /** Returns whether the dialler has one of the secrets. */
    boolean readResponse(InputStream input, List<SecretKey> secrets) throws IOException {
        byte[] response = readRecord(input);
        int end = response.length - Integer.BYTES;
        if (end % MAC_BYTES != 0 || ByteBuffer.wrap(response).getInt(end) != checksum(response)) {
            throw damaged();
        }
        boolean isProven = false;
        for (SecretKey secret : secrets) {
            byte[] expected = mac(secret);
            for (int at = 0; at < end; at += MAC_BYTES) {
                isProven |= MessageDigest.isEqual(expected, Arrays.copyOfRange(response, at, at + MAC_BYTES));
            }
        }
        return isProven;
    }

    private byte[] mac(SecretKey secret) {
        return Arrays.copyOf(DiscoverySecrets.hmac(secret, "ibid link challenge", transcript), MAC_BYTES);
    }

    /** Returns a checksum that distinguishes bytes damaged by the link from a wrong key. */
    private int checksum(byte[] response) {
        CRC32 crc = new CRC32();
        crc.update(transcript, 0, transcript.length);
        crc.update(response, 0, response.length - Integer.BYTES);
        return (int) crc.getValue();
    }

    private static byte[] record(byte[] body) {
        return ByteBuffer.allocate(ClientHello.RECORD_HEADER_BYTES + body.length)
                .put((byte) RECORD)
                .putShort(VERSION)
                .putShort((short) body.length)
                .put(body)
                .array();
    }

    private static byte[] readRecord(InputStream input) throws IOException {
        DataInputStream in = new DataInputStream(input);
        if (in.readUnsignedByte() != RECORD || in.readShort() != VERSION) {
            throw damaged();
        }
        int length = in.readUnsignedShort();
        if (length > BODY_BYTES_MAX) {
            throw damaged();
        }
        byte[] body = new byte[length];
        in.readFully(body);
        return body;
    }

    /** Returns the TLS alert {@code access_denied}. */
    static byte[] denial() {
        return new byte[] {21, 3, 3, 0, 2, 2, 49};
    }

    static ConnectionException damaged() {
        return new ConnectionException(
                Kind.ABANDONED, "the TLS handshake broke off, because its bytes arrived damaged");
    }
}
