package io.ibid.server.http;

import static io.ibid.server.threshold.ServerThreshold.HTTP_SPOOL_MEMORY_BYTES;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.encryption.JcaProvider;
import io.ibid.runtime.encryption.DataCipher;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Buffers a response between the statement that produces it and the client that reads it: in memory while it is short,
 * and then in an unlinked file. So the memory per request is bounded, the status line can wait until the outcome is
 * known, and the snapshot is released before the first byte is sent. One thread writes the spool, and then another
 * sends it.
 */
public final class Spool implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Spool.class);

    private final Path directory;
    private final int memoryMax;
    private final DataCipher cipher;
    private byte[] buffer;
    private int buffered;
    private long size;
    private @Nullable FileChannel file;
    private long pieces;

    /**
     * Creates an empty spool.
     *
     * @param isEncrypted whether the file is encrypted, with a key that is never stored
     */
    public Spool(Path directory, int memoryMax, boolean isEncrypted) {
        this.cipher = isEncrypted ? DataCipher.random(JcaProvider.INSTANCE) : DataCipher.NONE;
        this.directory = directory;
        this.memoryMax = memoryMax;
        this.buffer = new byte[Math.min(1024, memoryMax)];
    }

    public long size() {
        return size;
    }

    public boolean isInFile() {
        return file != null;
    }

    public void write(byte[] bytes) {
        write(bytes, 0, bytes.length);
    }

    public void write(byte[] bytes, int offset, int length) {
        size += length;
        HTTP_SPOOL_MEMORY_BYTES.observe(size > memoryMax);
        int from = offset;
        int left = length;
        while (left > 0) {
            if (buffered == buffer.length) {
                ensureCapacity(left);
            }
            int count = Math.min(left, buffer.length - buffered);
            System.arraycopy(bytes, from, buffer, buffered, count);
            buffered += count;
            from += count;
            left -= count;
        }
    }

    private void ensureCapacity(int wanted) {
        if (buffer.length < memoryMax) {
            long grown = Math.max(2L * buffer.length, (long) buffered + wanted);
            buffer = Arrays.copyOf(buffer, (int) Math.min(memoryMax, grown));
        } else {
            flush();
        }
    }

    private void flush() {
        try {
            FileChannel target = file;
            if (target == null) {
                file = target = open();
            }
            ByteBuffer bytes = cipher.encrypts()
                    ? ByteBuffer.wrap(cipher.seal("piece " + pieces++, Arrays.copyOf(buffer, buffered)))
                    : ByteBuffer.wrap(buffer, 0, buffered);
            while (bytes.hasRemaining()) {
                target.write(bytes);
            }
            buffered = 0;
        } catch (IOException e) {
            throw new IbidException(
                    ErrorCode.STORE_BACKEND,
                    "cannot buffer a large response in " + directory + ": " + e.getMessage(),
                    e);
        }
    }

    private FileChannel open() throws IOException {
        Path path = directory.resolve(
                "answer-" + Long.toHexString(ThreadLocalRandom.current().nextLong()));
        // On POSIX systems the file is unlinked right here, so that even a killed process leaves nothing behind.
        return FileChannel.open(
                path,
                StandardOpenOption.CREATE_NEW,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }

    /** Sends everything, in pieces of the size of the buffer. Nothing may be written afterwards. */
    public void sendTo(OutputStream out) throws IOException {
        FileChannel source = file;
        if (source == null) {
            out.write(buffer, 0, buffered);
            return;
        }
        flush();
        source.position(0);
        if (cipher.encrypts()) {
            sendSealed(Channels.newInputStream(source), out);
            return;
        }
        ByteBuffer piece = ByteBuffer.wrap(buffer);
        while (source.read(piece.clear()) > 0) {
            out.write(buffer, 0, piece.position());
        }
    }

    /** Decrypts and sends the file. Every piece except the last has the size of the full buffer. */
    private void sendSealed(InputStream in, OutputStream out) throws IOException {
        for (long piece = 0; piece < pieces; piece++) {
            byte[] plain = cipher.open("piece " + piece, in.readNBytes(memoryMax + DataCipher.OVERHEAD_BYTES));
            if (plain == null) {
                throw new IOException("the buffer of a large response in " + directory + " is damaged");
            }
            out.write(plain);
        }
    }

    @Override
    public void close() {
        buffer = new byte[0];
        buffered = 0;
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException e) {
            LOG.warn("Cannot close a spool file in {}", directory, e);
        }
    }
}
