package io.ibid.core.storage.sorted;

import io.ibid.core.storage.file.StoreCipher;
import io.ibid.core.storage.journal.Journal;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Commits changes to the set of files, in the order that makes them safe: the new tables and their names are durable,
 * then the manifest, then readers see them, and last the old tables are deleted. A scratch store keeps its manifest in
 * memory only. Thread-safe.
 */
final class Catalog implements Journal.Owner, Journal.Lengths {
    private final TableFiles tables;
    private final Head head;
    private final ManifestFiles files;
    private volatile Manifest manifest = Manifest.EMPTY;

    /** Whether the last write has failed, so that the files may hold a manifest that never took effect. */
    private boolean isInDoubt;

    /** The versions of failed commits. Their tables stay as long as a manifest on the disk may name them. */
    private final Queue<Version> failed = new ArrayDeque<>();

    Catalog(TableFiles tables, Head head, StoreCipher cipher) {
        this.tables = tables;
        this.head = head;
        files = new ManifestFiles(tables.folder, cipher);
    }

    synchronized void recover(Consumer<String> warnings) throws IOException {
        if (tables.isDurable) {
            manifest = files.recover(warnings);
        }
        head.install(new Version(tables.recover(manifest)), Head.Cause.NEW_CONTENT);
    }

    Manifest manifest() {
        return manifest;
    }

    /** Edits the list of runs, and the manifest with it. Takes ownership of the new tables even if it fails. */
    void commit(Head.Cause cause, Consumer<List<Run>> editRuns, UnaryOperator<Manifest> edit) throws IOException {
        install(cause, editRuns, edit);
        tables.deleteDiscarded(); // outside the monitor, which the fsync of a growing journal needs
    }

    private synchronized void install(Head.Cause cause, Consumer<List<Run>> editRuns, UnaryOperator<Manifest> edit)
            throws IOException {
        List<Run> runs = new ArrayList<>(head.view().version().runs);
        editRuns.accept(runs);
        Manifest next = edit.apply(manifest).withRuns(runs, tables.lastNumber());
        Version version = new Version(runs);
        isInDoubt = true;
        try {
            if (tables.isDurable) {
                tables.folder.force();
                files.write(next);
            }
            head.install(version, cause);
        } finally {
            if (head.view().version().equals(version)) {
                adopt(next);
            } else {
                failed.add(version);
            }
        }
    }

    synchronized void update(UnaryOperator<Manifest> edit) throws IOException {
        Manifest next = edit.apply(manifest);
        isInDoubt = true;
        if (tables.isDurable) {
            files.write(next);
        }
        adopt(next);
    }

    private void adopt(Manifest next) {
        manifest = next;
        isInDoubt = false;
        while (!failed.isEmpty()) {
            failed.remove().release();
        }
    }

    /** Makes sure that no failed commit can take effect at the next opening. */
    synchronized void resolveDoubt() throws IOException {
        if (isInDoubt) {
            update(UnaryOperator.identity());
        }
    }

    @Override
    public long flushedPosition() {
        return manifest.flushed().offset();
    }

    /**
     * Does nothing: the writer freezes a memtable when its part of the journal is long, and that bounds the journal.
     */
    @Override
    public void flush() {}

    @Override
    public Journal.Lengths lengths() {
        return this;
    }

    @Override
    public Map<String, Long> recorded() {
        return manifest.journalLengths();
    }

    /** The position is known only until a process's first flush, which advances it. */
    @Override
    public long begin() {
        LogPosition flushed = manifest.flushed();
        return flushed.entries() == 0 ? flushed.offset() : -1;
    }

    @Override
    public boolean areComplete() {
        return true;
    }

    @Override
    public long syncedEnd() {
        return manifest.syncedEnd();
    }

    @Override
    public void recordSyncedEnd(long position) throws IOException {
        update(old -> old.withSyncedEnd(position));
    }

    @Override
    public void record(String file, long length) throws IOException {
        if (length > recorded().getOrDefault(file, 0L)) {
            update(old -> old.withJournalLengths(lengths -> lengths.put(file, length)));
        }
    }

    @Override
    public synchronized void remove(Collection<String> names) throws IOException {
        if (isInDoubt || !Collections.disjoint(recorded().keySet(), names)) {
            update(old -> old.withJournalLengths(lengths -> names.forEach(lengths::remove)));
        }
    }
}
