package io.ibid.simulation.disk;

import java.util.function.Supplier;

/**
 * Signals to the disks of a run that an oracle is reading. Such a read never fails and sees no damage, so only the
 * product's own reads can hit a fault. One thread.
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
