package io.ibid.bench.server;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * The JDK's TLS client on a channel that a {@link Poller} can take over. Every handshake is a full one. It accepts any
 * certificate, because it dials only the benchmark's own server. Used by one thread at a time.
 */
final class TlsStream extends InputStream {
    private static final int HEADER_BYTES = 5;
    private static final SSLContext CONTEXT = context();

    private final SSLEngine engine = CONTEXT.createSSLEngine();
    private final ChannelStream channel;
    private final DataInputStream records;
    private ByteBuffer received = ByteBuffer.allocate(0);

    /** Runs the handshake. */
    TlsStream(ChannelStream channel) throws IOException {
        this.channel = channel;
        records = new DataInputStream(new BufferedInputStream(channel, 1_024));
        engine.setUseClientMode(true);
        engine.beginHandshake();
        while (engine.getHandshakeStatus() != SSLEngineResult.HandshakeStatus.NOT_HANDSHAKING) {
            switch (engine.getHandshakeStatus()) {
                case NEED_TASK -> engine.getDelegatedTask().run();
                case NEED_WRAP -> write(new byte[0]);
                default -> readRecord();
            }
        }
    }

    /** Buffers are not kept, because thousands of connections would each hold 16 KiB. */
    void write(byte[] bytes) throws IOException {
        ByteBuffer plain = ByteBuffer.wrap(bytes);
        byte[] record = new byte[engine.getSession().getPacketBufferSize()];
        do {
            int length = requireOk(engine.wrap(plain, ByteBuffer.wrap(record))).bytesProduced();
            channel.write(Arrays.copyOf(record, length));
        } while (plain.hasRemaining());
    }

    private void readRecord() throws IOException {
        byte[] header = new byte[HEADER_BYTES];
        records.readFully(header);
        int length = Short.toUnsignedInt(ByteBuffer.wrap(header).getShort(HEADER_BYTES - Short.BYTES));
        byte[] record = Arrays.copyOf(header, HEADER_BYTES + length);
        records.readFully(record, HEADER_BYTES, length);
        received = ByteBuffer.allocate(record.length);
        requireOk(engine.unwrap(ByteBuffer.wrap(record), received));
        received.flip();
    }

    private static SSLEngineResult requireOk(SSLEngineResult result) throws IOException {
        if (result.getStatus() != SSLEngineResult.Status.OK) {
            throw new IOException("the TLS connection has the status " + result.getStatus());
        }
        return result;
    }

    private ByteBuffer plainText() throws IOException {
        while (!received.hasRemaining()) {
            readRecord();
        }
        return received;
    }

    @Override
    public int read() throws IOException {
        return Byte.toUnsignedInt(plainText().get());
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        int count = Math.min(length, plainText().remaining());
        received.get(bytes, offset, count);
        return count;
    }

    /** Also counts buffered bytes that are not decrypted yet. */
    @Override
    public int available() throws IOException {
        return received.remaining() + records.available();
    }

    private static SSLContext context() {
        try {
            SSLContext context = SSLContext.getInstance("TLSv1.3");
            context.init(null, new TrustManager[] {new AnyCertificate()}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK has no TLS 1.3", e);
        }
    }

    private static final class AnyCertificate implements X509TrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
