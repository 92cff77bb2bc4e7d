package io.ibid.bridge;

import io.ibid.bridge.image.SystemAuthorities;
import io.ibid.peer.platform.Host;
import javax.net.ssl.SSLSocketFactory;

/**
 * The host of a runtime that {@code ibid.c} has created in an app's process. Its heap limit leaves space for large
 * statements, and is not an amount that caches should fill: they stay resident, and lengthen each full collection.
 */
final class GuestHost extends Host {
    /** Up to this heap limit, the caches have their usual shares. */
    private static final long SMALL_HEAP_BYTES = 96 << 20;

    @Override
    public SSLSocketFactory systemTlsSockets() {
        return SystemAuthorities.context().getSocketFactory();
    }

    @Override
    public long cachingHeapBytes() {
        long heapBytes = budgetedHeapBytes();
        return Math.max(Math.min(heapBytes, SMALL_HEAP_BYTES), heapBytes / 4);
    }
}
