package io.ibid.core.storage.sorted;

import io.ibid.core.storage.SortedArrays;
import io.ibid.core.threshold.DiskThreshold;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Makes one run of several adjacent ones, in steps. Confined to one thread at a time.
 *
 * <p>Each output table is committed at once, and the floors of the inputs rise to the next key. So a merge needs little
 * free space, and can be abandoned at any point without losing its work. A table into whose range no other input has a
 * key joins the output unchanged.
 */
final class Merge implements AutoCloseable {
    /**
     * A table smaller than the target size divided by this is rewritten in any case, so that small files do not pile
     * up.
     */
    private static final int SMALL_TABLE_DIVISOR = 4;

    /** An unfinished merge leaves this much of the disk free, because the writes that evict data need it. */
    private static final int RESERVED_BYTES = 16 << 20;

    private final TableFiles tables;
    private final Catalog catalog;
    private final List<Run> older;
    private final List<Run> inputs;
    private final MergedSources<RunSource> sources;
    private final long tableBytes;
    private final long recency;
    private final List<Table> output = new ArrayList<>();
    private @Nullable TableWriter writer;

    /** By how much the merge's commits may enlarge the store. */
    private final long spareBytes;

    /** The size at which the output table should end. */
    private long commitAtBytes;

    // The index of the first input in the store's list of runs. During the merge only newer runs change.
    private final int start;
    private int end;

    /** @param runs the store's runs, up to the newest input */
    Merge(TableFiles tables, Catalog catalog, List<Run> runs, int start, long tableBytes) {
        this.tables = tables;
        this.catalog = catalog;
        older = List.copyOf(runs.subList(0, start));
        inputs = List.copyOf(runs.subList(start, runs.size()));
        this.start = start;
        this.tableBytes = tableBytes;
        spareBytes = Math.max(0, tables.folder.freeBytes() - RESERVED_BYTES);
        end = start + inputs.size();
        recency = inputs.stream()
                .flatMap(run -> run.tables.stream())
                .mapToLong(table -> table.descriptor.name().recency())
                .reduce(0, Math::max);
        sources = new MergedSources<>(
                inputs.stream()
                        .map(run -> new RunSource(run, false, inputs.size(), /* fillsCache= */ false))
                        .toList(),
                false);
        sources.seek(Run.LEAST_KEY);
    }

    /** Returns the index of the first newer run. */
    int end() {
        return end;
    }

    /** Returns whether the merge is complete. After an exception only {@link #close} may follow. */
    boolean step() throws IOException {
        long bytes = 0;
        for (byte[] key = sources.key(); key != null; key = sources.key()) {
            if (DiskThreshold.MERGE_STEP_BYTES.isReachedBy(bytes)) {
                return false;
            }
            RunSource source = sources.source();
            boolean keepsTable = source.isAtStartOfTable() && canKeep(source.table());
            if (writer != null && (keepsTable || writer.bytes() >= commitAtBytes)) {
                if (growthBytes(key) + writer.bytes() <= spareBytes) {
                    commit(key);
                    return false;
                }
                commitAtBytes = writer.bytes() + writer.bytes() / 8 + 1;
            }
            if (keepsTable && writer == null) {
                output.add(source.table());
                sources.replaceTop(source.seek(SortedArrays.successor(source.table().lastKey)));
            } else {
                copy(key, source);
                bytes += skip(key);
            }
        }
        commit(null);
        return true;
    }

    /** Returns the size of the finished output, less the input tables that lie wholly below this key. */
    private long growthBytes(byte[] nextKey) {
        return output.stream().mapToLong(Table::bytes).sum()
                - inputs.stream()
                        .mapToLong(input -> input.bytes - input.from(nextKey).bytes)
                        .sum();
    }

    /** Moves past the key in all inputs, and returns the size of these entries. */
    private long skip(byte[] key) {
        long bytes = 0;
        do {
            bytes += key.length + sources.source().approximateValueLength();
            sources.replaceTop(sources.source().next());
        } while (Arrays.equals(sources.key(), key));
        return bytes;
    }

    /** Whether an older run may have the key. Only then is a tombstone needed. */
    private boolean mayHideOlder(byte[] key) {
        long hash = BloomFilter.hash(key);
        for (Run run : older) {
            if (run.mayContain(key, hash)) {
                return true;
            }
        }
        return false;
    }

    private boolean canKeep(Table table) {
        return table.bytes() >= tableBytes / SMALL_TABLE_DIVISOR
                && !(older.isEmpty() && table.tombstones > 0)
                && sources.isAloneThrough(table.lastKey);
    }

    private void copy(byte[] key, RunSource source) throws IOException {
        if (source.isTombstone() && !mayHideOlder(key)) {
            return;
        }
        if (writer == null) {
            writer = tables.create(recency);
            commitAtBytes = Math.min(tableBytes, tables.folder.freeBytes() / 4);
        }
        if (source.hasUnreadValue()) {
            writer.addLargeBlock(key, source.readLargeBlock());
        } else {
            writer.add(key, source);
        }
    }

    /** @param nextKey the least key that is not merged yet; null at the end */
    private void commit(byte @Nullable [] nextKey) throws IOException {
        if (writer != null) {
            output.add(writer.finish());
            writer = null;
        }
        List<Run> replacement = new ArrayList<>();
        if (nextKey != null) {
            inputs.forEach(input -> replacement.add(input.from(nextKey)));
        }
        replacement.add(new Run(output));
        replacement.removeIf(run -> run.tables.isEmpty());
        catalog.commit(
                Head.Cause.MERGE,
                runs -> {
                    runs.subList(start, end).clear();
                    runs.addAll(start, replacement);
                },
                UnaryOperator.identity());
        end = start + replacement.size();
    }

    @Override
    public void close() throws IOException {
        if (writer != null) {
            writer.close();
        }
    }
}
