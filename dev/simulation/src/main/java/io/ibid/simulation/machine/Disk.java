package io.ibid.simulation.machine;

import io.ibid.core.storage.Snapshot;

/**
 * The disk that holds a simulated peer's store. One object serves one process, and returns the disk that the next
 * process finds.
 */
public sealed interface Disk permits PowerCutStorage, FileDisk {
    /** Cuts the power, and returns the disk as the next process finds it. */
    Disk cutPower();

    /** Ends the process without a power cut, and returns the disk as the next process finds it. */
    Disk reopen();

    /** Returns a backup: another disk with the current content of this one. */
    Disk copy(long seed);

    /** Returns the newest content of the store, bypassing the database's caches. */
    Snapshot snapshot();
}
