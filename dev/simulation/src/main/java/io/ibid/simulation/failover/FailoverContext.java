package io.ibid.simulation.failover;

import io.ibid.core.database.Database;
import io.ibid.simulation.network.SimulatedNetwork;
import io.ibid.simulation.network.VirtualTime;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * The environment that the servers of one run share.
 *
 * @param batchBytes the size from which a change is written in parts
 * @param onOpened gets the database of each leader that takes the address, before that accepts links
 */
public record FailoverContext(
        VirtualTime time,
        SplittableRandom random,
        SimulatedLog log,
        SimulatedNetwork network,
        long batchBytes,
        Events events,
        Consumer<Database> onOpened) {

    /** The address at which devices reach the leader of the latest term that has opened its database. */
    public static final String ADDRESS = "cluster";

    /** Receives the trace of a run. */
    @FunctionalInterface
    public interface Events {
        void add(String who, String what, Object with);
    }
}
