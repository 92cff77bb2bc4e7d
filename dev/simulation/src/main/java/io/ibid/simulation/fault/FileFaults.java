package io.ibid.simulation.fault;

import io.ibid.core.error.IbidException;
import io.ibid.simulation.machine.FileDisk;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.machine.Simulation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;

/**
 * Injects faults into the peers that run on a {@link FileDisk}. They affect both the store's files and the attachment
 * files. As in a storm, each seed omits some kinds of faults. One thread.
 */
public final class FileFaults {
    private static final long FAULT_US_MAX = 3_000_000;
    private static final int SKIPPED_OPERATIONS_MAX = 12;

    private enum Kind {
        READ_ERRORS,
        WRITE_ERRORS,
        FULL,
        TEARING_POWER_CUT,
        DAMAGE
    }

    private final Simulation simulation;
    private final Faults faults;
    private final IntPredicate isServer;
    private final SplittableRandom random;
    private final List<Kind> kinds = new ArrayList<>();

    /**
     * @param isServer tests a peer's number. A server's files are not damaged, because a server waits for its operator
     */
    public FileFaults(Simulation simulation, Faults faults, IntPredicate isServer, SplittableRandom random) {
        this.simulation = simulation;
        this.faults = faults;
        this.isServer = isServer;
        this.random = random;
        Arrays.stream(Kind.values()).filter(kind -> random.nextBoolean()).forEach(kinds::add);
        if (kinds.isEmpty() || random.nextBoolean()) {
            kinds.add(Kind.DAMAGE);
        }
    }

    /** Injects one random fault, if the peer runs on files. */
    public void injectOne(SimulatedPeer peer) {
        FileDisk disk = peer.files();
        if (disk == null) {
            return;
        }
        switch (kinds.get(random.nextInt(kinds.size()))) {
            case READ_ERRORS -> begin(peer, disk, FileDisk.TransientFault.READ_ERRORS);
            case WRITE_ERRORS -> begin(peer, disk, FileDisk.TransientFault.WRITE_ERRORS);
            case FULL -> begin(peer, disk, FileDisk.TransientFault.FULL);
            case TEARING_POWER_CUT -> cutPowerSoon(peer, disk);
            case DAMAGE -> damage(peer, disk);
        }
    }

    private void begin(SimulatedPeer peer, FileDisk disk, FileDisk.TransientFault fault) {
        simulation.trace(peer.address(), "disk", fault);
        disk.begin(fault);
        peer.blobs().begin(fault);
        simulation.time().after(random.nextLong(FAULT_US_MAX), () -> repair(peer));
        if (random.nextInt(3) == 0) {
            faults.die(peer); // so that it opens during this fault
        }
    }

    private void repair(SimulatedPeer peer) {
        FileDisk disk = peer.files();
        if (disk != null) {
            simulation.trace(peer.address(), "disk", "repaired");
            disk.repair();
            peer.blobs().repair();
        }
    }

    /**
     * Schedules a power cut inside a commit, a flush or a merge. If the peer is down, the cut falls into its next
     * opening.
     */
    private void cutPowerSoon(SimulatedPeer peer, FileDisk disk) {
        disk.cutPowerAtOperation(random.nextInt(SKIPPED_OPERATIONS_MAX), () -> {
            simulation.trace(peer.address(), "disk", "loses power");
            simulation.time().after(0, () -> {
                if (peer.files() == disk) {
                    faults.die(peer, true);
                }
            });
        });
    }

    private void damage(SimulatedPeer peer, FileDisk disk) {
        if (isServer.test(peer.number())) {
            return;
        }
        String attachment = random.nextInt(4) == 0 ? peer.blobs().damage() : null;
        if (attachment != null) {
            simulation.trace(peer.address(), "damage", "in the attachment " + attachment);
            return;
        }
        FileDisk.Damage damage = FileDisk.Damage.values()[random.nextInt(FileDisk.Damage.values().length)];
        simulation.trace(peer.address(), "damage", damage + " in " + disk.damage(damage));
        switch (random.nextInt(3)) {
            case 0 -> faults.die(peer);
            case 1 -> readAll(peer);
            default -> {
                // A merge, a session or a later opening will find the damage.
            }
        }
    }

    private void readAll(SimulatedPeer peer) {
        FileDisk disk = peer.files();
        IbidException failure = disk == null || peer.process() == null ? null : disk.readAll();
        if (failure != null) {
            simulation.trace(peer.address(), "failed", String.valueOf(failure.getMessage()));
        }
    }

    /** Ends the faults. A damaged peer is stopped, because only an opening reads the journal and the manifest. */
    public void calm() {
        for (SimulatedPeer peer : simulation.peers()) {
            repair(peer);
            FileDisk disk = peer.files();
            if (disk != null && disk.isDamaged()) {
                peer.die(false);
            }
        }
    }

    /** Makes each running peer read all its data, so that it finds any remaining damage. */
    public void readAll() {
        simulation.peers().forEach(this::readAll);
    }
}
