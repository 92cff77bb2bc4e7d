package io.ibid.core.storage.file;

import java.io.IOException;
import java.util.List;

/**
 * A flat set of named files. Thread-safe. Its {@code toString} names it in errors.
 *
 * <p>Callers never rename a file, open it twice at a time, or delete it while it is open. So a browser can implement
 * this on a pool of handles that it opens ahead.
 */
public interface Folder {

    /** Returns the names of all files, in no order. Some may not belong to the store. */
    List<String> names() throws IOException;

    /** Opens a file, and creates it if it is absent. */
    OpenFile open(String name) throws IOException;

    /** As {@link #open}, for a file that no confirmed write depends on, so that others may remove it. */
    default OpenFile openSpare(String name) throws IOException {
        return open(name);
    }

    /** Deletes a file if it exists. */
    void delete(String name) throws IOException;

    /** As {@link #delete}, but leaves an empty file if another program prevents the deletion. */
    default void deleteOrEmpty(String name) throws IOException {
        delete(name);
    }

    /** Returns once all earlier creations and deletions are durable. */
    void force() throws IOException;

    /**
     * Checks that a later process would find what was written here. A storage calls it after each fsync, before it
     * confirms anything.
     *
     * @throws io.ibid.core.storage.PermanentStorageException if others have removed, moved or replaced the folder or a
     *     file that was opened
     */
    default void verify() throws IOException {}

    /** As {@link #verify}, but it may trust a very recent result, and leave work to the next {@code verify}. */
    default void verifyBeforeWrite() throws IOException {}

    /** Returns how many more bytes the files may take. */
    long freeBytes();

    /** Returns the remedy that ends each error about a damaged file in this folder. */
    default String remedy() {
        return Damage.remedy(this);
    }
}
