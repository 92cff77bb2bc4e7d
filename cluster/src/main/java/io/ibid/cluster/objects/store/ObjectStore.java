package io.ibid.cluster.objects.store;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Objects that fit in memory, by key. A key is a path with {@code /} between its segments. Thread-safe. Calls block,
 * and fail with {@code store/backend}; a call that failed may still have its effect, even later. {@link GuardedStore}
 * adds time limits and retries.
 */
public interface ObjectStore extends AutoCloseable {

    /** Stores the object atomically and durably. */
    void put(String key, byte[] content);

    /** Null if there is no such object. */
    byte @Nullable [] get(String key);

    /**
     * A part of a listing.
     *
     * @param unlisted longer prefixes, whose objects are to be listed separately
     * @param next fetches the following part when it is given to {@link #list(String, String)}; empty after the last
     *     one
     */
    record Page(List<String> keys, List<String> unlisted, String next) {}

    /**
     * Some keys of the objects below a prefix, in any order. One call does a bounded amount of work.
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

    /** Has no effect if there is no such object. */
    void delete(String key);

    /** Where the objects are, for messages. It holds no secret. */
    String location();

    @Override
    default void close() {}
}
