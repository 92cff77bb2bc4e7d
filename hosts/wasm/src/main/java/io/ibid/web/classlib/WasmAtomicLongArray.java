package io.ibid.web.classlib;

/** Replaces {@code AtomicLongArray} with a plain array. */
public final class WasmAtomicLongArray {
    private final long[] values;

    public WasmAtomicLongArray(int length) {
        values = new long[length];
    }

    public long get(int index) {
        return values[index];
    }

    public void set(int index, long value) {
        values[index] = value;
    }

    public void lazySet(int index, long value) {
        values[index] = value;
    }

    public long addAndGet(int index, long delta) {
        values[index] += delta;
        return values[index];
    }
}
