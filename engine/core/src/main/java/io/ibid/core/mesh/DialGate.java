package io.ibid.core.mesh;

import java.util.List;

/**
 * Lets a source of candidates hold back their dials. It calls {@link ConnectionChooser#meshChanged} when it opens
 * early. Loop only.
 */
interface DialGate {
    /** Precedes each evaluation of the connection rule. */
    void onNeighbors(List<Neighbor> neighbors);

    /**
     * The earliest time for a dial: {@code nowMs} if the gate is open, and {@link Long#MAX_VALUE} if the time is
     * unknown.
     */
    long opensAtMs(Candidate candidate, long nowMs);

    /** Precedes a dial. If it returns false, the gate stays shut until the source has heard the candidate again. */
    boolean confirmDial(Candidate candidate);

    /** Whether a link to the candidate is likely to break soon. */
    boolean isWeak(Candidate candidate);
}
