package io.ibid.core.env;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Files of attachment content, by name. Bytes never pass the loop: these calls block and are made from {@link Offload}
 * or by an application's own thread; all but those of one {@link Writing} from any thread. Failures are
 * {@code store/backend}, naming the file.
 *
 * <p>In a cluster, finishing a file and reading one that is not {@linkplain #isLocal local} wait for the object store.
 * These calls belong on {@link Env#transfers}, and fail with {@code cluster/unavailable} during an outage.
 */
public interface Blobs {

    /** A new file, written from its beginning. */
    Writing append();

    /** A finished file, to read it; null when there is none of this name. */
    @Nullable
    Reading open(String name);

    /** False if {@link #open} and {@link #length} would first download the file. */
    default boolean isLocal(String name) {
        return true;
    }

    /** False if no files can be kept at all, as in a cluster without an object store. Does not block. */
    default boolean keepsFiles() {
        return true;
    }

    /** Why the object store fails at present; null if it does not, or there is none. Does not block. */
    default @Nullable String outage() {
        return null;
    }

    /** The size of a finished file, negative when there is none. */
    long length(String name);

    /** Removes the file of this name, finished or partial. No effect when there is none. */
    void delete(String name);

    /**
     * The file that is being put together under this name, created when there is none. What was synced outlives the
     * process. Fails with {@code validation/invalid} if no files can be kept here at all.
     */
    Partial partial(String name);

    /** Deletes every other file, those of an earlier process that were under construction too. */
    void retain(Predicate<String> isFinished, Predicate<String> isPartial);

    /** A file under construction; lost at a crash. */
    interface Writing extends AutoCloseable {
        void write(byte[] bytes, int offset, int length);

        /** Makes the content durable under {@code name}, in the place of what is there. */
        void finish(String name);

        /** Discards what was not finished. Idempotent. */
        @Override
        void close();
    }

    /** A file that is read. Any thread. */
    interface Reading extends AutoCloseable {
        /**
         * Reads up to {@code length} bytes from {@code position} into the array; how many, fewer at the end of the
         * file.
         */
        int read(long position, byte[] into, int at, int length);

        @Override
        void close();
    }

    /** A file that is written in any order. Any thread. */
    interface Partial extends Reading {
        /** Up to the last byte that was ever written. */
        long length();

        void write(long position, byte[] bytes, int offset, int length);

        /** Makes what was written durable. */
        void sync();

        /** Makes it durable as a finished file, and closes it. Reads still work, during this call and after it. */
        void finish();

        /** Keeps what is there for the next time. Idempotent. */
        @Override
        void close();
    }
}
