package io.ibid.cluster.objects.store;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** The bytes of a file's parts, one part after the other. Confined to one thread. */
abstract class PartStream extends InputStream {
    private ByteArrayInputStream part = new ByteArrayInputStream(new byte[0]);

    /** Returns the next part, or null after the last one. A call that fails does not advance. */
    abstract byte @Nullable [] nextPart();

    @Override
    public int read() {
        return current().read();
    }

    @Override
    public int read(byte[] into, int offset, int count) {
        return count == 0 ? 0 : current().read(into, offset, count);
    }

    private ByteArrayInputStream current() {
        while (part.available() == 0) {
            byte[] next = nextPart();
            if (next == null) {
                break;
            }
            part = new ByteArrayInputStream(next);
        }
        return part;
    }
}
