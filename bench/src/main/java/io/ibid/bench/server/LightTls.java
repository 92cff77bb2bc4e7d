package io.ibid.bench.server;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ibid.core.value.ByteWriter;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.concurrent.ThreadLocalRandom;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.math.ec.rfc7748.X25519;

/**
 * A TLS 1.3 client (RFC 8446) that only generates load. It negotiates what the JDK's client does, X25519 and AES-256-GCM, and the server
 * does a full handshake. But it <b>does not authenticate the server</b>, and all connections use one key. With the JDK's client, thousands of
 * devices would take as much processor time as the server that shares their cores. Confined to one thread.
 */
final class LightTls extends InputStream {
    private static final int CHANGE_CIPHER_SPEC = 20;
    private static final int ALERT = 21;
    private static final int HANDSHAKE = 22;
    private static final int APPLICATION_DATA = 23;
    private static final int CLIENT_HELLO = 1;
    private static final int FINISHED = 20;
    private static final int HEADER_BYTES = 5;
    private static final int TAG_BYTES = 16;
    private static final int HASH_BYTES = 48;
    private static final int RANDOM_BYTES = 32;

    /** The ClientHello between the session id and the key: one cipher suite, no compression, and the extensions. */
    private static final byte[] OFFER = HexFormat.of()
            .parseHex("00021302" + "0100" + "0049"
                    + "002b0003020304" // supported_versions: 1.3
                    + "000a00040002001d" // supported_groups: X25519
                    + "000d000600040403" + "0503" // signature_algorithms: ECDSA with SHA-256 and SHA-384
                    + "002d00020101" // psk_key_exchange_modes, for which the server issues a ticket
                    + "003300260024001d0020"); // key_share: X25519

    private static final byte[] SERVER_KEY_SHARE = HexFormat.of().parseHex("00330024001d0020");

    private static final byte[] PRIVATE_KEY = randomBytes();
    private static final byte[] PUBLIC_KEY = new byte[X25519.POINT_SIZE];

    static {
        X25519.scalarMultBase(PRIVATE_KEY, 0, PUBLIC_KEY, 0);
    }

    private final DataInputStream in;
    private final ChannelStream out;
    private final Mac mac = Mac.getInstance("HmacSHA384");
    private final ByteArrayOutputStream handshake = new ByteArrayOutputStream(0);
    private Direction reading;
    private Direction writing;
    private ByteBuffer received = ByteBuffer.allocate(0);

    /** Runs the handshake. */
    static LightTls connect(ChannelStream channel) throws IOException {
        try {
            return new LightTls(channel);
        } catch (GeneralSecurityException e) {
            throw new IOException("the TLS handshake failed", e);
        }
    }

    private LightTls(ChannelStream channel) throws IOException, GeneralSecurityException {
        out = channel;
        in = new DataInputStream(new BufferedInputStream(out, 1_024));
        byte[] shared = exchangeKeys();

        byte[] zeros = new byte[HASH_BYTES];
        byte[] secret = nextSecret(hmac(zeros, zeros), shared);
        byte[] clientSecret = expand(secret, "c hs traffic", transcript(), HASH_BYTES);
        reading = new Direction(expand(secret, "s hs traffic", transcript(), HASH_BYTES));
        writing = new Direction(clientSecret);
        // The server sends each message in its own record.
        for (int type = 0; type != FINISHED; ) {
            byte[] message = readEncrypted();
            type = message[0];
            handshake.write(message, 0, message.length - 1);
        }

        byte[] transcript = transcript();
        byte[] finished = hmac(expand(clientSecret, "finished", new byte[0], HASH_BYTES), transcript);
        out.write(writing.seal(HANDSHAKE, message(FINISHED, finished)));
        byte[] master = nextSecret(secret, zeros);
        reading = new Direction(expand(master, "s ap traffic", transcript, HASH_BYTES));
        writing = new Direction(expand(master, "c ap traffic", transcript, HASH_BYTES));
    }

    /** Sends the ClientHello, reads the ServerHello, and returns the shared secret. */
    private byte[] exchangeKeys() throws IOException {
        byte[] hello = message(
                CLIENT_HELLO,
                new ByteWriter()
                        .u8(3)
                        .u8(3)
                        .bytes(randomBytes())
                        .u8(RANDOM_BYTES)
                        .bytes(randomBytes())
                        .bytes(OFFER)
                        .bytes(PUBLIC_KEY)
                        .toByteArray());
        out.write(fillRecord(newRecord(HANDSHAKE, hello.length), hello));

        byte[] response = readRecord();
        handshake.writeBytes(hello);
        handshake.write(response, HEADER_BYTES, response.length - HEADER_BYTES);
        int length = SERVER_KEY_SHARE.length;
        for (int at = response.length - X25519.POINT_SIZE; at >= length; at--) {
            if (Arrays.equals(response, at - length, at, SERVER_KEY_SHARE, 0, length)) {
                byte[] shared = new byte[X25519.POINT_SIZE];
                X25519.scalarMult(PRIVATE_KEY, 0, response, at, shared, 0);
                return shared;
            }
        }
        throw new IOException("the server's response to the ClientHello has no X25519 key");
    }

