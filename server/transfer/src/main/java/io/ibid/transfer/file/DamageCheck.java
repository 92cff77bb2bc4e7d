package io.ibid.transfer.file;

import static io.ibid.transfer.file.TransferThreshold.IMPORT_SAMPLE_BYTES;

import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.FileErrors;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.SequenceInputStream;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Passes on the text of the JDK's decoder without its byte order mark, and reports the line of each byte that is invalid. */
public final class DamageCheck extends Reader {
    /** The decoder's replacement for invalid bytes. Valid text has this low surrogate only after a high one. */
    private static final char DAMAGE = '\uDFFF';

    private final Reader decoded;
    private final String name;
    private final LongConsumer damagedLines;
    private long line = 1;
    private char previous;
    private boolean isAtStart = true;

    /**
     * Takes ownership of the stream.
     *
     * @param damagedLines fails the read by throwing. If it returns, the text gets U+FFFD for the invalid bytes
     */
    DamageCheck(InputStream in, Charset encoding, String name, LongConsumer damagedLines) {
        this.decoded = new InputStreamReader(
                in,
                encoding.newDecoder()
                        .replaceWith(String.valueOf(DAMAGE))
                        .onMalformedInput(CodingErrorAction.REPLACE)
                        .onUnmappableCharacter(CodingErrorAction.REPLACE));
        this.name = name;
        this.damagedLines = damagedLines;
    }

    /** Returns a reader for a stream. Its sample is only what has arrived, since the writer may wait for a response. */
    public static Reader ofStream(InputStream in, String name, Consumer<String> warnings) {
        try {
            byte[] start = new byte[IMPORT_SAMPLE_BYTES.intValue()];
            byte[] sample = Arrays.copyOf(start, Math.max(0, in.read(start)));
            Charset encoding = TextEncoding.of(sample);
            TextEncoding.warning(name, encoding, new String(sample, encoding)).ifPresent(warnings);
            return new DamageCheck(
                    new SequenceInputStream(new ByteArrayInputStream(sample), in), encoding, name, line -> {
                        throw CommandFailure.failure(
                                name + ", line " + line + ": the text is not valid " + encoding + "; save it as UTF-8");
                    });
        } catch (IOException unreadable) {
            throw unreadable(name, unreadable);
        }
    }

    @Override
    public int read(char[] target, int offset, int length) {
        int count;
        try {
            count = decoded.read(target, offset, isAtStart ? Math.min(length, 1) : length);
        } catch (IOException unreadable) {
            throw unreadable(name, unreadable);
        }
        if (isAtStart && count > 0) {
            isAtStart = false;
            if (target[offset] == '\uFEFF') {
                return read(target, offset, length);
            }
        }
        for (int i = offset; i < offset + count; i++) {
            if (target[i] == '\r' || (target[i] == '\n' && previous != '\r')) {
                line++;
            } else if (target[i] == DAMAGE && !Character.isHighSurrogate(previous)) {
                damagedLines.accept(line);
                target[i] = '\uFFFD';
            }
            previous = target[i];
        }
        return count;
    }

    static CommandFailure unreadable(String name, IOException cause) {
        String reason = cause instanceof EOFException ? "the compressed data ends too early" : FileErrors.reason(cause);
        return CommandFailure.failure("cannot read " + name + ": " + reason);
    }

    @Override
    public void close() throws IOException {
        decoded.close();
    }
}
