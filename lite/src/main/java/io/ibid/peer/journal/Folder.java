package io.ibid.peer.journal;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/** Where a journal keeps its files. The tests put one in its place that loses power. */
interface Folder {

    /** The names of the journal's files, in no order. */
    List<String> names() throws IOException;

    /** Opens a file, which comes into being if it is not there. */
    Sheet open(String name) throws IOException;

    void delete(String name) throws IOException;

    /** Returns once it is on disk which files there are. */
    void force() throws IOException;

    /** How many more bytes the files may take. */
    long freeBytes();

    /** One file. Not for several threads, but that {@link #force} may run beside the others. */
    interface Sheet extends Closeable {

        /** Fills the array from {@code position} on; returns how much of it there was before the end of the file. */
        int read(long position, byte[] into) throws IOException;

        /** Writes all of it, or throws. */
        void write(long position, byte[] from, int length) throws IOException;

        /** Returns once everything written before is on disk, and the file's length as far as that takes it. */
        void force() throws IOException;
    }
}
