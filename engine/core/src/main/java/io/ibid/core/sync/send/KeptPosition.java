package io.ibid.core.sync.send;

import java.util.SortedSet;

/**
 * The part of a resume token that stays valid after a change of rights. Immutable.
 *
 * @param commit the token's commit
 * @param changed the collections whose filter tag differs from the token's, and which therefore have no position
 */
record KeptPosition(long commit, SortedSet<String> changed) {
    boolean covers(String collection) {
        return !changed.contains(collection);
    }
}
