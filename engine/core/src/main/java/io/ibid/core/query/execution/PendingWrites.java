package io.ibid.core.query.execution;

import io.ibid.core.query.data.Modification;
import io.ibid.core.query.data.Sizes;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.value.DocumentId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** Applies the writes of one mutation: at once, or after its last read if it would otherwise read them itself. */
final class PendingWrites {
    private final Scope scope;
    private final boolean deferred;
    private final String name;
    private final List<Runnable> writes = new ArrayList<>();

    /** @param name the mutation, for the error about its memory */
    PendingWrites(Scope scope, boolean deferred, String name) {
        this.scope = scope;
        this.deferred = deferred;
        this.name = name;
    }

    /** @param bytes estimates the heap size of the values that the write holds */
    void submit(Runnable write, LongSupplier bytes) {
        if (deferred) {
            scope.memory().grow(2 * Sizes.OBJECT + bytes.getAsLong(), name, "narrow its WHERE clause");
            writes.add(write);
        } else {
            write.run();
        }
    }

    /** Applies the deferred writes, in their order. */
    void flush() {
        for (Runnable write : writes) {
            scope.limits.check();
            write.run();
        }
        writes.clear();
    }

    static long bytesOf(DocumentId id, List<Modification> modifications) {
        long bytes = Sizes.OBJECT + Sizes.of(id.value());
        for (Modification modification : modifications) {
            bytes += 3 * Sizes.OBJECT + (modification instanceof Modification.Set set ? Sizes.of(set.value()) : 0);
        }
        return bytes;
    }
}
