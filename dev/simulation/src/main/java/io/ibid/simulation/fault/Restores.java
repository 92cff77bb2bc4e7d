package io.ibid.simulation.fault;

import io.ibid.simulation.machine.Disk;
import io.ibid.simulation.machine.Fleet;
import io.ibid.simulation.machine.SimulatedBlobs;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Takes backups of running peers, and later restores a peer's folder from its backup. Two of three restores leave no
 * sign that the opening could detect. One thread.
 */
public final class Restores {
    private static final long DOWN_US_MAX = 1_000_000;

    private final Fleet fleet;
    private final SplittableRandom random;
    private final TreeMap<Integer, Backup> backupByPeer = new TreeMap<>();

    private record Backup(Disk disk, SimulatedBlobs files) {}

    public Restores(Fleet fleet, SplittableRandom random) {
        this.fleet = fleet;
        this.random = random;
    }

    /** Restores the peer if it has a backup, and takes one otherwise. A backup may be restored several times. */
    public void backUpOrRestore(SimulatedPeer peer) {
        if (peer.process() == null) {
            return;
        }
        Backup backup = random.nextInt(3) == 0 ? null : backupByPeer.get(peer.number());
        if (backup == null) {
            fleet.trace(peer.address(), "backup", "");
            backupByPeer.put(
                    peer.number(),
                    new Backup(
                            peer.anyDisk().copy(random.nextLong()), peer.blobs().copy()));
            return;
        }
        boolean isNoticed = random.nextInt(3) == 0;
        fleet.trace(peer.address(), "restore", isNoticed ? "" : "without a sign");
        peer.die(false);
        peer.restore(backup.disk.copy(random.nextLong()), backup.files.copy(), isNoticed);
        fleet.restored(peer);
        fleet.time().after(random.nextLong(DOWN_US_MAX), () -> {
            if (peer.process() == null) {
                fleet.start(peer);
            }
        });
    }
}
