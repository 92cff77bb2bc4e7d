package io.ibid.core.store.hidden;

import io.ibid.core.value.ByteReader;

/** What is left to do about a {@link DeliveredEviction} that a server may have lost. */
public enum DeliveryDoubt {
    /** The copy must be sent, if there is one, and the server must be asked about the events that no copy has. */
    COPY_AND_VERSION,
    /** The copy has been handed to sync, so only the question about the other events is left. */
    VERSION;

    byte[] encode() {
        return this == VERSION ? new byte[] {1} : new byte[0];
    }

    static DeliveryDoubt read(ByteReader in) {
        return in.remaining() > 0 && in.varint(1) == 1 ? VERSION : COPY_AND_VERSION;
    }
}
