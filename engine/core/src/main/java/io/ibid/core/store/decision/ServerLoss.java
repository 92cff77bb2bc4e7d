package io.ibid.core.store.decision;

import io.ibid.core.store.hidden.DeliveredEviction;

/** The commits of this store that a server may have lost, although it has acknowledged them. */
public sealed interface ServerLoss {
    /** The server shows no sign of a loss. */
    record Intact() implements ServerLoss {}

    record LostAfter(long commit) implements ServerLoss {
        public LostAfter {
            if (commit <= 0) {
                throw new AssertionError("a server that has no commit after " + commit + " has lost all");
            }
        }
    }

    record LostAll() implements ServerLoss {}

    /** Returns the loss of a server whose resume token is at this commit, which is 0 if it has no token. */
    static ServerLoss after(long commit) {
        return commit == 0 ? new LostAll() : new LostAfter(commit);
    }

    default boolean includes(DeliveredEviction entry) {
        return this instanceof LostAll || (this instanceof LostAfter(long commit) && entry.commit() > commit);
    }

    /** Returns the greater of two losses. */
    default ServerLoss and(ServerLoss other) {
        if (this instanceof LostAfter(long one) && other instanceof LostAfter(long two)) {
            return new LostAfter(Math.min(one, two));
        }
        return this instanceof LostAll || other instanceof Intact ? this : other;
    }
}
