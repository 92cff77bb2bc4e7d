package io.ibid.core.platform;

import java.util.zip.Checksum;

/** The checksum CRC-32C, computed by the processor where the runtime can. One thread. */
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
