package io.ibid.simulation.fault;

import io.ibid.core.store.read.Published;
import io.ibid.simulation.machine.Fleet;
import io.ibid.simulation.machine.PowerCutStorage;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import java.util.SplittableRandom;

/** Injects random faults into the network, clocks, disks and processes during the busy phase of a run. One thread. */
public final class Faults {
    private static final long CUT_US_MAX = 20_000_000;
    private static final long DOWN_US_MAX = 3_000_000;

    private final Fleet fleet;
    private final int powerCutPercent;
    private final SplittableRandom random;
    private final List<SimulatedPeer> peers;

    public Faults(Fleet fleet, int powerCutPercent, SplittableRandom random) {
        this.fleet = fleet;
        this.powerCutPercent = powerCutPercent;
        this.random = random;
        this.peers = fleet.peers();
    }

    /** Injects one random fault. */
    public void injectOne() {
        SimulatedPeer peer = any();
        switch (random.nextInt(12)) {
            case 0, 1, 2 -> {
                fleet.network().resetOne();
                fleet.trace("network", "reset", "");
            }
            case 3 -> cut(peer, any(), true);
            case 4 -> cut(peer, any(), false);
            case 5 -> {
                fleet.network().leaveOneHalfOpen();
                fleet.trace("network", "half-open", "");
            }
            case 6 -> {
                long jumpMs = random.nextLong(7_200_000) - 3_600_000;
                peer.jumpClock(jumpMs);
                fleet.timeJumped();
                fleet.trace(peer.address(), "jump", jumpMs + " ms");
            }
            case 7 -> {
                PowerCutStorage.Fault[] faults = PowerCutStorage.Fault.values();
                failDisk(peer, faults[random.nextInt(faults.length)]);
            }
            default -> die(peer);
        }
    }

    /** Fills the peer's disk, or kills its process. */
    public void strike(SimulatedPeer peer) {
        if (random.nextBoolean()) {
            failDisk(peer, PowerCutStorage.Fault.DISK_FULL);
        } else {
            die(peer);
        }
    }

    private void failDisk(SimulatedPeer peer, PowerCutStorage.Fault fault) {
        SimulatedPeer.Process process = peer.process();
        if (process != null && peer.files() == null) {
            peer.disk().inject(fault);
            fleet.trace(peer.address(), "disk", fault);
            if (fault == PowerCutStorage.Fault.WRITE_ERROR || !hasWritten(process) || random.nextInt(4) == 0) {
                dieSoon(peer);
            } else {
                repairSoon(peer);
            }
        }
    }

    private SimulatedPeer any() {
        return peers.get(random.nextInt(peers.size()));
    }

    private void cut(SimulatedPeer a, SimulatedPeer b, boolean bothWays) {
        if (a == b) {
            return;
        }
        fleet.trace(a.address(), bothWays ? "cut" : "cut to", b.address());
        fleet.network().cut(a.address(), b.address());
        if (bothWays) {
            fleet.network().cut(b.address(), a.address());
        }
        fleet.time().after(random.nextLong(100_000, CUT_US_MAX), () -> {
            fleet.trace(a.address(), "heal", b.address());
            fleet.network().heal(a.address(), b.address());
        });
    }

    /**
     * Returns whether the process has written. Its first write begins with an extra fsync, and the oracle cannot
     * foresee that a failure of that fsync rejects the write.
     */
    private static boolean hasWritten(SimulatedPeer.Process process) {
        try (Published state = process.database().published()) {
            return state.image().version() > 0;
        }
    }

    /**
     * Repairs the disk after a delay. If a failed write may have reached the disk, the failure stays, because the
     * oracle then expects a restart.
     */
    private void repairSoon(SimulatedPeer peer) {
        PowerCutStorage disk = peer.disk();
        fleet.time().after(random.nextLong(2_000_000), () -> {
            if (peer.disk() == disk && !disk.hasFailedBatch()) {
                fleet.trace(peer.address(), "disk", "repaired");
                disk.repair();
            }
        });
    }

    /** Restarts the process after a delay, as an operator would after a disk failure. */
    private void dieSoon(SimulatedPeer peer) {
        SimulatedPeer.Process process = peer.process();
        fleet.time().after(random.nextLong(2_000_000), () -> {
            if (peer.process() == process) {
                die(peer);
            }
        });
    }

    void die(SimulatedPeer peer) {
        if (peer.process() != null) {
            die(peer, random.nextInt(100) < powerCutPercent);
        }
    }

    void die(SimulatedPeer peer, boolean isPowerCut) {
        if (peer.process() != null) {
            fleet.trace(peer.address(), isPowerCut ? "power cut" : "crash", "");
            peer.die(isPowerCut);
            fleet.time().after(random.nextLong(DOWN_US_MAX), () -> {
                if (peer.process() == null) {
                    fleet.start(peer);
                }
            });
        }
    }
}
