package io.ibid.core.sync.wire;

import io.ibid.core.crdt.Delta;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.PlainFields;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Path;

/** Finds the entries that a reader would reject, before anything of them is written to a lane. Stateless. */
public final class EntryBounds {
    /** The most bytes that a character of a path takes in UTF-8. */
    private static final int BYTES_PER_CHAR = 3;

    /**
     * The most bytes that a cell or a vector entry takes besides values and paths: tags, lengths, two dots in full and
     * two counts.
     */
    private static final int BYTES_PER_CELL = 96;

    /** How many times its stored size a value may take in CBOR. */
    private static final int VALUE_GROWTH = 4;

    private EntryBounds() {}

    /**
     * Returns whether every reader accepts the document. If that is not certain, {@link #isTooLarge} decides on
     * its delta.
     */
    public static boolean surelyFits(DocumentKey key, PlainFields document, int recordBytes, int signatureBytes) {
        Delta rest = document.rest();
        long pathChars = document.leaves().pathChars() + pathChars(rest);
        long items = document.dots().length + items(rest);

        long bytesMax = SyncThreshold.ENTRY_BYTES.value() - signatureBytes;
        if (bytesAtMost(pathChars, items, recordBytes) <= bytesMax) {
            return true;
        }
        // The leaves are CBOR already. To measure a delta instead would take three more copies of a large document.
        long withLeaves = bytesAtMost(pathChars, items, 0) + document.leaves().cbor().length;
        return withLeaves <= bytesMax && withLeaves + encodeAlone(key, rest).size() <= bytesMax;
    }

    private static long bytesAtMost(long pathChars, long items, int recordBytes) {
        return BYTES_PER_CHAR * pathChars + BYTES_PER_CELL * items + (long) VALUE_GROWTH * recordBytes;
    }

    /**
     * Returns whether the delta cannot be sent. A record stores a key once, but an entry repeats it for each field below it.
     * So the entry can be too large even to encode.
     *
     * @param recordBytes the size of the stored record that the delta comes from
     * @param signatureBytes 0 for an entry without a signature
     */
    public static boolean isTooLarge(DocumentKey key, Delta delta, int recordBytes, int signatureBytes) {
        long pathChars = pathChars(delta);
        long items = items(delta);
        if (!SyncThreshold.ENTRY_BYTES.isExceededBy(bytesAtMost(pathChars, items, recordBytes) + signatureBytes)) {
            return false;
        }
        if (SyncThreshold.ENTRY_BYTES.isExceededBy(pathChars)) {
            return true;
        }
        // A lane's dictionaries are fuller, so there each number may take one more byte.
        return SyncThreshold.ENTRY_BYTES.isExceededBy(encodeAlone(key, delta).size() + 3 * items + signatureBytes);
    }

    private static ByteWriter encodeAlone(DocumentKey key, Delta delta) {
        ByteWriter entry = new ByteWriter();
        new EntryWriter(new DictionaryWriter(0)).write(entry, key, delta);
        return entry;
    }

    private static long pathChars(Delta delta) {
        long chars = 0;
        for (int i = 0; i < delta.slots().size(); i++) {
            chars += delta.slots().key(i).path().chars();
        }
        for (Path path : delta.epochs().keySet()) {
            chars += path.chars();
        }
        return chars;
    }

    /** Counts cells, epochs and the entries of three vectors. */
    private static long items(Delta delta) {
        long items = 3L * delta.vv().size() + delta.epochs().size();
        for (int i = 0; i < delta.slots().size(); i++) {
            items += delta.slots().slot(i).size();
        }
        return items;
    }
}