    private static byte[] randomBytes() {
        byte[] bytes = new byte[RANDOM_BYTES];
        ThreadLocalRandom.current().nextBytes(bytes);
        return bytes;
    }

    private static byte[] message(int type, byte[] body) {
        return ByteBuffer.allocate(Integer.BYTES + body.length)
                .putInt(type << 24 | body.length)
                .put(body)
                .array();
    }

    // ---- the key schedule

    private byte[] transcript() throws GeneralSecurityException {
        return MessageDigest.getInstance("SHA-384").digest(handshake.toByteArray());
    }

    private byte[] nextSecret(byte[] previous, byte[] input) throws GeneralSecurityException {
        byte[] noMessages = MessageDigest.getInstance("SHA-384").digest();
        return hmac(expand(previous, "derived", noMessages, HASH_BYTES), input);
    }

    /** HKDF-Expand-Label, for at most one block. */
    private byte[] expand(byte[] secret, String label, byte[] context, int length) throws GeneralSecurityException {
        byte[] name = ("tls13 " + label).getBytes(US_ASCII);
        ByteWriter info = new ByteWriter().u8(0).u8(length).u8(name.length).bytes(name);
        return Arrays.copyOf(
                hmac(secret, info.u8(context.length).bytes(context).u8(1).toByteArray()), length);
    }

    private byte[] hmac(byte[] key, byte[] data) throws GeneralSecurityException {
        mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
        return mac.doFinal(data);
    }

    // ---- records

    private static byte[] newRecord(int type, int length) {
        return ByteBuffer.allocate(HEADER_BYTES + length)
                .put((byte) type)
                .putShort((short) 0x0303)
                .putShort((short) length)
                .array();
    }

    private static byte[] fillRecord(byte[] record, byte[] body) {
        System.arraycopy(body, 0, record, HEADER_BYTES, body.length);
        return record;
    }

    /** Returns a record with its header. */
    private byte[] readRecord() throws IOException {
        int type = in.readUnsignedByte();
        in.readShort();
        byte[] record = newRecord(type, in.readUnsignedShort());
        in.readFully(record, HEADER_BYTES, record.length - HEADER_BYTES);
        return record;
    }

    /** Returns the content of the next record, followed by a byte with its type. */
    private byte[] readEncrypted() throws IOException {
        byte[] record = readRecord();
        byte[] content = reading.open(record[0] == CHANGE_CIPHER_SPEC ? readRecord() : record);
        if (content[content.length - 1] == ALERT) {
            throw new IOException("the server has sent the TLS alert " + content[1]);
        }
        return content;
    }

    /** @param bytes at most 16 KiB */
    void write(byte[] bytes) throws IOException {
        out.write(writing.seal(APPLICATION_DATA, bytes));
    }

    @Override
    public int read() throws IOException {
        return fill().get() & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        int count = length == 0 ? 0 : Math.min(length, fill().remaining());
        received.get(bytes, offset, count);
        return count;
    }

    /** Counts encrypted bytes too. */
    @Override
    public int available() throws IOException {
        return received.remaining() + in.available();
    }

    private ByteBuffer fill() throws IOException {
        while (!received.hasRemaining()) {
            byte[] content = readEncrypted();
            if (content[content.length - 1] == APPLICATION_DATA) { // and not a session ticket
                received = ByteBuffer.wrap(content, 0, content.length - 1);
            }
        }
        return received;
    }

    /** The keys and the sequence number of one direction. */
    private final class Direction {
        private static final int KEY_BYTES = 32;
        private static final int NONCE_BYTES = 12;

        private final Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        private final SecretKeySpec key;
        private final byte[] iv;
        private long sequence;

        Direction(byte[] secret) throws GeneralSecurityException {
            key = new SecretKeySpec(expand(secret, "key", new byte[0], KEY_BYTES), "AES");
            iv = expand(secret, "iv", new byte[0], NONCE_BYTES);
        }

        byte[] seal(int type, byte[] content) throws IOException {
            byte[] inner = Arrays.copyOf(content, content.length + 1);
            inner[content.length] = (byte) type;
            byte[] record = newRecord(APPLICATION_DATA, inner.length + TAG_BYTES);
            return fillRecord(record, apply(Cipher.ENCRYPT_MODE, record, inner, 0));
        }

        /** Returns the content and its type, without the padding. */
        byte[] open(byte[] record) throws IOException {
            byte[] inner = apply(Cipher.DECRYPT_MODE, record, record, HEADER_BYTES);
            int length = inner.length;
            while (inner[length - 1] == 0) {
                length--;
            }
            return Arrays.copyOf(inner, length);
        }

        private byte[] apply(int mode, byte[] header, byte[] input, int from) throws IOException {
            ByteBuffer nonce = ByteBuffer.wrap(iv.clone());
            int counterAt = NONCE_BYTES - Long.BYTES;
            nonce.putLong(counterAt, nonce.getLong(counterAt) ^ sequence++);
            try {
                cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce.array()));
                cipher.updateAAD(header, 0, HEADER_BYTES);
                return cipher.doFinal(input, from, input.length - from);
            } catch (GeneralSecurityException e) {
                throw new IOException("cannot protect or open a TLS record", e);
            }
        }
    }
}
