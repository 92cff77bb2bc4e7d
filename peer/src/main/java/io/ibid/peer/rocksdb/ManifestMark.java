package io.ibid.peer.rocksdb;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.disk.DurableFile;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How long the manifest was when somebody looked last. RocksDB takes one that ends early for an older state of the store, and deletes the table
 * files that it does not name: all documents, at worst. The mark lies beside it and is renewed before anything that the tables hold leaves the
 * journal.
 */
final class ManifestMark {
    private static final String FILE = "ibid_manifest";
    private static final int DIGITS = 18;
    private static final Pattern MARK = Pattern.compile("(MANIFEST-[0-9]+) ([0-9]{1," + DIGITS + "})\n");

    private final Path directory;

    ManifestMark(Path directory) {
        this.directory = directory;
    }

    /** Does nothing where there is no store, or none with a mark. Throws {@code store/corrupt}, naming the file. */
    void check() {
        try {
            Path file = directory.resolve(FILE);
            if (!Files.exists(file)) {
                return;
            }
            if (!Files.exists(directory.resolve("CURRENT"))) {
                throw damaged("CURRENT", "is missing");
            }
            Matcher mark = MARK.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
            if (!mark.matches()) {
                throw damaged(FILE, "is damaged; it holds no data, and the store opens without it");
            }
            String manifest = current(directory);
            long bytes = Long.parseLong(mark.group(2));
            // Each opening begins another one. A crash just then leaves the mark of the one before, and so may a
            // backup.
            if (manifest.equals(mark.group(1)) && Files.size(directory.resolve(manifest)) < bytes) {
                throw damaged(manifest, "has lost its end: it had " + bytes + " bytes, says " + FILE);
            }
        } catch (IOException cause) {
            throw Failures.of(directory, "read", cause);
        }
    }

    void renew() throws IOException {
        String manifest = current(directory);
        long bytes;
        try (AsynchronousFileChannel file =
                AsynchronousFileChannel.open(directory.resolve(manifest), StandardOpenOption.WRITE)) {
            bytes = file.size();
            // A compaction may just be appending. What a power cut takes back of that must not look like damage.
            file.force(false);
        }
        String digits = Long.toString(bytes);
        String mark = manifest + " " + "0".repeat(DIGITS - digits.length()) + digits + "\n";
        write(mark.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** In place when its length stays, as nearly always: a disk writes one block whole or not at all, and a new file would slow each opening. */
    private void write(byte[] mark) throws IOException {
        Path file = directory.resolve(FILE);
        if (Files.exists(file) && Files.size(file) == mark.length) {
            try (RandomAccessFile synced = new RandomAccessFile(file.toFile(), "rwd")) {
                synced.write(mark);
            }
        } else {
            DurableFile.write(file, mark, false);
        }
    }

    /** The name of the manifest in force, or whatever a damaged CURRENT says. */
    static String current(Path directory) throws IOException {
        return Files.readString(directory.resolve("CURRENT"), StandardCharsets.ISO_8859_1)
                .strip();
    }

    private IbidException damaged(String file, String what) {
        return new IbidException(
                ErrorCode.STORE_CORRUPT, "cannot open the store " + directory + ": the file " + file + " " + what);
    }
}
