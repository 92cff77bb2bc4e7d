package io.ibid.core.env;

import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.storage.Storage;

/**
 * All effects that a database gets from its host.
 *
 * @param offload runs statements, units and other blocking work
 * @param transfers runs the calls of {@code blobs} that may wait for an object store
 * @param syncs runs the fsyncs of {@code durable}, one at a time
 * @param signatures signs with this device's key
 * @param durable the storage of the database
 * @param scratch disposable storage for staging and spills; may be empty at every start
 * @param memory the accounts of this database's heap memory
 */
public record Env(
        Clock clock,
        Randomness randomness,
        Timers timers,
        Offload offload,
        Offload transfers,
        Offload syncs,
        Links links,
        Signatures signatures,
        Blobs blobs,
        Storage durable,
        Storage scratch,
        MemoryAccounts memory) {
    public Env with(Links otherLinks, Timers otherTimers) {
        return new Env(
                clock,
                randomness,
                otherTimers,
                offload,
                transfers,
                syncs,
                otherLinks,
                signatures,
                blobs,
                durable,
                scratch,
                memory);
    }
}
