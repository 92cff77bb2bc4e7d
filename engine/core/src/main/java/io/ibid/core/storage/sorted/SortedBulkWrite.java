package io.ibid.core.storage.sorted;

import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.BulkWrite;
import io.ibid.core.storage.HeapFullException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** Writes each batch to a table, and commits all of them with one manifest. */
final class SortedBulkWrite implements BulkWrite {
    private final SortedStorage storage;
    private final TableFiles tables;
    private final Catalog catalog;
    private final Maintenance maintenance;
    private final List<Table> uncommitted = new ArrayList<>();

    SortedBulkWrite(SortedStorage storage, TableFiles tables, Catalog catalog, Maintenance maintenance) {
        this.storage = storage;
        this.tables = tables;
        this.catalog = catalog;
        this.maintenance = maintenance;
    }

    @Override
    public void add(Batch batch) {
        if (batch.isEmpty()) {
            return;
        }
        storage.bypassMemtable(() -> {
            try (TableWriter writer = tables.create()) {
                for (Batch.Operation operation : BulkWrite.sorted(batch)) {
                    writer.add(operation);
                }
                uncommitted.add(writer.finish());
            }
        });
        maintenance.onWritten(batch.bytes());
    }

    @Override
    public void commit() {
        try {
            storage.bypassMemtable(() -> {
                List<Run> added = uncommitted.stream()
                        .map(table -> new Run(List.of(table)))
                        .toList();
                uncommitted.clear();
                catalog.commit(Head.Cause.NEW_CONTENT, runs -> runs.addAll(added), UnaryOperator.identity());
            });
        } catch (OutOfMemoryError full) {
            throw HeapFullException.of(full);
        }
        storage.countSync();
        maintenance.onWritten(1);
        maintenance.scheduleMerge();
    }

    @Override
    @RetriedOnFullHeap
    public void close() {
        uncommitted.forEach(tables::discard);
        uncommitted.clear();
        tables.deleteDiscarded();
    }
}
