package io.ibid.simulation.machine;

import io.ibid.simulation.network.SimulatedNetwork;
import io.ibid.simulation.network.VirtualTime;
import java.util.List;

/** The machines of a run, as faults see them. One thread. */
public interface Fleet {
    VirtualTime time();

    SimulatedNetwork network();

    List<SimulatedPeer> peers();

    /** Adds a line to the trace. */
    void trace(String who, String what, Object with);

    /** Starts the peer's process on its disk. */
    void start(SimulatedPeer peer);

    /**
     * Reports that the peer's folder was replaced by a backup, so that resume tokens for its former store no longer
     * apply.
     */
    void restored(SimulatedPeer peer);

    /** Reports that a clock has jumped. */
    void timeJumped();
}
