package io.ibid.core.store.record;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.platform.Hex;
import io.ibid.core.value.MalformedException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Turns a decoding failure of stored bytes into an error that names the key. Stateless. */
public final class Corruption {

    private Corruption() {}

    public static IbidException of(byte[] key, String problem, @Nullable Throwable cause) {
        return new IbidException(
                ErrorCode.STORE_CORRUPT, "The store's entry " + name(key) + " is corrupt: " + problem, cause);
    }

    /** Formats a key for messages: the table's letter, and the rest in hexadecimal. */
    public static String name(byte[] key) {
        return key.length == 0 ? "(empty key)" : (char) key[0] + " " + Hex.format(key, 1, key.length);
    }

    public static void check(boolean holds, byte[] key, String problem) {
        if (!holds) {
            throw of(key, problem, null);
        }
    }

    /** Runs a decoder, and reports its failure as corruption of the key's entry. */
    public static <T> T read(byte[] key, Supplier<T> reading) {
        return read(() -> key, reading);
    }

    /** @param key called only after a failure */
    public static <T> T read(Supplier<byte[]> key, Supplier<T> reading) {
        try {
            return reading.get();
        } catch (MalformedException | IllegalArgumentException e) {
            throw of(key.get(), String.valueOf(e.getMessage()), e);
        }
    }

    public static void guard(byte[] key, Runnable reading) {
        try {
            reading.run();
        } catch (MalformedException | IllegalArgumentException e) {
            throw of(key, String.valueOf(e.getMessage()), e);
        }
    }
}
