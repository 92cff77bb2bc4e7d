package io.ibid.simulation.team;

import io.ibid.core.database.Database;
import io.ibid.simulation.failover.FailoverContext;
import io.ibid.simulation.failover.FailoverFaults;
import io.ibid.simulation.failover.SimulatedServer;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import java.util.stream.IntStream;

/** Where the server's database runs. */
sealed interface Deployment {
    String address();

    /** Whether the process or term of this database still serves requests. */
    boolean serves(Database database);

    /** Starts the machines that are not among the run's peers, with faults until this time. */
    default void start(long faultsUntilUs) {}

    /** May inject a failover. */
    default void strike() {}

    /** Repairs the machines that are not among the run's peers. It is called repeatedly, once the faults have ended. */
    default void repair() {}

    /** One server, which has the faults and restores of any other peer. */
    record Single(SimulatedPeer peer) implements Deployment {
        @Override
        public String address() {
            return peer.address();
        }

        @Override
        public boolean serves(Database database) {
            SimulatedPeer.Process process = peer.process();
            return process != null && process.database() == database;
        }
    }

    /** Three servers on a simulated log. */
    record Cluster(List<SimulatedServer> servers, FailoverFaults faults) implements Deployment {
        static Cluster of(FailoverContext run) {
            List<SimulatedServer> servers = IntStream.range(0, 3)
                    .mapToObj(number -> new SimulatedServer(run, "server-" + number))
                    .toList();
            return new Cluster(servers, new FailoverFaults(run, servers));
        }

        @Override
        public String address() {
            return FailoverContext.ADDRESS;
        }

        @Override
        public boolean serves(Database database) {
            return servers.stream().anyMatch(server -> server.leadsWith(database));
        }

        @Override
        public void start(long faultsUntilUs) {
            faults.start(faultsUntilUs);
        }

        @Override
        public void strike() {
            faults.strike();
        }

        @Override
        public void repair() {
            faults.end().lead();
        }
    }
}
