package io.ibid.core.storage;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.error.RetriedOnFullHeap;
import java.util.Objects;

/**
 * An {@link OutOfMemoryError} that has interrupted a write at a point where the store is consistent. Like a full disk,
 * it lasts only until a later write succeeds.
 */
public final class HeapFullException extends IbidException {
    private static final long serialVersionUID = 1L;

    /** Waits if even the exception does not fit, because a bare error would leave the write's effect open. */
    @RetriedOnFullHeap
    public static HeapFullException of(OutOfMemoryError cause) {
        return new HeapFullException(cause);
    }

    /** Returns the error for a storage that cannot tell whether it has applied a batch. */
    @RetriedOnFullHeap
    public static IbidException inDoubt(OutOfMemoryError cause) {
        return new PermanentStorageException("the heap was full during a write, which may or may not be stored", cause);
    }

    public HeapFullException(OutOfMemoryError cause) {
        super(
                ErrorCode.STORE_BACKEND,
                "cannot write to the store: the heap is full; write less at once, or raise the heap's limit",
                cause);
    }

    public OutOfMemoryError error() {
        return (OutOfMemoryError) Objects.requireNonNull(getCause());
    }
}
