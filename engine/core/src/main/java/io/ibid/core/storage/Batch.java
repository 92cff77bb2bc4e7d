package io.ibid.core.storage;

import java.util.ArrayList;
import java.util.List;

/**
 * An ordered list of puts and removals that is applied whole or not at all. Owns the arrays it is given. Confined to
 * one thread.
 */
public final class Batch {

    /** One write of a batch. */
    public sealed interface Operation {
        byte[] key();
    }

    @SuppressWarnings("ArrayRecordComponent")
    public record Put(byte[] key, byte[] value) implements Operation {}

    /** Removes the key, present or not. */
    @SuppressWarnings("ArrayRecordComponent")
    public record Remove(byte[] key) implements Operation {}

    /**
     * Removes a key without leaving a tombstone that later seeks must step over. The caller promises that this key is
     * always put only while it is absent, and removed only by this operation and only while it is present.
     *
     * <p>This is RocksDB's SingleDelete, which meets its one put in a compaction and vanishes with it. If the promise
     * is broken, an older value may reappear: after {@code put put}, and likewise after {@code put remove put}.
     * {@link MemoryStorage} asserts the part of the promise that it can see, and the simulation's storage asserts all
     * of it.
     */
    @SuppressWarnings("ArrayRecordComponent")
    public record RemoveOnce(byte[] key) implements Operation {}

    /** The approximate heap size of an operation, without its key and value. */
    private static final int OPERATION_BYTES = 64;

    private List<Operation> operations = new ArrayList<>();
    private long bytes;

    public void put(byte[] key, byte[] value) {
        operations.add(new Put(key, value));
        bytes += key.length + value.length;
    }

    public void remove(byte[] key) {
        operations.add(new Remove(key));
        bytes += key.length;
    }

    public void removeOnce(byte[] key) {
        operations.add(new RemoveOnce(key));
        bytes += key.length;
    }

    public List<Operation> operations() {
        return operations;
    }

    public void add(Operation operation) {
        operations.add(operation);
        bytes += operation.key().length + (operation instanceof Put put ? put.value().length : 0);
    }

    /** Moves the operations into a new batch. */
    public Batch detach() {
        Batch detached = new Batch();
        detached.bytes = bytes;
        detached.operations = take();
        return detached;
    }

    /** Returns the operations, and empties the batch. */
    public List<Operation> take() {
        List<Operation> taken = operations;
        operations = new ArrayList<>();
        bytes = 0;
        return taken;
    }

    /** Returns the total size of the keys and values. */
    public long bytes() {
        return bytes;
    }

    /** Returns the approximate heap size in bytes. */
    public long weight() {
        return bytes + (long) OPERATION_BYTES * operations.size();
    }

    public boolean isEmpty() {
        return operations.isEmpty();
    }
}
