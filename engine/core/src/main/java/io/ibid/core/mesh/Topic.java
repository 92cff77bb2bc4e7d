package io.ibid.core.mesh;

/**
 * The documents of one collection that a peer is interested in, as two hashes. A collision can make the connection rule
 * choose a needless link or miss a useful one, but never affects which documents a link carries.
 *
 * @param collection the hash of the collection's name
 * @param filter the hash of the subscription, or {@link #ALL}, {@link #SOME} or {@link #NONE}
 */
public record Topic(int collection, int filter) implements Comparable<Topic> {
    /** A subscription to the whole collection. */
    static final int ALL = 0;
    /** Filtered subscriptions, too many to name. */
    static final int SOME = 1;
    /** No subscription: the peer only has documents to offer. */
    static final int NONE = 2;

    /** Returns the topic of a subscription to the whole collection. */
    public static Topic whole(String collection) {
        return new Topic(collection.hashCode(), ALL);
    }

    /**
     * Returns the topic of a subscription with a WHERE clause. Equal subscriptions must have equal hashes on all peers.
     */
    public static Topic filtered(String collection, int queryHash) {
        return new Topic(collection.hashCode(), queryHash | Integer.MIN_VALUE);
    }

    /** Returns the topic of a collection that the peer writes to without subscribing to it. */
    public static Topic offered(String collection) {
        return new Topic(collection.hashCode(), NONE);
    }

    Topic withFilter(int other) {
        return new Topic(collection, other);
    }

    /** Returns whether the topic names one subscription, which other peers can have too. */
    boolean isExact() {
        return filter != SOME && filter != NONE;
    }

    boolean isSubscription() {
        return filter != NONE;
    }

    boolean isFiltered() {
        return filter != ALL && filter != NONE;
    }

    @Override
    public int compareTo(Topic other) {
        int byCollection = Integer.compare(collection, other.collection);
        return byCollection != 0 ? byCollection : Integer.compareUnsigned(filter, other.filter);
    }
}
