package io.ibid.cluster.objects.store;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Objects that fit in memory, by key. A key is a path with {@code /} between its segments. Thread-safe. Calls block, and fail with {@code
 * store/backend}; a call that failed may still have had its effect.
 */
public interface ObjectStore extends AutoCloseable {

    /** Stores the object atomically and durably. */
    void put(String key, byte[] content);

    /** Null if there is no such object. */
    byte @Nullable [] get(String key);

    /**
     * Visits the keys of all objects below a prefix, in any order. The visitor may delete objects.
     *
     * @param prefix whole segments, with a final {@code /}
     */
    void list(String prefix, Consumer<String> visitor);

    /** Has no effect if there is no such object. */
    void delete(String key);

    /** Where the objects are, for messages. It holds no secret. */
    String location();

    @Override
    default void close() {}
}
