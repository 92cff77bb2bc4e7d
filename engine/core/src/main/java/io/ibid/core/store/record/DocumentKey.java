package io.ibid.core.store.record;

import io.ibid.core.value.DocumentId;
import io.ibid.core.value.ValueOrder;
import org.jspecify.annotations.Nullable;

/** Names one document of a database. Ordered by collection name (code points), then id. Immutable. */
public record DocumentKey(String collection, DocumentId id) implements Comparable<DocumentKey> {

    /** The collection in which devices report their state to servers. */
    public static final String SMALL_PEER_INFO = "__small_peer_info";

    /** Whether a collection holds users' data: its name does not begin with two underscores. */
    public static boolean isOfUsers(String name) {
        return !name.startsWith("__");
    }

    /** Whether servers accept the collection from every peer. */
    public static boolean isUserCollection(String name) {
        return isOfUsers(name) || name.equals(SMALL_PEER_INFO);
    }

    @Override
    public int compareTo(DocumentKey other) {
        int order = ValueOrder.KEYS.compare(collection, other.collection);
        return order != 0 ? order : id.compareTo(other.id);
    }

    // Written by hand, because the generated methods of a record are slow until the JIT has fully compiled them.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DocumentKey that && collection.equals(that.collection) && id.equals(that.id);
    }

    @Override
    public int hashCode() {
        return 31 * collection.hashCode() + id.hashCode();
    }
}
