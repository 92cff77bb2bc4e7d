package io.ibid.core.storage.file;

import java.io.Closeable;
import java.io.IOException;

/**
 * A file of a {@link Folder}. Thread-safe; an interrupt neither fails a call nor closes the file. Closing twice does no
 * harm.
 *
 * <p>A power cut may keep any of the sectors of 512 bytes that were written since the last {@link #force}, and may tear
 * one of them.
 */
public interface OpenFile extends Closeable {

    /**
     * Reads into the start of the array, and returns the count, which is less than {@code length} only at the end of
     * the file.
     */
    int read(long position, byte[] into, int length) throws IOException;

    /** Writes the start of the array. If this throws, any part of it may have been written. */
    void write(long position, byte[] from, int length) throws IOException;

    long length() throws IOException;

    /** Returns once all earlier writes, and the length that they gave the file, are durable. */
    void force() throws IOException;
}
