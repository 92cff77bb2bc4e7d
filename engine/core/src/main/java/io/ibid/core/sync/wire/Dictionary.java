package io.ibid.core.sync.wire;

import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.SyncThreshold;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Numbers the values of one stream. The first use of a value gives it the next number from 1, and later uses send only
 * the number. When all numbers are taken, the oldest is reused. Writer and reader see the same values in the same
 * order, so their copies agree.
 */
final class Dictionary<T> {
    private static final Object[] NOTHING = new Object[0];
    private static final int SIZE_MIN = 4;

    private final SyncThreshold size;
    /** The number of each value. Only the writer fills this map. */
    private final Map<T, Integer> numberByValue = new LinkedHashMap<>();

    private @Nullable Object[] values = NOTHING;
    private int used;
    private int next;

    /**
     * A document in a dictionary, with the vectors that it was last sent with. Its next entry carries only what has
     * changed.
     */
    static final class Document {
        private final DocumentKey key;
        private VersionVector vv = VersionVector.EMPTY;
        private VersionVector reap = VersionVector.EMPTY;

        Document(DocumentKey key) {
            this.key = key;
        }

        DocumentKey key() {
            return key;
        }

        VersionVector vv() {
            return vv;
        }

        VersionVector reap() {
            return reap;
        }

        Document copy() {
            Document copy = new Document(key);
            copy.vv = vv;
            copy.reap = reap;
            return copy;
        }

        void remember(VersionVector sentVv, VersionVector sentReap) {
            boolean isSmall = !SyncThreshold.DICTIONARY_VECTOR_ACTORS.isExceededBy(sentVv.size());
            vv = isSmall ? sentVv : VersionVector.EMPTY;
            reap = isSmall ? sentReap : VersionVector.EMPTY;
        }
    }

    Dictionary(SyncThreshold size) {
        this.size = size;
    }

    /** Returns a reader's dictionary with the same numbers, and with copies of the values. */
    Dictionary<T> copy(UnaryOperator<T> copyValue) {
        Dictionary<T> copy = new Dictionary<>(size);
        for (int number = 1; number <= used; number++) {
            copy.add(copyValue.apply(get(number)));
        }
        copy.next = next;
        return copy;
    }

    /** For the writer. Returns 0 if the value has no number. */
    int numberOf(T value) {
        return numberByValue.getOrDefault(value, 0);
    }

    /** Whether the value has this number. */
    boolean holds(int number, T value) {
        return number <= used && value.equals(values[number - 1]);
    }

    /** For the writer: adds a value that has no number yet, so that {@link #numberOf} finds it. */
    void addIndexed(T value) {
        if (next < used) {
            numberByValue.remove(get(next + 1L));
        }
        numberByValue.put(value, next + 1);
        add(value);
    }

    /** Gives the value the next number. */
    void add(T value) {
        if (next == values.length && values.length < size.value()) {
            values = Arrays.copyOf(values, Math.min(size.intValue(), Math.max(SIZE_MIN, 2 * values.length)));
        }
        values[next] = value;
        int number = next + 1;
        used = Math.max(used, number);
        next = size.isReachedBy(number) ? 0 : number;
    }

    /** Returns the value with this number. */
    T get(long number) {
        if (number < 1 || number > used) {
            throw new ProtocolException(
                    "a reference to the undefined dictionary entry " + Long.toUnsignedString(number));
        }
        @SuppressWarnings("unchecked")
        T value = (T) values[(int) number - 1];
        if (value == null) {
            throw new AssertionError("number " + number + " of a dictionary is empty");
        }
        return value;
    }
}
