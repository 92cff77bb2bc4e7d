package io.ibid.peer.logging;

import static io.ibid.runtime.threshold.SdkThreshold.LOG_COLLECTION_BYTES;
import static io.ibid.runtime.threshold.SdkThreshold.LOG_EXPORT_BYTES;
import static io.ibid.runtime.threshold.SdkThreshold.LOG_EXPORT_TAIL_BYTES;

import io.ibid.peer.disk.FileOperations;
import io.ibid.peer.disk.FolderFence;
import io.ibid.peer.encryption.SealedLines;
import io.ibid.runtime.encryption.DataCipher;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.text.ParsePosition;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The log files of one folder, as JSON lines: the current file {@code ibid.log}, and the compressed earlier ones. The
 * {@link LogRotation} decides when a file is rotated, and how many are kept. A disk failure loses lines, but has no
 * other effect. Thread-safe.
 */
final class LogFiles implements AutoCloseable {

    private static final String CURRENT = "ibid.log";
    private static final Pattern ROTATED = Pattern.compile("ibid-.*\\.log\\.gz");

    private final Path folder;
    private final Clock clock;
    private final DataCipher cipher;
    private final Supplier<LogRotation> rotation;
    private @Nullable OutputStream out;
    private long bytes;
    private Instant begun = Instant.EPOCH;
    private boolean failed;
    private boolean isClosed;

    LogFiles(Path folder, Clock clock, Supplier<LogRotation> rotation, DataCipher cipher) {
        this.cipher = cipher;
        this.rotation = rotation;
        this.folder = folder;
        this.clock = clock;
    }

    boolean isEncrypted() {
        return cipher.encrypts();
    }

    synchronized void append(String line) {
        if (isClosed) { // A line that races with the close must not open the file again.
            return;
        }
        byte[] encoded = (SealedLines.seal(cipher, line.stripTrailing()) + "\n").getBytes(StandardCharsets.UTF_8);
        try {
            OutputStream open = out == null ? open() : out;
            LogRotation limits = rotation.get();
            if (bytes > 0 && (bytes + encoded.length > limits.fileBytes() || ageMs() >= limits.fileAgeMs())) {
                out = null;
                open.close();
                rotate(limits.files());
                open = open();
            }
            open.write(encoded);
            bytes += encoded.length;
            failed = false;
        } catch (IOException e) {
            if (!failed) { // once for a disk that stays full
                System.err.println("error: the log in " + folder + " cannot be written: " + e.getMessage());
            }
            failed = true;
        }
    }

    private long ageMs() {
        return Duration.between(begun, clock.instant()).toMillis();
    }

