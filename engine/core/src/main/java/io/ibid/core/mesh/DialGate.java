package io.ibid.core.mesh;

import java.util.List;

/**
 * Lets a source of candidates delay their dials. A gate that opens early calls {@link ConnectionChooser#meshChanged}.
 * Loop only.
 */
interface DialGate {
    /** Receives the neighbors before each evaluation of the connection rule. */
    void onNeighbors(List<Neighbor> neighbors);

    /**
     * Returns the earliest time for a dial: {@code nowMs} if the gate is open, and {@link Long#MAX_VALUE} if the time
     * is unknown.
     */
    long opensAtMs(Candidate candidate, long nowMs);

    /**
     * Confirms a dial that is about to begin. If this returns false, the gate stays closed until the source has seen
     * the candidate again.
     */
    boolean confirmDial(Candidate candidate);

    /** Returns whether a link to the candidate is likely to break soon. */
    boolean isWeak(Candidate candidate);
}
