package io.ibid.transfer.file;

import static io.ibid.transfer.file.TransferThreshold.IMPORT_SAMPLE_BYTES;

import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Sha256;
import io.ibid.peer.disk.FileOperations;
import io.ibid.peer.encryption.SealedFile;
import io.ibid.server.http.GzipMembers;
import io.ibid.transfer.message.CommandFailure;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Map;
import java.util.function.LongConsumer;

/**
 * A file to import, as text that can be read several times. It is decompressed and decoded as it is read. A pipe is
 * copied to a temporary file.
 */
public final class InputFile implements AutoCloseable {
    private static final String SAVE_AS_CSV = "save the sheet as CSV, and import that";
    private static final String UNPACK = "unpack it first; only gzip is read directly";

    /** Descriptions of binary formats, by their magic number in hexadecimal. */
    private static final Map<String, String> BINARY_FORMATS = Map.of(
            "504b0304", "a zip archive or a spreadsheet; unpack it, or " + SAVE_AS_CSV,
            "d0cf11e0", "a spreadsheet; " + SAVE_AS_CSV,
            "28b52ffd", "compressed with zstd; " + UNPACK,
            "fd377a585a", "compressed with xz; " + UNPACK,
            "425a68393141", "compressed with bzip2; " + UNPACK,
            "377abcaf", "compressed with 7-Zip; " + UNPACK,
            "5041523115", "a Parquet file; convert it to CSV or JSON",
            "53514c69746520666f726d6174", "a SQLite database; export its tables as CSV or JSON");

    private final FileName name;
    private final SealedFile content;
    private final boolean isCopy;
    private final long size;
    private final boolean isGzip;
    private final TextOptions options;
    private final Warnings warnings;
    private final Charset encoding;
    private final String sample;
    private final boolean isSampleWhole;
    private long lastDamagedLine;
    private LongConsumer progress = position -> {};
    private ParseBudget recordBudget = ParseBudget.unlimited();

    private InputFile(FileName name, SealedFile content, boolean isCopy, TextOptions options, Warnings warnings)
            throws IOException {
        this.name = name;
        this.content = content;
        this.isCopy = isCopy;
        this.size = Files.size(content.path());
        try (InputStream in = content.read()) {
            this.isGzip = HexFormat.of().formatHex(in.readNBytes(2)).equals("1f8b");
        }
        byte[] start;
        try (InputStream in = openBytes()) {
            start = in.readNBytes(IMPORT_SAMPLE_BYTES.intValue());
        }
        rejectBinary(start);
        this.isSampleWhole = !IMPORT_SAMPLE_BYTES.isReachedBy(start.length);
        this.options = options;
        this.warnings = warnings;
        Charset given = options.encoding();
        this.encoding = given == null ? TextEncoding.of(start) : given;
        this.sample = new String(start, encoding).replaceFirst("^\uFEFF", "");
        if (given == null) {
            TextEncoding.warning(name.toString(), encoding, sample)
                    .ifPresent(guess -> warnings.add(
                            guess + "; if that is wrong, give --encoding, such as macintosh or windows-1252"));
        }
    }

    /**
     * Opens a file.
     *
     * @param content has the path {@code -} for stdin
     * @param encryptsCopy whether the copy of a pipe is encrypted
     */
    public static InputFile open(
            SealedFile content, boolean encryptsCopy, FileName name, TextOptions options, Warnings warnings) {
        Path file = content.path();
        if (Files.isDirectory(file)) {
            throw CommandFailure.failure(file + " is a folder");
        }
        try {
            if (file.toString().equals("-")) {
                return copyOf(System.in, encryptsCopy, new FileName("stdin"), options, warnings);
            }
            // On some systems, a second open of /dev/stdin continues where the first one has stopped.
            if (Files.isRegularFile(file) && !file.startsWith("/dev/stdin") && !file.startsWith("/dev/fd")) {
                return new InputFile(name, content, false, options, warnings);
            }
            try (InputStream pipe = Files.newInputStream(file)) {
                return copyOf(pipe, encryptsCopy, name, options, warnings);
            }
        } catch (NoSuchFileException missing) {
            throw CommandFailure.failure("there is no file " + missing.getFile());
        } catch (IOException unreadable) {
            throw DamageCheck.unreadable(file.toString(), unreadable);
        }
    }

