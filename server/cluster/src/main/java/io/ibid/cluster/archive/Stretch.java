package io.ibid.cluster.archive;

/**
 * The writes of a generation from its start up to some state.
 *
 * @param end that state, and roughly the time of its last write
 */
record Stretch(Generation generation, Stamp end) {
    RunTree.State state() {
        return generation.stateAt(end.position());
    }
}
