package io.ibid.simulation.disk;

import java.util.function.Supplier;

/**
 * Tells the disks of a run when an oracle reads. Such a read does not fail and sees no damage, so only the product's
 * own reads can meet a fault. One thread.
 */
public final class Inspection {
    private boolean isActive;

    public boolean isActive() {
        return isActive;
    }

    public void run(Runnable check) {
        get(() -> {
            check.run();
            return true;
        });
    }

    public <T> T get(Supplier<T> read) {
        boolean wasActive = isActive;
        isActive = true;
        try {
            return read.get();
        } finally {
            isActive = wasActive;
        }
    }
}
