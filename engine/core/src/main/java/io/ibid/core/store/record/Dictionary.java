package io.ibid.core.store.record;

import io.ibid.core.value.MalformedException;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Maps long names (collections, actors or stores) to the numbers 1, 2, 3… in the order of their first use. A dictionary
 * only grows. Any thread may read it, and the holder of the write lock adds names. A new name is provisional until its
 * batch is written, because a record with a number that is unknown after a restart would be corrupt.
 */
public final class Dictionary<T> {

    /**
     * Holds the entries that come before a dictionary's own: the dictionary below an overlay, or an archive on disk.
     */
    interface Earlier<T> {
        /** Returns the name's number, or 0 if it is unknown. */
        int find(T name);

        T name(long number);
    }

    /** The names in memory. The one at index 0 has the number {@code offset + 1}. */
    @SuppressWarnings("ArrayRecordComponent")
    private record Resident(int offset, Object[] names) {}

    /** The kind of the names, for messages. */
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
     * Returns a dictionary with this one's present names, which keeps further names to itself. A decided change may
     * never be applied, so it must not use up numbers, or replicas would differ.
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

    /** Returns the number of names, which is also the greatest number. */
    public int size() {
        return size;
    }

    /** Returns the name's number, or 0 if it has none yet. */
    public int find(T name) {
        Integer own = numbers.get(name);
        if (own != null) {
            return own;
        }
        int offset = resident.offset();
        int number = offset == 0 ? 0 : Objects.requireNonNull(earlier).find(name);
        return number <= offset ? number : 0;
    }

    /** Returns the name of a number that was read from the store. */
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

    /**
     * Returns the name's number, and assigns one if it has none. A new number is provisional until {@link #written}.
     * Requires the write lock.
     */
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

    /** Adds a stored entry. Called in the order of the numbers while the store is opened. */
    void load(T name) {
        if (numbers.containsKey(name)) {
            throw new MalformedException("The " + kind + " " + name + " has two numbers");
        }
        append(name);
        written = size;
    }

    /** Returns the greatest number that is not held in memory here. */
    int earlierSize() {
        return resident.offset();
    }

    /**
     * Frees the memory of the entries up to this number, which {@link Earlier} has from now on. Requires the write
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

    boolean hasUnwritten() {
        return written < size;
    }

    /** Visits the entries that are not stored yet. Requires the write lock. */
    void forEachUnwritten(ObjIntConsumer<T> action) {
        for (int number = written + 1; number <= size; number++) {
            action.accept(name(number), number);
        }
    }

    /** Records that the batch with the new entries is written. Requires the write lock. */
    void written() {
        written = size;
    }

    /**
     * Drops the new entries, whose batch will not be written. No reader has seen their numbers. Requires the write
     * lock.
     */
    void discardUnwritten() {
        for (int number = size; number > written; number--) {
            numbers.remove(name(number));
        }
        size = written;
    }
}
