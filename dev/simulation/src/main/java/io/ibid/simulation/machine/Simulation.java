package io.ibid.simulation.machine;

import io.ibid.core.settings.SyncScopes;
import io.ibid.core.store.decision.Transaction;
import io.ibid.simulation.network.SimulatedNetwork;
import io.ibid.simulation.network.VirtualTime;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Consumer;

/**
 * The interface through which workloads, faults and scenarios drive the peers of a run. Each call also informs the
 * oracles. One thread.
 */
public interface Simulation {
    VirtualTime time();

    SimulatedNetwork network();

    List<SimulatedPeer> peers();

    SimulatedPeer peer(String address);

    /** The kinds of messages that were sent so far. */
    SortedSet<String> seen();

    /** Adds a line to the trace. */
    void trace(String who, String what, Object with);

    /** Runs the event after the delay, unless the busy phase of the run has ended by then. */
    void step(long waitUs, Runnable event);

    /** Starts the peer's process on its disk. */
    void start(SimulatedPeer peer);

    /** Submits one random transaction to the peer, if it runs. */
    void write(SimulatedPeer peer);

    /** Submits this transaction to the peer, if it runs, and calls back when it has committed or failed. */
    void write(SimulatedPeer peer, Consumer<Transaction> writes, Runnable done);

    /** Changes the peer's sync scopes. */
    void restrict(SimulatedPeer peer, SyncScopes scopes);

    /**
     * Reports that the peer's folder was replaced by a backup, so that resume tokens for its former store no longer
     * apply.
     */
    void restored(SimulatedPeer peer);

    /** Reports that a clock has jumped. */
    void timeJumped();
}
