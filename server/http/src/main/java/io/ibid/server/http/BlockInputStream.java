package io.ibid.server.http;

import java.io.IOException;
import java.io.InputStream;

/** A stream whose subclasses implement only the read of a block. */
public abstract class BlockInputStream extends InputStream {
    @Override
    public abstract int read(byte[] bytes, int offset, int length) throws IOException;

    @Override
    public final int read() throws IOException {
        byte[] one = new byte[1];
        return readNBytes(one, 0, 1) == 0 ? -1 : one[0] & 0xff;
    }
}
