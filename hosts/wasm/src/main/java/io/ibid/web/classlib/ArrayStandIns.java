package io.ibid.web.classlib;

import io.ibid.core.platform.StaticOf;
import java.util.Arrays;

/** Copies with Wasm's own instruction, where TeaVM has a loop with two checks of bounds for each element. */
public final class ArrayStandIns {
    private ArrayStandIns() {}

    @StaticOf(Arrays.class)
    public static byte[] copyOf(byte[] original, int length) {
        byte[] copy = new byte[length];
        System.arraycopy(original, 0, copy, 0, Math.min(length, original.length));
        return copy;
    }

    @StaticOf(Arrays.class)
    public static char[] copyOf(char[] original, int length) {
        char[] copy = new char[length];
        System.arraycopy(original, 0, copy, 0, Math.min(length, original.length));
        return copy;
    }

    @StaticOf(Arrays.class)
    public static byte[] copyOfRange(byte[] original, int from, int to) {
        if (from > to) {
            throw new IllegalArgumentException(from + " > " + to);
        }
        byte[] copy = new byte[to - from];
        System.arraycopy(original, from, copy, 0, Math.min(to, original.length) - from);
        return copy;
    }
}
