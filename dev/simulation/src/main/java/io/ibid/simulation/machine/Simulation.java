package io.ibid.simulation.machine;

import io.ibid.core.settings.SyncScopes;
import io.ibid.core.store.decision.Transaction;
import java.util.SortedSet;
import java.util.function.Consumer;

/**
 * The interface through which workloads, faults and scenarios drive the peers of a run. Each call also informs the
 * oracles. One thread.
 */
public interface Simulation extends Fleet {
    SimulatedPeer peer(String address);

    /** The kinds of messages that were sent so far. */
    SortedSet<String> seen();

    /** Runs the event after the delay, unless the busy phase of the run has ended by then. */
    void step(long waitUs, Runnable event);

    /** Submits one random transaction to the peer, if it runs. */
    void write(SimulatedPeer peer);

    /** Submits this transaction to the peer, if it runs, and calls back when it has committed or failed. */
    void write(SimulatedPeer peer, Consumer<Transaction> writes, Runnable done);

    /** Changes the peer's sync scopes. */
    void restrict(SimulatedPeer peer, SyncScopes scopes);
}
