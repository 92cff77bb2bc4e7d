package io.ibid.core.store.hidden;

import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;

/**
 * Tells the {@link HiddenCopyWriter} what to record of an evicted version as a {@link DeliveredEviction}.
 *
 * @param commit a server has the version if its resume token has reached this commit
 * @param hasDeliveredWork whether a server has acknowledged changes of this device in the version
 */
public record KeptEviction(long wallMs, long commit, boolean hasDeliveredWork, Extent extent) {
    public enum Extent {
        /** The version of this store's events up to the commit. The app has given up the later ones. */
        EARLIER_EVENTS,
        VERSION,
        DOCUMENT,
        DOCUMENT_AND_BLOBS
    }

    public boolean hasCopy() {
        return extent == Extent.DOCUMENT || extent == Extent.DOCUMENT_AND_BLOBS;
    }

    public void write(ByteWriter out) {
        out.zigzag(wallMs).varint(commit).u8(hasDeliveredWork ? 1 : 0).text(extent.name());
    }

    public static KeptEviction read(ByteReader in) {
        return new KeptEviction(in.zigzag(), in.varint(), in.u8() != 0, Extent.valueOf(in.text()));
    }
}
