package io.ibid.core.storage.sorted;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Storage;
import io.ibid.core.storage.file.FileCipher;
import io.ibid.core.storage.file.Folder;
import io.ibid.core.storage.file.OpenFile;
import io.ibid.core.storage.file.StoreCipher;
import io.ibid.core.storage.journal.Journal;
import io.ibid.core.threshold.DiskThreshold;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Copies what can be read of a damaged {@link SortedStorage}: the tables from the oldest to the newest, and then the journal. */
public final class SortedSalvage {
    private static final int SEARCH_BYTES = 4 << 10;

    private final Folder folder;
    private final StoreCipher cipher;
    private final Storage target;
    private final Consumer<String> report;
    private Batch batch = new Batch();
    private boolean isWhole = true;
    private long droppedEntries;

    private SortedSalvage(Folder folder, StoreCipher cipher, Storage target, Consumer<String> report) {
        this.folder = folder;
        this.cipher = cipher;
        this.target = target;
        this.report = report;
    }

    /**
     * Changes no file of the folder.
     *
     * @param target empty
     * @param report takes a sentence for each loss
     * @return whether the target holds a state that the storage once had. If not, entries may be missing or outdated anywhere
     */
    public static boolean copy(Folder folder, StoreCipher cipher, Storage target, Consumer<String> report)
            throws IOException {
        return new SortedSalvage(folder, cipher, target, report).copyAll();
    }

    private boolean copyAll() throws IOException {
        ManifestFiles files = new ManifestFiles(folder, cipher);
        ManifestFiles.Copy newest = Collections.max(
                List.of(files.read(0), files.read(1)), Comparator.comparingLong(ManifestFiles.Copy::sequence));
        List<TableName> present = TableName.in(folder);
        if (!newest.isReadable()) {
            lose(
                    "the files manifest-a and manifest-b are both damaged or missing; read all tables in the order of their names");
            for (TableName name : present) {
                copyTable(name.file(), null, Run.LEAST_KEY);
            }
        }
        for (Run.Descriptor run : newest.manifest().runs()) {
            for (Table.Descriptor table : run.tables()) {
                if (present.contains(table.name())) {
                    copyTable(table.name().file(), table, run.floor());
                } else {
                    lose("the file " + table.name().file() + " is missing");
                }
            }
        }
        target.write(batch);
        copyJournal(newest.manifest());
        return isWhole;
    }

    private void lose(String loss) {
        isWhole = false;
        report.accept(loss);
    }

    /** Follows the headers of the frames, so it needs neither the root nor an index. */
    private void copyTable(String name, Table.@Nullable Descriptor descriptor, byte[] floor) throws IOException {
        try (OpenFile file = folder.open(name)) {
            long length = file.length();
            byte[] salt = new byte[StoreCipher.SALT_BYTES];
            file.read(0, salt, salt.length);
            if (descriptor != null && length < descriptor.root().end()) {
                lose("the file " + name + " is truncated: it has " + length + " of "
                        + descriptor.root().end() + " bytes");
            }
            FileCipher opener = cipher.forFile(name, descriptor == null ? salt : descriptor.salt());
            for (long offset = salt.length; offset < length; ) {
                Frame frame = findFrame(file, offset, length);
                if (frame == null || frame.offset() > offset) {
                    loseBytes(name, offset, frame == null ? length : frame.offset());
                }
                if (frame == null) {
                    return;
                }
                copyFrame(name, file, opener, frame, floor);
                offset = frame.end();
            }
        }
    }

    private void loseBytes(String name, long from, long to) {
        lose("the file " + name + " is damaged at byte " + from + "; dropped the entries in " + (to - from) + " bytes");
    }

    private static @Nullable Frame findFrame(OpenFile file, long from, long length) throws IOException {
        ByteBuffer window = ByteBuffer.allocate(SEARCH_BYTES + Frame.HEADER_BYTES);
        for (long start = from; start < length; start += SEARCH_BYTES) {
            int read = file.read(start, window.array(), window.capacity());
            for (int at = 0; at + Frame.HEADER_BYTES <= read; at++) {
                Frame frame = new Frame(start + at, window.getInt(at));
                long header = window.getLong(at);
                boolean fits = frame.length() > Frame.HEADER_BYTES && frame.end() <= length;
                if (fits && (header == frame.header(true) || header == frame.header(false))) {
                    return frame;
                }
            }
        }
        return null;
    }

    private void copyFrame(String name, OpenFile file, FileCipher opener, Frame frame, byte[] floor)
            throws IOException {
        byte[] sealed = new byte[frame.length()];
        byte[] plain = new byte[frame.length()];
        file.read(frame.offset(), sealed, sealed.length);
        boolean isData = ByteBuffer.wrap(sealed).getLong() == frame.header(true);
        boolean isIntact = frame.plainLength(opener) > 0 && frame.open(opener, isData, sealed, 0, plain);
        if (isData && isIntact) {
            copyBlock(new Block(plain, frame.plainLength(opener)), floor);
        } else if (isData) {
            loseBytes(name, frame.offset(), frame.end());
        } else if (!isIntact) {
            report.accept("the file " + name + " is damaged at byte " + frame.offset() + ", which holds no entries");
        }
    }

    private void copyBlock(Block block, byte[] floor) {
        for (int entry = block.ceiling(floor); entry < block.size(); entry++) {
            batch.remove(block.key(entry)); // also before a put, or a later removeOnce would uncover an older value
            if (!block.isTombstone(entry)) {
                batch.put(block.key(entry), block.value(entry));
            }
        }
        if (DiskThreshold.SALVAGE_BATCH_BYTES.isReachedBy(batch.weight())) {
            target.write(batch);
            batch = new Batch();
        }
    }

    private void copyJournal(Manifest manifest) throws IOException {
        LogCodec codec = new LogCodec(cipher, manifest.flushed());
        Journal.Replay replay = (entry, end) -> {
            Batch opened = codec.open(entry, end);
            if (opened == null) {
                droppedEntries++;
            } else {
                target.write(opened);
            }
        };
        Journal.salvage(folder, manifest.journalLengths(), manifest.flushed().offset(), replay)
                .forEach(report);
        if (droppedEntries > 0) {
            report.accept("an entry of the journal cannot be read; dropped the last " + droppedEntries + " commits");
        }
    }
}
