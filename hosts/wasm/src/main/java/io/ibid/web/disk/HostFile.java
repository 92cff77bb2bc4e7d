package io.ibid.web.disk;

import java.io.IOException;

/**
 * An open file of the host. A power cut may keep any of the sectors that were written since the last {@link #flush}.
 */
public interface HostFile {
    long length() throws IOException;

    /**
     * Truncates the file, or appends zeros and allocates their space. Returns false, and changes nothing, if the disk
     * or the quota is full.
     */
    boolean resize(long length) throws IOException;

    /** Reads a range, which must lie within the file. */
    void read(long position, byte[] into, int offset, int length) throws IOException;

    /** Writes a range, which must lie within the file. */
    void write(long position, byte[] from, int offset, int length) throws IOException;

    void flush() throws IOException;
}
