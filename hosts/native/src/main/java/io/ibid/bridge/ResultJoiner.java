package io.ibid.bridge;

import io.ibid.core.value.ByteReader;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Joins the parts in which the engine sends the results of one call. It applies an observer's patches for a client of
 * JSON that has not asked for them, so that each event has the whole result. One thread at a time.
 */
final class ResultJoiner {
    /** The memory of a row that the engine keeps for an observer's next patch, beyond the length of its CBOR. */
    private static final int KEPT_ROW_BYTES = 256;

    private final Encoding encoding;
    private final boolean isObserver;
    private final boolean appliesPatches;
    private final LongConsumer onHeld;
    private List<byte[]> chunks = new ArrayList<>();
    private long chunkBytes;

    /** The memory of each row that the parts of an observer's patch have brought so far. */
    private List<Integer> addedSizes = new ArrayList<>();

    /** The rows of the observer's last result: their memory, its sum, and their text if patches are applied. */
    private int[] previousSizes = new int[0];

    private long previousBytes;
    private List<byte[]> previous = List.of();

    /** @param onHeld receives the memory that the results of the call hold, and throws if that is too much */
    ResultJoiner(Encoding encoding, boolean isObserver, boolean wantsPatches, LongConsumer onHeld) {
        this.encoding = encoding;
        this.isObserver = isObserver;
        this.appliesPatches = encoding == Encoding.JSON && !wantsPatches;
        this.onHeld = onHeld;
    }

    /** Returns the message for the client, or null if further parts follow. */
    byte @Nullable [] add(Status status, long id, Value.Struct part) {
        if (!(part.get("rows") instanceof Value.Binary rows)) {
            // The query of an observer has failed, and the engine has dropped the last result.
            discardParts();
            dropPrevious();
            onHeld.accept(0);
            return encoding.message(status, id, part);
        }
        if (part.get("part").equals(Value.of(0))) {
            discardParts(); // a query that has failed midway begins again
        }
        collect(rows.bytes());
        if (status == Status.EVENT && part.indexOf("runs") < 0) {
            return null;
        }
        List<byte[]> all = chunks;
        Value.Struct fields = without(part, "rows", "part", "earlier");
        if (fields.get("base") instanceof Value.Int(long base) && fields.get("runs") instanceof Value.Array runs) {
            if (base == 0) {
                dropPrevious();
            }
            int[] numbers = runs.elements().stream()
                    .mapToInt(number -> (int) ((Value.Int) number).value())
                    .toArray();
            patchSizes(numbers);
            if (appliesPatches) {
                previous = patchedRows(numbers);
                all = previous;
                fields = without(fields, "base", "runs");
            }
            onHeld.accept(previousBytes);
        }
        discardParts();
        return encoding.result(status, id, all, fields);
    }

    private void collect(byte[] rows) {
        List<byte[]> converted = encoding.chunks(rows);
        chunks.addAll(converted);
        chunkBytes += Encoding.memoryOf(converted);
        onHeld.accept(previousBytes + chunkBytes);
        for (ByteReader in = new ByteReader(rows); isObserver && in.remaining() > 0; ) {
            int textBytes = appliesPatches ? Encoding.CHUNK_BYTES + chunks.get(addedSizes.size()).length : 0;
            addedSizes.add(KEPT_ROW_BYTES + textBytes + in.slice(in.fixed32()).remaining());
        }
    }

    private void discardParts() {
        chunks = new ArrayList<>();
        chunkBytes = 0;
        addedSizes = new ArrayList<>();
    }

    private void dropPrevious() {
        previousSizes = new int[0];
        previous = List.of();
        previousBytes = 0;
    }

    /** Copies the sizes of the kept rows in blocks, and adjusts the sum by the added and the dropped rows. */
    private void patchSizes(int[] runs) {
        int base = previousSizes.length;
        int count = 0;
        for (int i = 1; i < runs.length; i += 2) {
            count += runs[i];
        }
        int[] sizes = new int[count];
        BitSet kept = new BitSet(base);
        int position = 0;
        for (int i = 0; i < runs.length; i += 2) {
            int start = runs[i];
            int end = start + runs[i + 1];
            int keptLength = Math.min(end, base) - start;
            if (keptLength > 0) {
                System.arraycopy(previousSizes, start, sizes, position, keptLength);
                kept.set(start, start + keptLength);
                position += keptLength;
            }
            for (int added = Math.max(start, base); added < end; added++) {
                sizes[position] = addedSizes.get(added - base);
                previousBytes += sizes[position++];
            }
        }
        for (int dropped = kept.nextClearBit(0); dropped < base; dropped = kept.nextClearBit(dropped + 1)) {
            previousBytes -= previousSizes[dropped];
        }
        previousSizes = sizes;
    }

    private List<byte[]> patchedRows(int[] runs) {
        List<byte[]> pool = new ArrayList<>(previous);
        pool.addAll(chunks);
        List<byte[]> next = new ArrayList<>(pool.size());
        for (int i = 0; i < runs.length; i += 2) {
            next.addAll(pool.subList(runs[i], runs[i] + runs[i + 1]));
        }
        return next;
    }

    private static Value.Struct without(Value.Struct struct, String... names) {
        List<String> removed = List.of(names);
        Value.Struct.Builder rest = Value.Struct.builder();
        for (int i = 0; i < struct.size(); i++) {
            if (!removed.contains(struct.name(i))) {
                rest.put(struct.name(i), struct.value(i));
            }
        }
        return rest.build();
    }
}
