package io.ibid.core.storage.sorted;

import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.BulkSorter;
import io.ibid.core.storage.BulkWrite;
import io.ibid.core.storage.HeapFullException;
import io.ibid.core.threshold.DiskThreshold;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Writes the batches to tables, and commits all of them with one manifest. Only the commit blocks other writers.
 * Thread-safe, because closing the storage closes it too.
 */
final class SortedBulkWrite implements BulkWrite {
    private final SortedStorage storage;
    private final TableFiles tables;
    private final Catalog catalog;
    private final Maintenance maintenance;
    private final StoreOptions options;
    private final BulkSorter sorter;

    /** Oldest first. */
    private final List<Table> uncommitted = new ArrayList<>();

    private long bytes;

    SortedBulkWrite(
            SortedStorage storage, TableFiles tables, Catalog catalog, Maintenance maintenance, StoreOptions options) {
        this.storage = storage;
        this.tables = tables;
        this.catalog = catalog;
        this.maintenance = maintenance;
        this.options = options;
        this.sorter = new BulkSorter(NewTable::new, options.memtableLimit(), options.sortBufferLimit());
    }

    private final class NewTable implements BulkSorter.SortedFile {
        private final TableWriter writer;

        NewTable() throws IOException {
            writer = tables.create();
        }

        @Override
        public void add(Batch.Operation operation) throws IOException {
            writer.add(operation);
        }

        @Override
        public void finish() throws IOException {
            uncommitted.add(writer.finish());
        }

        @Override
        public void close() throws IOException {
            writer.close();
        }
    }

    @Override
    public synchronized void add(Batch batch) {
        if (bytes == 0 && !batch.isEmpty()) {
            storage.flushMemtable(0); // a salvage without a manifest orders the tables by their numbers
        }
        bytes += batch.bytes();
        storage.writeTables(() -> sorter.add(batch));
    }

    @Override
    public synchronized void flush() {
        storage.writeTables(sorter::flush);
        storage.flushMemtable(DiskThreshold.BULK_WRITE_BYTES.value());
    }

    @Override
    public synchronized void commit() {
        try {
            storage.bypassMemtable(() -> {
                sorter.flush();
                List<Run> added = Run.stack(uncommitted);
                uncommitted.clear();
                catalog.commit(Head.Cause.NEW_CONTENT, runs -> runs.addAll(added), UnaryOperator.identity());
            });
        } catch (OutOfMemoryError full) {
            throw HeapFullException.of(full);
        }
        storage.countSync();
        maintenance.onWritten(bytes + 1);
        maintenance.scheduleMerge();
    }

    @Override
    public synchronized void close() {
        discardFiles();
    }

    @RetriedOnFullHeap
    private void discardFiles() {
        try {
            sorter.close();
        } catch (IOException cause) {
            options.warnings()
                    .accept("Deleting an unfinished table of the store " + tables.folder
                            + " failed, and is left to the next opening: " + cause);
        }
        uncommitted.forEach(tables::discard);
        uncommitted.clear();
        tables.deleteDiscarded();
        storage.onClosed(this);
    }
}
