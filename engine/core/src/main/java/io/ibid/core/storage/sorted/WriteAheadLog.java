package io.ibid.core.storage.sorted;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.file.Damage;
import io.ibid.core.storage.file.Folder;
import io.ibid.core.storage.file.OpenFile;
import io.ibid.core.storage.file.StoreCipher;
import io.ibid.core.storage.journal.Journal;
import io.ibid.core.storage.journal.RecoveredFiles;
import io.ibid.core.threshold.DiskThreshold;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The journal of a durable store. The writer's monitor guards it, but {@link #sync} and {@link #syncs} may run on any
 * thread.
 */
final class WriteAheadLog implements AutoCloseable {
    /**
     * After a failure, writes resume once the journal can take this much, so that a disk with a few free bytes still
     * counts as full.
     */
    private static final int RESUME_BYTES = 128 << 10;

    private final Folder folder;
    private final StoreCipher cipher;
    private final Catalog catalog;
    private final Journal journal;
    private LogCodec codec;

    /**
     * Whether this process has drawn the salt and emptied the journal. An earlier one may have used any nonce of its
     * own salt.
     */
    private boolean isStarted;

    private boolean isEmpty;
    private boolean isClosed;

    WriteAheadLog(Folder folder, StoreOptions options, Catalog catalog) {
        this.folder = folder;
        this.catalog = catalog;
        cipher = options.cipher();
        journal = new Journal(folder, DiskThreshold.JOURNAL_FILE_BYTES.cap(options.memtableLimit() / 2), catalog);
        codec = new LogCodec(cipher, catalog.manifest().flushed());
    }

    /** Replays the batches that no table holds. */
    void recover(Consumer<Batch> replay) throws IOException {
        List<String> files = Journal.files(folder);
        for (String name : files) {
            try (OpenFile file = folder.open(name)) {
                file.force(); // readers must not see what a killed process has left in the system's cache only
            }
        }
        isEmpty = journal.recover((entry, end) -> {
            Batch batch = codec.open(entry, end);
            if (batch == null) {
                throw Damage.atOpening(folder, "an entry of the journal " + files + " is damaged");
            }
            replay.accept(batch);
        });
    }

    List<String> doubts() {
        return journal.doubts();
    }

    LogPosition position() {
        return codec.position();
    }

    RecoveredFiles recoveredFiles() {
        return journal.recoveredFiles();
    }

    boolean isEmpty() {
        return isEmpty;
    }

    /** Whether an append may follow. If not, {@link #restart} must come first. */
    boolean isWritable() {
        return isStarted && !journal.isSuspect();
    }

    /**
     * Empties the journal, whose batches are all in tables, and continues under a new salt. Excludes {@link #sync},
     * which would record a file that ends where the new journal begins.
     */
    synchronized void restart() throws IOException {
        isStarted = false;
        LogPosition start = new LogPosition(journal.next(), cipher.newSalt(), 0);
        catalog.update(old -> old.withFlushed(start).withJournalLengths(Map::clear));
        codec = new LogCodec(cipher, start);
        journal.clear();
        isEmpty = true;
        isStarted = true;
    }

    /**
     * Appends the batch, and then applies it. If only the first succeeds, a restart drops the entry before any other
     * follows.
     */
    void append(Batch batch, Runnable apply) throws IOException {
        isEmpty = false;
        try {
            codec.append(batch, journal);
            apply.run();
        } catch (RuntimeException | Error failure) {
            isStarted = false;
            throw failure;
        }
    }

    /**
     * Back-pressure: a writer that stays ahead of all fsyncs waits for one, so that the journal can begin its next
     * file.
     */
    void syncIfOversized() throws IOException {
        if (isWritable() && journal.isOversized()) {
            journal.sync();
        }
    }

    /** Throws if the cause of an earlier failure is still there. */
    void probe() throws IOException {
        isEmpty = false;
        journal.sync();
        journal.reserve(RESUME_BYTES);
    }

    /** Returns false if an earlier fsync has failed. Then only a flush makes the batches durable. */
    synchronized boolean sync() throws IOException {
        if (isClosed) {
            throw Failures.closed("the store " + folder);
        }
        if (journal.isSuspect()) {
            return false;
        }
        journal.sync();
        return true;
    }

    /** See {@link Journal#recordSyncedEnd}. May run on any thread. */
    void recordSyncedEnd() throws IOException {
        journal.recordSyncedEnd();
    }

    long syncs() {
        return journal.syncs();
    }

    @Override
    public synchronized void close() throws IOException {
        isClosed = true;
        journal.close();
    }
}
