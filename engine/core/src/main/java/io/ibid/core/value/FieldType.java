package io.ibid.core.value;

import org.jspecify.annotations.Nullable;

/**
 * The CRDT type of a field. One key of a document may hold a variant of each type side by side. A read without a type
 * definition sees the variant with the greatest dot, and {@link #rank} breaks ties.
 */
public enum FieldType {
    REGISTER(1),
    ATTACHMENT(2),
    PN_COUNTER(3),
    COUNTER(4),
    MAP(5);

    private final int rank;

    FieldType(int rank) {
        this.rank = rank;
    }

    /**
     * Returns the rank: of two variants with equal dots, the one with the greater rank is visible. The rank is also the
     * type's number on the wire and on disk.
     */
    public int rank() {
        return rank;
    }

    public boolean isCounter() {
        return this == COUNTER || this == PN_COUNTER;
    }

    /** Returns a value as a counter of this type holds it. Returns null if it does not fit, or this is no counter. */
    public @Nullable Value asCount(Value value) {
        if (value instanceof Value.Float(double number) && this == COUNTER) {
            return number == Math.rint(number) && Math.abs(number) < 0x1p63 ? Value.of((long) number) : null;
        }
        boolean isNumber =
                value instanceof Value.Int || (value instanceof Value.Float(double number) && Double.isFinite(number));
        return isNumber && isCounter() ? value : null;
    }
}