    private OutputStream open() throws IOException {
        FolderFence.check(folder);
        Files.createDirectories(folder);
        Path current = folder.resolve(CURRENT);
        bytes = Files.exists(current) ? Files.size(current) : 0;
        begun = bytes > 0 ? Files.getLastModifiedTime(current).toInstant() : clock.instant();
        OutputStream opened = Files.newOutputStream(current, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        out = opened;
        if (bytes > 0 && cipher.encrypts()) { // ends a torn line, which would spoil the next one
            opened.write('\n');
            bytes++;
        }
        return opened;
    }

    private void rotate(long filesMax) throws IOException {
        FolderFence.check(folder);
        Path current = folder.resolve(CURRENT);
        List<Path> old = rotated();
        Path rotated = folder.resolve("ibid-" + stampFormat().format(nextStamp(old)) + ".log.gz");
        try {
            try (OutputStream file = Files.newOutputStream(rotated);
                    OutputStream compressed = new GZIPOutputStream(file)) {
                Files.copy(current, compressed);
            }
            FileOperations.deleteOrEmpty(current);
        } catch (IOException e) {
            // The next line tries again under a new name, so every failed attempt would leave a file.
            FileOperations.delete(rotated);
            throw e;
        }
        old.add(rotated);
        while (old.size() >= filesMax) {
            FileOperations.tryDelete(old.removeFirst()); // the next rotation finds a file that stays
        }
    }

    /**
     * Returns the timestamp for a rotated file. It is later than the newest file's even after the clock was set back,
     * since files are exported and deleted in the order of their names.
     */
    private Instant nextStamp(List<Path> rotated) {
        Instant now = clock.instant();
        if (rotated.isEmpty()) {
            return now;
        }
        try {
            String name = String.valueOf(rotated.getLast().getFileName());
            Instant next = Instant.from(stampFormat().parse(name, new ParsePosition("ibid-".length())))
                    .plusMillis(1);
            return next.isAfter(now) ? next : now;
        } catch (DateTimeParseException foreignFile) {
            return now;
        }
    }

    /** Returns the rotated files, oldest first. */
    private List<Path> rotated() throws IOException {
        if (!Files.isDirectory(folder)) {
            return new ArrayList<>();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return new ArrayList<>(files.filter(file ->
                            ROTATED.matcher(String.valueOf(file.getFileName())).matches())
                    .sorted()
                    .toList());
        }
    }

    /**
     * Writes the log as one gzip stream, oldest lines first. If the log exceeds the limit, only its newest part is
     * written.
     */
    synchronized void exportTo(OutputStream target) throws IOException {
        Path current = folder.resolve(CURRENT);
        if (Files.exists(current) && LOG_EXPORT_TAIL_BYTES.isExceededBy(Files.size(current))) {
            exportTail(current, target);
            return;
        }
        List<Path> rotated = rotated();
        int first = rotated.size();
        for (long exported = 0; first > 0; first--) {
            exported += Files.size(rotated.get(first - 1));
            if (LOG_EXPORT_BYTES.isExceededBy(exported)) {
                break;
            }
        }
        List<Path> toCompress = new ArrayList<>();
        for (Path file : rotated.subList(first, rotated.size())) {
            if (cipher.encrypts()) {
                toCompress.add(file);
            } else {
                Files.copy(file, target); // members of gzip that follow each other are one stream
            }
        }
        if (Files.exists(current)) {
            toCompress.add(current);
        }
        GZIPOutputStream compressed = new GZIPOutputStream(target);
        for (Path file : toCompress) {
            SealedLines.read(file, cipher, SealedLines.writer(compressed, DataCipher.NONE));
        }
        compressed.finish();
    }

    /** Like {@link #exportTo}, for the unencrypted files of a database that is closed. */
    static void exportClosed(Path folder, OutputStream target) throws IOException {
        Supplier<LogRotation> never = () -> {
            throw new AssertionError("an export has appended to the log in " + folder);
        };
        try (LogFiles files = new LogFiles(folder, Clock.systemUTC(), never, DataCipher.NONE)) {
            files.exportTo(target);
        }
    }

    /** Compresses the whole lines within the last {@code LOG_EXPORT_TAIL_BYTES} of a file that is larger than that. */
    private void exportTail(Path file, OutputStream target) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            skipToLineAfter(in, Files.size(file) - LOG_EXPORT_TAIL_BYTES.value());
            GZIPOutputStream compressed = new GZIPOutputStream(target);
            SealedLines.copy(in, cipher, compressed, DataCipher.NONE);
            compressed.finish();
        }
    }

    /** Returns the whole lines within the last {@code LOG_COLLECTION_BYTES} of the current file. */
    synchronized List<String> latestLines() throws IOException {
        Path current = folder.resolve(CURRENT);
        if (!Files.exists(current)) {
            return List.of();
        }
        try (InputStream in = new BufferedInputStream(Files.newInputStream(current))) {
            long size = Files.size(current);
            if (LOG_COLLECTION_BYTES.isExceededBy(size)) {
                skipToLineAfter(in, size - LOG_COLLECTION_BYTES.value());
            }
            ByteArrayOutputStream plain = new ByteArrayOutputStream();
            SealedLines.copy(in, cipher, plain, DataCipher.NONE);
            return new String(plain.toByteArray(), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        }
    }

    /** Skips to the first line that begins at or after a positive offset. */
    private static void skipToLineAfter(InputStream in, long offset) throws IOException {
        in.skipNBytes(offset - 1);
        int skipped;
        do {
            skipped = in.read();
        } while (skipped >= 0 && skipped != '\n');
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        if (out != null) {
            try {
                out.close();
            } catch (IOException e) {
                System.err.println("error: the log in " + folder + " cannot be closed: " + e.getMessage());
            }
            out = null;
        }
    }

    /** Only a rotation needs the format, whose classes would delay each opening. */
    private static DateTimeFormatter stampFormat() {
        return DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'").withZone(ZoneOffset.UTC);
    }
}
