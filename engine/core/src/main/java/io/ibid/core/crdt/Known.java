package io.ibid.core.crdt;

/** The state that the receiver of an {@link Document#extract extraction} already has. */
public sealed interface Known {

    /** The receiver has nothing, and gets the whole document. */
    Known NOTHING = new ByVector(VersionVector.EMPTY);

    /** Whether the receiver has these events, the last of which arrived here at this commit. */
    boolean includes(VersionVector events, long arrivedAt);

    /** The receiver has every event in the vector. */
    record ByVector(VersionVector vector) implements Known {
        @Override
        public boolean includes(VersionVector events, long arrivedAt) {
            return events.isAtMost(vector);
        }
    }

    /** The receiver has everything that this store had at this local commit. */
    record ByCommit(long commit) implements Known {
        @Override
        public boolean includes(VersionVector events, long arrivedAt) {
            return arrivedAt <= commit;
        }
    }
}
