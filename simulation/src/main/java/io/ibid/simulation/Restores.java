package io.ibid.simulation;

import java.util.SplittableRandom;
import java.util.TreeMap;

/** Takes backups of running peers, and later puts a peer's folder back to its backup. One thread. */
final class Restores {
    private static final long DOWN_US_MAX = 1_000_000;

    private final World world;
    private final SplittableRandom random;
    private final TreeMap<Integer, PowerCutStorage> backupByPeer = new TreeMap<>();

    Restores(World world, SplittableRandom random) {
        this.world = world;
        this.random = random;
    }

    /** Restores the peer if it has a backup, and takes one otherwise. A backup may be restored several times. */
    void backUpOrRestore(SimulatedPeer peer) {
        if (peer.process() == null) {
            return;
        }
        PowerCutStorage backup = random.nextInt(3) == 0 ? null : backupByPeer.get(peer.number());
        if (backup == null) {
            world.trace(peer.address(), "backup", "");
            backupByPeer.put(peer.number(), peer.disk().copy(random.nextLong()));
            return;
        }
        world.trace(peer.address(), "restore", "");
        peer.die(false);
        peer.restore(backup.copy(random.nextLong()), true);
        world.restored(peer);
        world.time().after(random.nextLong(DOWN_US_MAX), () -> {
            if (peer.process() == null) {
                world.start(peer);
            }
        });
    }
}
