package io.ibid.web.parity.probe;

import io.ibid.simulation.RunOptions;
import io.ibid.simulation.SimulationRun;
import java.util.List;

/** Runs of the simulator: every line of the trace, and the checksum of all frames. */
final class SimulatorCases {
    private static final List<RunOptions> KINDS = List.of(
            RunOptions.USUAL,
            RunOptions.STORMY,
            RunOptions.USUAL.tiny(),
            RunOptions.STORMY.tiny(),
            RunOptions.USUAL.inShops());

    void run(int seed) {
        Transcript.add(SimulationRun.run(seed, KINDS.get(seed % KINDS.size()), Transcript::add)
                .toString());
    }
}
