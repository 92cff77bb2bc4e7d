package io.ibid.server.http;

import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/** Inflates gzip data from a user. The JDK's class calls itself for each empty member, until its stack overflows. */
public final class GzipMembers extends GZIPInputStream {
    private static final int EMPTY_MEMBERS_MAX = 100;

    /** The calls of {@link #read(byte[], int, int)} that are on the stack. */
    private int depth;

    public GzipMembers(InputStream compressed, int bufferBytes) throws IOException {
        super(compressed, bufferBytes);
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        if (depth > EMPTY_MEMBERS_MAX + 1) { // the first call may find the end of a member that has data
            throw new ZipException("it has more than " + EMPTY_MEMBERS_MAX + " empty members in a row");
        }
        depth++;
        try {
            return super.read(bytes, offset, length);
        } finally {
            depth--;
        }
    }
}
