package io.ibid.core.storage.sorted;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Lends one array for a block, so that most reads allocate nothing. A thread that finds it in use gets a new one.
 * Thread-safe.
 */
final class SpareBuffer {
    private static final int BYTES = 5 << 10;

    private final AtomicReference<byte @Nullable []> spare = new AtomicReference<>();

    byte[] take(int length) {
        byte[] taken = length > BYTES ? null : spare.getAndSet(null);
        return taken != null ? taken : new byte[Math.max(BYTES, length)];
    }

    void giveBack(byte[] buffer) {
        if (buffer.length == BYTES) {
            spare.lazySet(buffer);
        }
    }
}
