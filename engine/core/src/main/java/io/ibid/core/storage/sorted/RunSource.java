package io.ibid.core.storage.sorted;

import io.ibid.core.storage.EntrySource;
import org.jspecify.annotations.Nullable;

/**
 * Reads a {@link Run}. The first blocks after a seek may come through the cache; a longer scan bypasses it and reads ahead.
 */
final class RunSource implements EntrySource {
    private static final int CACHED_BLOCKS = 2;
    private static final Block NO_BLOCK = new Block(new byte[2], 2);

    private final Run run;
    private final int direction;
    private final ReadAhead readAhead;
    private final boolean fillsCache;

    // The position, from the outside in.
    private int table = -1;
    private int partition;
    private int place;
    private int entry;

    private Block index = NO_BLOCK;

    /** The entries of the current block, or 0 if there is none. */
    private int entries;

    /** A large block is read only when its value is wanted, or a scan of many runs would hold a large value of each. */
    private Block block = NO_BLOCK;

    private int blocksSinceSeek;

    /** @param runs how many runs are read side by side, and share the memory for reading ahead */
    RunSource(Run run, boolean reverse, int runs, boolean fillsCache) {
        this.run = run;
        this.fillsCache = fillsCache;
        direction = reverse ? -1 : 1;
        readAhead = new ReadAhead(reverse, runs);
    }

    @Override
    public byte @Nullable [] seek(byte @Nullable [] bound) {
        blocksSinceSeek = 0;
        byte[] key = bound != null && run.hides(bound) ? run.floor : bound;
        int wantedTable = key == null ? run.tables.size() : run.tableOf(key);
        if (key == null || wantedTable == run.tables.size()) {
            return direction > 0 ? null : enterTable(wantedTable - 1);
        }
        int wantedPartition = run.tables.get(wantedTable).partitionOf(key);
        if (entries == 0 || wantedTable != table || wantedPartition != partition) {
            table = wantedTable;
            loadIndex(wantedPartition);
        }
        int wantedPlace = index.ceiling(key);
        if (entries <= 1 || wantedPlace != place) {
            loadBlock(wantedPlace);
        }
        entry = entries == 1 ? 0 : block.ceiling(key);
        return direction > 0 ? key() : next();
    }

    @Override
    public byte @Nullable [] next() {
        if (hasNext(entry, entries)) {
            entry += direction;
            return key();
        }
        leaveBlock();
        if (hasNext(place, index.size())) {
            return enterBlock(place + direction);
        }
        if (hasNext(partition, table().partitions())) {
            return enterPartition(partition + direction);
        }
        return hasNext(table, run.tables.size()) ? enterTable(table + direction) : null;
    }

    private boolean hasNext(int at, int count) {
        return at + direction >= 0 && at + direction < count;
    }

    private int first(int count) {
        return direction > 0 ? 0 : count - 1;
    }

    private byte @Nullable [] enterTable(int next) {
        table = next;
        return enterPartition(first(table().partitions()));
    }

    private byte @Nullable [] enterPartition(int next) {
        loadIndex(next);
        return enterBlock(first(index.size()));
    }

    private byte @Nullable [] enterBlock(int next) {
        loadBlock(next);
        entry = first(entries);
        return key();
    }

    private void loadIndex(int next) {
        leaveBlock();
        partition = next;
        index = table().index(next);
    }

    private void leaveBlock() {
        block = NO_BLOCK;
        entries = 0;
    }

    private void loadBlock(int next) {
        leaveBlock(); // if the read fails, a later seek must not take the old block for this one
        place = next;
        Frame frame = Table.frame(index, place);
        if (frame.isLarge()) {
            entries = 1;
            return;
        }
        Block found = ++blocksSinceSeek <= CACHED_BLOCKS && fillsCache
                ? table().block(partition, index, place)
                : table().cachedBlock(partition, place);
        block = found != null ? found : readAhead.read(table(), frame, blocksSinceSeek);
        entries = block.size();
    }

    private Block block() {
        if (block.size() == 0) {
            block = table().block(partition, index, place);
        }
        return block;
    }

    private byte @Nullable [] key() {
        byte[] key = entries == 1 ? index.key(place) : block.key(entry);
        return direction < 0 && run.hides(key) ? null : key;
    }

    /** Returns the size of the current value, for which a large block is not read. */
    int approximateValueLength() {
        return block.size() == 0 ? Table.frame(index, place).length() : valueLength();
    }

    /** Whether the current entry has a large value, which has not been read. */
    boolean hasUnreadValue() {
        return block.size() == 0 && Table.frame(index, place).hasLargeValue(index.key(place));
    }

    /** Reads the block of such an entry. The caller owns the block's array, which has space for a tag. */
    Block readLargeBlock() {
        return table().block(partition, index, place);
    }

    Table table() {
        return run.tables.get(table);
    }

    boolean isAtStartOfTable() {
        return entry == 0 && place == 0 && partition == 0;
    }

    @Override
    public boolean isTombstone() {
        return !hasUnreadValue() && block().isTombstone(entry);
    }

    @Override
    public byte[] valueArray() {
        return block().array();
    }

    @Override
    public int valueOffset() {
        return block().valueOffset(entry);
    }

    @Override
    public int valueLength() {
        return block().end(entry) - block.valueOffset(entry);
    }
}
