package io.ibid.transfer.file;

import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.FileErrors;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;

/**
 * Decodes text strictly: a byte that does not belong to the encoding is a failure that names its line. Skips a byte
 * order mark.
 */
public final class TextReader extends Reader {
    private static final int BUFFER = 1 << 15;

    private final InputStream in;
    private final CharsetDecoder decoder;
    private final String name;
    private final String remedy;
    private final ByteBuffer bytes = ByteBuffer.allocate(BUFFER).flip();
    private final CharBuffer characters = CharBuffer.allocate(BUFFER).flip();
    private long line = 1;
    /** The last character that was decoded, or a negative number before the first one. */
    private int previous = -1;

    /** Takes ownership of the stream. */
    TextReader(InputStream in, Charset encoding, String name, String remedy) {
        this.in = in;
        this.decoder = encoding.newDecoder();
        this.name = name;
        this.remedy = remedy;
    }

    /**
     * Returns a reader of UTF-8, or of UTF-16 with a byte order mark. It never waits for more of the stream than the
     * requested characters need.
     */
    public static TextReader ofUnicode(InputStream in, String name) {
        try {
            PushbackInputStream peeking = new PushbackInputStream(in, 2);
            byte[] start = peeking.readNBytes(2);
            peeking.unread(start);
            return new TextReader(peeking, Encodings.ofStart(start), name, "save it as UTF-8");
        } catch (IOException unreadable) {
            throw unreadable(name, unreadable);
        }
    }

    @Override
    public int read(char[] target, int offset, int length) {
        while (!characters.hasRemaining()) {
            if (!decodeMore()) {
                return -1;
            }
        }
        int count = Math.min(length, characters.remaining());
        characters.get(target, offset, count);
        return count;
    }

    /** Refills the buffer of characters. Returns false at the end. */
    private boolean decodeMore() {
        int count = readBytes();
        boolean isStart = previous < 0;
        CoderResult result = decoder.decode(bytes, characters.clear(), count < 0);
        characters.flip();
        countLines();
        if (result.isError()) {
            throw CommandFailure.failure(
                    name + ", line " + line + ": the text is not valid " + decoder.charset() + "; " + remedy);
        }
        if (isStart && characters.hasRemaining() && characters.get(0) == '\uFEFF') {
            characters.get();
        }
        return count >= 0 || characters.hasRemaining();
    }

    private int readBytes() {
        try {
            bytes.compact();
            int count = in.read(bytes.array(), bytes.position(), bytes.remaining());
            bytes.position(bytes.position() + Math.max(count, 0)).flip();
            return count;
        } catch (IOException unreadable) {
            throw unreadable(name, unreadable);
        }
    }

    private void countLines() {
        char[] decoded = characters.array();
        for (int i = 0; i < characters.limit(); i++) {
            if (decoded[i] == '\r' || (decoded[i] == '\n' && previous != '\r')) {
                line++;
            }
            previous = decoded[i];
        }
    }

    static CommandFailure unreadable(String name, IOException cause) {
        String reason = cause instanceof EOFException ? "the compressed data ends too early" : FileErrors.reason(cause);
        return CommandFailure.failure("cannot read " + name + ": " + reason);
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
