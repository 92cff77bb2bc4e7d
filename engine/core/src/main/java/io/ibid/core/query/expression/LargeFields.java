package io.ibid.core.query.expression;

import io.ibid.core.query.data.Row;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The large fields that expressions have decoded from one FROM term's current row. A value can take twenty times its
 * stored size, so each is decoded once, and counts as memory until a large field of another row is read. Confined to
 * one execution.
 */
final class LargeFields {
    /** A statement's first reads decode this many stored bytes each without being counted. */
    static final int UNCOUNTED_BYTES = 16 << 10;

    private static final int FIRST_READS = 4;

    /** A condition's budget suffices to decode any one field. */
    private static final long DECODING_STEPS_MAX = 1 << 26;

    /** Using a decoded value visits at most each of its parts, and no part takes fewer bytes than this. */
    private static final int BYTES_PER_VISIT = 16;

    private final Memory memory;
    private final Limits limits;
    private final Map<Path, Value> fields = new TreeMap<>();
    private @Nullable Row row;
    private long heldBytes;

    LargeFields(Memory memory, Limits limits) {
        this.memory = memory;
        this.limits = limits;
    }

    /**
     * Returns the stored size up to which a read is not counted. It falls from read to read, because an expression may
     * keep the values of thousands at once.
     *
     * @param read the number of the read among those of its statement, from 1
     */
    static int uncountedBytes(int read) {
        return UNCOUNTED_BYTES * FIRST_READS / Math.max(FIRST_READS, read);
    }

    /** Returns a field, or the whole document for the root path. The memory is reserved before the decoder runs. */
    @SuppressWarnings("ReferenceEquality") // the very same row
    Value read(Row current, Path path, long bytes, Supplier<Value> decoder) {
        if (current != row) {
            clear();
            row = current;
        }
        Value decoded = fields.get(path);
        if (decoded == null) {
            if (limits.countsValues()) {
                heldBytes += bytes;
                memory.growForDecoding(bytes);
            }
            limits.spend(Math.min(bytes, DECODING_STEPS_MAX));
            decoded = decoder.get();
            fields.put(path, decoded);
        }
        limits.spend(bytes / BYTES_PER_VISIT);
        return decoded;
    }

    void clear() {
        fields.clear();
        memory.shrink(heldBytes);
        heldBytes = 0;
    }
}
