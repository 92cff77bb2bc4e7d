package io.ibid.core.platform;

import java.util.zip.Checksum;

/** Computes the checksum CRC-32C, with the processor's instruction if the runtime has it. Confined to one thread. */
public final class Crc32c {
    private final Checksum checksum = Intrinsics.FASTEST.newCrc32c();

    public void update(int value) {
        checksum.update(value);
    }

    public void update(byte[] bytes) {
        update(bytes, 0, bytes.length);
    }

    public void update(byte[] bytes, int offset, int length) {
        checksum.update(bytes, offset, length);
    }

    public long getValue() {
        return checksum.getValue();
    }

    public void reset() {
        checksum.reset();
    }
}
