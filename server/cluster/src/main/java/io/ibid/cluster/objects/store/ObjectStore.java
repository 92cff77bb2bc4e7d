package io.ibid.cluster.objects.store;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores objects that fit in memory, by key. A key is a path with {@code /} between its segments. Thread-safe. Calls
 * block, and fail with {@code store/backend}. A call that failed may still take effect, even later.
 * {@link GuardedStore} adds time limits and retries.
 */
public interface ObjectStore extends AutoCloseable {

    /** Stores the object atomically and durably. */
    void put(String key, byte[] content);

    /** Returns the object, or null if there is none. */
    byte @Nullable [] get(String key);

    /**
     * An object in a listing.
     *
     * @param version opaque; it changes whenever the object is rewritten with other content
     */
    record Entry(String key, long bytes, String version) {}

    /**
     * One page of a listing.
     *
     * @param unlisted longer prefixes, whose objects must be listed separately
     * @param next the position of the next page, for {@link #list(String, String, String)}; empty after the last page
     */
    record Page(List<Entry> entries, List<String> unlisted, String next) {}

    /**
     * Returns one page of the objects below a prefix. One call does a bounded amount of work.
     *
     * @param prefix whole segments, with a final {@code /}
     * @param after only keys that sort after this string are listed; empty for all
     * @param position empty for the first page
     */
    Page list(String prefix, String after, String position);

    /**
     * Visits the objects below a prefix whose keys sort after a string. The objects of any folder, with those of its
     * subfolders, are adjacent; otherwise the order is unspecified. The visitor may delete objects.
     */
    default void forEach(String prefix, String after, Consumer<Entry> visitor) {
        String position = "";
        do {
            Page page = list(prefix, after, position);
            page.entries().forEach(visitor);
            page.unlisted().forEach(longer -> forEach(longer, after, visitor));
            position = page.next();
        } while (!position.isEmpty());
    }

    /** Visits the keys of all objects below a prefix. The visitor may delete objects. */
    default void list(String prefix, Consumer<String> visitor) {
        forEach(prefix, "", entry -> visitor.accept(entry.key()));
    }

    /** Deletes the object, if it exists. */
    void delete(String key);

    /** Returns the store's location for use in messages. It contains no secret. */
    String location();

    /**
     * Returns what the operator should change about the store, as far as the requests so far have shown, or null. Does
     * not block.
     */
    default @Nullable String advice() {
        return null;
    }

    @Override
    default void close() {}
}
