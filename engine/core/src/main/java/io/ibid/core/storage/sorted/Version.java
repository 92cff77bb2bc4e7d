package io.ibid.core.storage.sorted;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The runs of a store at one time. It keeps their files from being deleted until its last user releases it.
 * Thread-safe.
 */
final class Version {
    /** Oldest first. */
    final List<Run> runs;

    final long bytes;
    private final AtomicInteger users = new AtomicInteger(1);

    /** The caller is the first user. */
    Version(List<Run> runs) {
        this.runs = List.copyOf(runs);
        long sum = 0;
        for (Run run : runs) {
            run.tables.forEach(Table::retain);
            sum += run.bytes;
        }
        bytes = sum;
    }

    /** Adds a user, unless the last one has left. */
    boolean tryRetain() {
        for (int count = users.get(); count > 0; count = users.get()) {
            if (users.compareAndSet(count, count + 1)) {
                return true;
            }
        }
        return false;
    }

    void retain() {
        if (!tryRetain()) {
            throw new AssertionError("a version is used after its release");
        }
    }

    void release() {
        if (users.decrementAndGet() == 0) {
            runs.forEach(run -> run.tables.forEach(Table::release));
        }
    }
}
