package io.ibid.core.store.record;

import io.ibid.core.value.MalformedException;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Small numbers for long names (collections, actors, stores): 1, 2, 3… in the order of their first use. It only grows.
 * Read by any thread; grown by the holder of the write lock, provisionally until the batch that tells the disk was
 * written, because a number that is used in a record but unknown after a restart would be a corrupt record.
 */
public final class Dictionary<T> {

    /**
     * Holds the entries that come before a dictionary's own: the dictionary below an overlay, or an archive on disk.
     */
    interface Earlier<T> {
        /** Returns 0 for an unknown name. */
        int find(T name);

        T name(long number);
    }

    /** The names in memory. The one at index 0 has the number {@code offset + 1}. */
    @SuppressWarnings("ArrayRecordComponent")
    private record Resident(int offset, Object[] names) {}

    /** What it names, for messages. */
    private final String kind;

    private final @Nullable Earlier<T> earlier;
    private final ConcurrentHashMap<T, Integer> numbers = new ConcurrentHashMap<>();
    private volatile Resident resident;
    private volatile int size;
    private int written;

    Dictionary(String kind) {
        this(kind, null, 0);
    }

    /** @param earlierSize the greatest number that is looked up in {@code earlier} */
    Dictionary(String kind, @Nullable Earlier<T> earlier, int earlierSize) {
        this.kind = kind;
        this.earlier = earlier;
        this.resident = new Resident(earlierSize, new Object[4]);
        this.size = earlierSize;
        this.written = earlierSize;
    }

    /**
     * A dictionary that knows what this one knows now, and takes further names for itself alone. What is decided but
     * not yet applied may never happen: it must not use up numbers, or replicas would differ.
     */
    Dictionary<T> overlay() {
        Earlier<T> parent = new Earlier<>() {
            @Override
            public int find(T name) {
                return Dictionary.this.find(name);
            }

            @Override
            public T name(long number) {
                return Dictionary.this.name(number);
            }
        };
        return new Dictionary<>(kind, parent, size);
    }

    /** How many there are: the greatest number. */
    public int size() {
        return size;
    }

    /** The number, 0 when there is none yet. */
    public int find(T name) {
        Integer own = numbers.get(name);
        if (own != null) {
            return own;
        }
        int offset = resident.offset();
        int number = offset == 0 ? 0 : Objects.requireNonNull(earlier).find(name);
        return number <= offset ? number : 0;
    }

    /** The name of a number that was read from the store. */
    @SuppressWarnings("unchecked")
    public T name(long number) {
        // Read before the array: a number that was published is in every array seen later.
        int known = size;
        if (number < 1 || number > known) {
            throw new MalformedException(
                    "Unknown " + kind + " number " + Long.toUnsignedString(number) + "; the dictionary has " + known);
        }
        Resident now = resident;
        return number <= now.offset()
                ? Objects.requireNonNull(earlier).name(number)
                : (T) now.names()[(int) number - 1 - now.offset()];
    }

    /** The number, a new one if need be. Holder of the write lock; provisional until {@link #written}. */
    public int number(T name) {
        int known = find(name);
        return known > 0 ? known : append(name);
    }

    private int append(T name) {
        Resident now = resident;
        int index = size - now.offset();
        if (index == now.names().length) {
            now = new Resident(now.offset(), Arrays.copyOf(now.names(), index * 2));
        }
        now.names()[index] = name;
        resident = now;
        int number = size + 1;
        size = number;
        numbers.put(name, number);
        return number;
    }

    /** Takes over an entry that is on disk; while opening, in order. */
    void load(T name) {
        if (numbers.containsKey(name)) {
            throw new MalformedException("The " + kind + " " + name + " has two numbers");
        }
        append(name);
        written = size;
    }

    /** The greatest number that is not held in memory here. */
    int earlierSize() {
        return resident.offset();
    }

    /**
     * Frees the memory of the entries up to this number, which {@link Earlier} has from now on. Holder of the write
     * lock.
     */
    void releaseUpTo(int number) {
        Resident before = resident;
        int released = number - before.offset();
        if (released < 0 || number > written) {
            throw new AssertionError(
                    "cannot release " + kind + " " + number + " of " + before.offset() + ".." + written);
        }
        // The offset moves first, so that a reader that misses a name in memory looks for it among the earlier entries.
        resident = new Resident(number, Arrays.copyOfRange(before.names(), released, released + size - number + 1));
        for (int i = 0; i < released; i++) {
            numbers.remove(before.names()[i]);
        }
    }

    /** Reports the entries that the disk does not know yet. Holder of the write lock. */
    void forEachUnwritten(ObjIntConsumer<T> action) {
        for (int number = written + 1; number <= size; number++) {
            action.accept(name(number), number);
        }
    }

    /** The batch with the new entries is written. Holder of the write lock. */
    void written() {
        written = size;
    }

    /**
     * The batch with the new entries will not be written. Holder of the write lock; no reader has seen their numbers.
     */
    void discardUnwritten() {
        for (int number = size; number > written; number--) {
            numbers.remove(name(number));
        }
        size = written;
    }

    /** The name, or null when the number is unknown. */
    @Nullable
    T nameOrNull(int number) {
        return number < 1 || number > size ? null : name(number);
    }
}
