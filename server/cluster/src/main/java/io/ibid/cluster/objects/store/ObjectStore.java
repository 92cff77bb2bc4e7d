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
     * One page of a listing.
     *
     * @param unlisted longer prefixes, whose objects must be listed separately
     * @param next the position of the next page, for {@link #list(String, String)}; empty after the last page
     */
    record Page(List<String> keys, List<String> unlisted, String next) {}

    /**
     * Returns one page of the keys below a prefix, in any order. One call does a bounded amount of work.
     *
     * @param prefix whole segments, with a final {@code /}
     * @param position empty for the first page
     */
    Page list(String prefix, String position);

    /** Visits the keys of all objects below a prefix. The visitor may delete objects. */
    default void list(String prefix, Consumer<String> visitor) {
        String position = "";
        do {
            Page page = list(prefix, position);
            page.keys().forEach(visitor);
            page.unlisted().forEach(longer -> list(longer, visitor));
            position = page.next();
        } while (!position.isEmpty());
    }

    /** Deletes the object, if it exists. */
    void delete(String key);

    /** Returns the store's location for use in messages. It contains no secret. */
    String location();

    @Override
    default void close() {}
}
