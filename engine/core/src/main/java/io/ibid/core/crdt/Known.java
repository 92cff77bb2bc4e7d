package io.ibid.core.crdt;

/** The state that the receiver of an {@link Document#extract extraction} already has. */
public sealed interface Known {

    /** The receiver has nothing, and gets the whole document. */
    Known NOTHING = new ByVector(VersionVector.EMPTY);

    /** The receiver has every event in the vector. */
    record ByVector(VersionVector vector) implements Known {}

    /** The receiver has everything that this store had at this local commit. */
    record ByCommit(long commit) implements Known {}
}
