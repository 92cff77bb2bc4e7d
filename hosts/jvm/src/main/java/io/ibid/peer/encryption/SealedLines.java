package io.ibid.peer.encryption;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.runtime.encryption.DataCipher;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts log files line by line: each line is a message in base64url with a final period. So such a file can still be
 * appended to, read from its end and filtered, and a crash costs one line. Without encryption, lines pass through.
 */
public final class SealedLines {
    private static final String CONTEXT = "line";
    private static final String END = ".";

    public interface Sink {
        void accept(String line) throws IOException;
    }

    private SealedLines() {}

    /** Seals one line. Neither the line nor the result ends with a line break. */
    public static String seal(DataCipher cipher, String line) {
        return cipher.encrypts() ? DataCipher.toText(cipher.seal(CONTEXT, line.getBytes(UTF_8))) + END : line;
    }

    /** Returns null for a line that is torn or damaged. */
    public static @Nullable String open(DataCipher cipher, String stored) {
        if (!cipher.encrypts()) {
            return stored;
        }
        return stored.endsWith(END) ? openWithoutEnd(cipher, stored) : null;
    }

    private static @Nullable String openWithoutEnd(DataCipher cipher, String stored) {
        return stored.isEmpty() ? null : cipher.openText(CONTEXT, stored.substring(0, stored.length() - 1));
    }

    /**
     * Classifies a line that does not open: returns true if it was written completely, and false if a crash or a full
     * disk has truncated it.
     */
    public static boolean isDamaged(DataCipher cipher, String stored) {
        return stored.contains(END) || openWithoutEnd(cipher, stored) != null;
    }

    /** Copies the intact lines from one cipher to another, and returns how many were damaged. Closes neither stream. */
    public static long copy(InputStream in, DataCipher from, OutputStream out, DataCipher to) throws IOException {
        if (!from.encrypts() && !to.encrypts()) {
            in.transferTo(out);
            return 0;
        }
        AtomicLong damaged = new AtomicLong();
        read(in, from, writer(out, to), damaged);
        return damaged.get();
    }

    /** Returns a sink that seals each line into the stream. */
    public static Sink writer(OutputStream out, DataCipher cipher) {
        return line -> out.write((seal(cipher, line) + "\n").getBytes(UTF_8));
    }

    private static void read(InputStream in, DataCipher from, Sink sink, AtomicLong damaged) throws IOException {
        BufferedReader lines = new BufferedReader(new InputStreamReader(in, UTF_8));
        for (String stored = lines.readLine(); stored != null; stored = lines.readLine()) {
            String line = open(from, stored);
            if (line != null) {
                sink.accept(line);
            } else if (isDamaged(from, stored)) {
                damaged.incrementAndGet();
            }
        }
    }

    /** Reads the intact lines of a file, which may be compressed, and returns how many were damaged. */
    public static long read(Path file, DataCipher from, Sink sink) throws IOException {
        AtomicLong damaged = new AtomicLong();
        try (InputStream stored = Files.newInputStream(file);
                InputStream in = isCompressed(file) ? new GZIPInputStream(stored) : stored) {
            read(in, from, sink, damaged);
            return damaged.get();
        } catch (EOFException tornByACrash) {
            return damaged.get();
        } catch (ZipException unreadable) {
            return damaged.get() + 1;
        }
    }

    public static boolean isCompressed(Path file) {
        return file.toString().endsWith(".gz");
    }
}