    private static InputFile copyOf(
            InputStream pipe, boolean isEncrypted, FileName name, TextOptions options, Warnings warnings)
            throws IOException {
        SealedFile copy = SealedFile.temporary(Files.createTempFile("ibid-import-", null), isEncrypted);
        try {
            try (OutputStream out = copy.write()) {
                pipe.transferTo(out);
            }
            return new InputFile(name, copy, true, options, warnings);
        } catch (IOException | RuntimeException failure) {
            FileOperations.discard(copy.path());
            throw failure;
        }
    }

    private void rejectBinary(byte[] start) {
        if (name.isSpreadsheet()) {
            throw CommandFailure.failure(name + " is a spreadsheet; " + SAVE_AS_CSV);
        }
        String hex = HexFormat.of().formatHex(start, 0, Math.min(16, start.length));
        BINARY_FORMATS.forEach((magic, what) -> {
            if (hex.startsWith(magic)) {
                throw CommandFailure.failure(name + " is " + what);
            }
        });
    }

    private InputStream openBytes() throws IOException {
        InputStream counted = new FilterInputStream(content.read()) {
            private long position;

            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                int count = super.read(target, offset, length);
                position += Math.max(count, 0);
                progress.accept(position);
                return count;
            }
        };
        return isGzip ? new GzipMembers(counted, 1 << 16) : counted;
    }

    /** Opens the text at its beginning. Its reads fail with a {@link CommandFailure}. */
    public Reader openText() {
        try {
            return new DamageCheck(openBytes(), encoding, name.toString(), this::onDamagedLine);
        } catch (IOException unreadable) {
            throw DamageCheck.unreadable(name.toString(), unreadable);
        }
    }

    private void onDamagedLine(long line) {
        String problem = "the text is not valid " + encoding;
        if (!options.replacesInvalid()) {
            throw failure(
                    line,
                    problem
                            + "; if the file has another encoding, name it, such as --encoding windows-1252 or macintosh;"
                            + " if it is damaged, --replace-invalid imports the rest");
        }
        if (line > lastDamagedLine) { // the file is read several times
            lastDamagedLine = line;
            warnings.add(at(line, problem + ", and is imported with U+FFFD for the invalid bytes"));
        }
    }

    /**
     * From now on, reports to the listener how many of the {@link #size} bytes a reader has read. The listener can end
     * the read by throwing.
     */
    public void onProgress(LongConsumer listener) {
        progress = listener;
    }

    /** Returns the SHA-256 of the decompressed content. Reports no progress, so it may run during another read. */
    public byte[] hash() {
        MessageDigest digest = Sha256.digest();
        try (InputStream stored = content.read();
                InputStream in = isGzip ? new GzipMembers(stored, 1 << 16) : stored) {
            in.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
        } catch (IOException unreadable) {
            throw DamageCheck.unreadable(name.toString(), unreadable);
        }
        return digest.digest();
    }

    public FileName name() {
        return name;
    }

    public long size() {
        return size;
    }

    /** Returns the beginning of the text. */
    public String sample() {
        return sample;
    }

    public boolean isSampleWhole() {
        return isSampleWhole;
    }

    /** Describes the encoding, as in {@code UTF-8, gzip}. */
    public String describeEncoding() {
        return encoding + (isGzip ? ", gzip" : "");
    }

    /** Returns a message about a line of this file. */
    public String at(long line, String sentence) {
        return name + ", line " + line + ": " + sentence;
    }

    public CommandFailure failure(long line, String problem) {
        return CommandFailure.failure(at(line, problem));
    }

    /** Sets the memory budget of records, and takes ownership of it. */
    public void chargeRecordsTo(ParseBudget budget) {
        recordBudget = budget;
    }

    /**
     * Returns the memory budget for the record that is being read. A reader closes it before each record, which
     * releases the previous record's memory.
     */
    public ParseBudget recordBudget() {
        return recordBudget;
    }

    @Override
    public void close() {
        recordBudget.close();
        if (isCopy) {
            FileOperations.discard(content.path());
        }
    }
}
