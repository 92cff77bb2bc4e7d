package io.ibid.postgres.table;

/**
 * Whether a column reaches the devices, and why.
 *
 * @param suspicion why the column needs the operator's decision; empty if it needs none. It stays until an option asks for
 *     the column, so that neither a rename nor an older file of options releases the column
 */
record Exposure(State state, String suspicion) {
    static final Exposure SYNCS = new Exposure(State.SYNCS, "");

    /** The names of the constants are stored. */
    enum State {
        SYNCS,

        /** A column syncs that looks like a secret, and that no option asks for. A creation or an update refuses that. */
        EXPOSED,

        /** The column waits for the operator's decision. */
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
