package io.ibid.postgres.table;

/**
 * Whether a column reaches the devices, and why.
 *
 * @param suspicion why the column may hold a secret; empty if nothing suggests that. It stays until an option asks for
 *     the column, so that neither a rename nor an older file of options releases the column
 */
record Exposure(State state, String suspicion) {
    static final Exposure SYNCS = new Exposure(State.SYNCS, "");

    /** The names of the constants are stored. */
    enum State {
        SYNCS,

        /** A suspect column syncs, because its table hides nothing and so promises every column. */
        EXPOSED,

        /** A suspect column waits for the operator's decision. */
        HELD_BACK,

        /** The column was added later, and the option {@code columns} lacks it. */
        UNLISTED,

        /** The options leave the column out. */
        OMITTED,

        /** The publication's list of columns lacks the column. */
        UNPUBLISHED
    }

    Exposure {
        boolean needsSuspicion = state == State.EXPOSED || state == State.HELD_BACK;
        if (suspicion.isEmpty() ? needsSuspicion : state == State.SYNCS) {
            throw new AssertionError("a column is " + state + " with the suspicion '" + suspicion + "'");
        }
    }

    boolean syncs() {
        return state == State.SYNCS || state == State.EXPOSED;
    }

    boolean isSuspect() {
        return !suspicion.isEmpty();
    }
}
