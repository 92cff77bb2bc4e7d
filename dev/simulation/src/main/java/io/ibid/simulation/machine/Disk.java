package io.ibid.simulation.machine;

import io.ibid.core.storage.Snapshot;

/**
 * What a simulated peer keeps its store on. One object serves one process, and returns the disk that the next process
 * finds.
 */
public sealed interface Disk permits PowerCutStorage, FileDisk {
    /** The power goes off and on again. */
    Disk cutPower();

    /** The process ends, and the machine keeps running. */
    Disk reopen();

    /** Another disk with all that is on this one now: a backup. */
    Disk copy(long seed);

    /** The newest content of the store, past the database's caches. */
    Snapshot snapshot();
}
