package io.ibid.peer.rocksdb;

import io.ibid.core.error.IbidException;
import io.ibid.core.storage.file.Damage;
import io.ibid.core.storage.journal.Journal;
import io.ibid.peer.disk.DurableFile;
import io.ibid.peer.disk.FileOperations;
import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file {@code ibid_manifest}, which records the minimum lengths of the files whose truncation would otherwise go
 * unnoticed. Thread-safe.
 *
 * <p>Its first line is about RocksDB's manifest. RocksDB mistakes a truncated manifest for an older state of the store,
 * and deletes the SST files that it does not name: all documents, at worst. The line is updated before the journal
 * drops any entry that the SST files hold. It is followed by the position at which the journal began, the position up
 * to which it was fsynced, and a line for each journal file.
 */
final class FileLengths implements Journal.Lengths {
    private static final String FILE = "ibid_manifest";
    private static final int DIGITS = 18;
    private static final int SECTOR_BYTES = 512;
    private static final String LENGTH = " ([0-9]{1," + DIGITS + "})\n";
    private static final Pattern MANIFEST_LINE = Pattern.compile("(MANIFEST-[0-9]+)" + LENGTH);
    private static final Pattern JOURNAL_LINE = Pattern.compile("(journal-[0-9]+\\.wal)" + LENGTH);

    private static final Pattern BEGIN_LINE = Pattern.compile("begin" + LENGTH);
    private static final Pattern SYNCED_LINE = Pattern.compile("synced" + LENGTH);

    private final Path directory;
    private final SortedMap<String, Long> journal = new TreeMap<>();
    private String manifest = "";
    private long manifestBytes;
    private long begin = -1;
    private long syncedEnd;
    /** Whether the last write has failed, so that the file may differ from these fields. */
    private boolean isStale;

    FileLengths(Path directory) {
        this.directory = directory;
    }

    /**
     * Reads the file, if it exists.
     *
     * @throws IbidException {@code store/corrupt} when it is damaged
     */
    synchronized void load() throws IOException {
        Path file = directory.resolve(FILE);
        if (Files.exists(file) && !parse(Files.readString(file, StandardCharsets.ISO_8859_1))) {
            throw damaged(FILE, "is damaged");
        }
    }

    /**
     * @throws IbidException {@code store/corrupt}, naming the file, when the manifest is shorter than its recorded
     *     length
     */
    synchronized void checkManifest() throws IOException {
        if (manifest.isEmpty()) {
            return;
        }
        if (!Files.exists(directory.resolve("CURRENT"))) {
            throw damaged("CURRENT", "is missing");
        }
        // Each opening starts a new manifest. After a crash at that moment, or in a backup, the line may still name the
        // previous one.
        Path file = directory.resolve(manifest);
        if (manifest.equals(currentManifest(directory)) && Files.exists(file) && Files.size(file) < manifestBytes) {
            throw damaged(manifest, "is truncated: it had " + manifestBytes + " bytes according to " + FILE);
        }
    }

    private boolean parse(String text) {
        Matcher line = MANIFEST_LINE.matcher(text);
        if (!line.lookingAt()) {
            return false;
        }
        manifest = line.group(1);
        manifestBytes = Long.parseLong(line.group(2));
        int at = line.end();
        if (line.usePattern(BEGIN_LINE).region(at, text.length()).lookingAt()) {
            begin = Long.parseLong(line.group(1));
            at = line.end();
        }
        if (line.usePattern(SYNCED_LINE).region(at, text.length()).lookingAt()) {
            syncedEnd = Long.parseLong(line.group(1));
            at = line.end();
        }
        for (; at < text.length(); at = line.end()) {
            if (!line.usePattern(JOURNAL_LINE).region(at, text.length()).lookingAt()) {
                return false;
            }
            journal.put(line.group(1), Long.parseLong(line.group(2)));
        }
        return true;
    }

    synchronized void recordManifest() throws IOException {
        manifest = currentManifest(directory);
        try (AsynchronousFileChannel file = FileOperations.openToFsync(directory.resolve(manifest))) {
            manifestBytes = file.size();
            // A compaction may be appending right now. If a power cut undoes that append, it must not look like damage.
            FileOperations.fsyncData(file);
        }
        write();
    }

    /**
     * Records that the journal is empty and continues at this position. The position is written together with the first
     * file.
     */
    synchronized void beginAt(long position) {
        begin = position;
    }

    @Override
    public synchronized long begin() {
        return begin;
    }

    @Override
    public synchronized long syncedEnd() {
        return syncedEnd;
    }

    @Override
    public synchronized void recordSyncedEnd(long position) throws IOException {
        syncedEnd = position;
        write();
    }

    @Override
    public synchronized Map<String, Long> recorded() {
        return new TreeMap<>(journal);
    }

    @Override
    public synchronized void record(String file, long length) throws IOException {
        if (length > journal.getOrDefault(file, 0L) || isStale) {
            journal.merge(file, length, Math::max);
            write();
        }
    }

    @Override
    public synchronized void remove(Collection<String> files) throws IOException {
        if (journal.keySet().removeAll(files) || isStale) {
            write();
        }
    }

    /**
     * Writes the file, in place if its length stays the same, as it mostly does. A disk writes one sector atomically,
     * and a new file costs two fsyncs.
     */
    private void write() throws IOException {
        StringBuilder lines = new StringBuilder(line(manifest, manifestBytes));
        if (begin >= 0 && !journal.isEmpty()) {
            lines.append(line("begin", begin));
        }
        if (!journal.isEmpty()) {
            lines.append(line("synced", syncedEnd));
        }
        journal.forEach((name, length) -> lines.append(line(name, length)));
        byte[] text = lines.toString().getBytes(StandardCharsets.ISO_8859_1);
        Path file = directory.resolve(FILE);
        boolean wasStale = isStale;
        isStale = true;
        if (!wasStale && text.length <= SECTOR_BYTES && Files.exists(file) && Files.size(file) == text.length) {
            FileOperations.overwrite(file, 0, text);
        } else {
            DurableFile.write(file, text, false);
        }
        isStale = false;
    }

    private static String line(String name, long length) {
        String digits = Long.toString(length);
        return name + " " + "0".repeat(DIGITS - digits.length()) + digits + "\n";
    }

    /** Returns the name of the current manifest, or the content of CURRENT if that is damaged. */
    static String currentManifest(Path directory) throws IOException {
        return Files.readString(directory.resolve("CURRENT"), StandardCharsets.ISO_8859_1)
                .strip();
    }

    private IbidException damaged(String file, String what) {
        return Damage.atOpening(directory, "the file " + file + " " + what);
    }
}
