package io.ibid.core.env;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The files that hold attachments' blobs, by name. These calls block, so they are made through {@link Offload} or on an
 * application's thread, never on the loop. They are thread-safe, except for those of one {@link Writing}. Failures are
 * {@code store/backend}, and name the file.
 *
 * <p>In a cluster, finishing a file and reading one that is not {@linkplain #isLocal local} wait for the object store.
 * These calls belong on {@link Env#transfers}, and fail with {@code cluster/unavailable} during an outage.
 */
public interface Blobs {

    /** Creates a file that is written sequentially. */
    Writing append();

    /** Opens a finished file for reading. Returns null if there is none of this name. */
    @Nullable
    Reading open(String name);

    /** Returns false if {@link #open} and {@link #length} would first download the file. */
    default boolean isLocal(String name) {
        return true;
    }

    /** Returns why the object store is failing, or null if it works or there is none. Does not block. */
    default @Nullable String outage() {
        return null;
    }

    /** Returns the size of a finished file, or a negative number if there is none. */
    long length(String name);

    /** Removes the file of this name, finished or partial. No effect when there is none. */
    void delete(String name);

    /**
     * Opens or creates the partial file of this name. Its fsynced bytes outlive the process. Fails with
     * {@code validation/invalid} if no files can be kept here at all.
     */
    Partial partial(String name);

    /** Deletes every file that the predicates do not select, including the unfinished files of an earlier process. */
    void retain(Predicate<String> isFinished, Predicate<String> isPartial);

    /** A file that is being written sequentially. A crash loses it. */
    interface Writing extends AutoCloseable {
        void write(byte[] bytes, int offset, int length);

        /** Makes the file durable under {@code name}, replacing any file of that name. */
        void finish(String name);

        /** Discards the file unless it was finished. Idempotent. */
        @Override
        void close();
    }

    /** A file that is open for reading. Thread-safe. */
    interface Reading extends AutoCloseable {
        /**
         * Reads up to {@code length} bytes from {@code position} into the array. Returns their number, which is smaller
         * only at the end of the file.
         */
        int read(long position, byte[] into, int at, int length);

        @Override
        void close();
    }

    /** A file that is written in any order. Thread-safe. */
    interface Partial extends Reading {
        /** Returns the length up to the last byte that was ever written. */
        long length();

        void write(long position, byte[] bytes, int offset, int length);

        /** Makes the written bytes durable. */
        void sync();

        /**
         * Makes the file durable as a finished file, and closes it. Reads still work, during this call and after it.
         */
        void finish();

        /** Closes the file, and keeps its bytes so that writing can resume later. Idempotent. */
        @Override
        void close();
    }
}
