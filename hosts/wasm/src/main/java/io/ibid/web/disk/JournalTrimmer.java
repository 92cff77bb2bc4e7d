package io.ibid.web.disk;

import io.ibid.core.env.Timers;
import org.jspecify.annotations.Nullable;

/**
 * Empties a long journal when commits pause. A reload does not close the database, so the next page would replay it
 * before its first result.
 */
final class JournalTrimmer {
    private static final long PAUSE_MS = 500;
    private static final long JOURNAL_BYTES_MAX = 512 << 10;

    private final VolumeStore store;
    private final Timers timers;
    private Timers.@Nullable Timer timer;

    JournalTrimmer(VolumeStore store, Timers timers) {
        this.store = store;
        this.timers = timers;
    }

    void onCommit() {
        if (timer != null) {
            timer.cancel();
        }
        timer = timers.after(PAUSE_MS, () -> store.ifOpen(sorted -> sorted.trimJournal(JOURNAL_BYTES_MAX)));
    }
}
