package io.ibid.core.database;

import io.ibid.core.crdt.ManyWriters;
import io.ibid.core.env.Clock;
import io.ibid.core.env.Logs;
import io.ibid.core.store.Commit;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;

/**
 * Logs and lists the first few documents with {@link ManyWriters} that have changed within a day, locally or by sync. A
 * document that nobody writes any more needs no remedy. The loop reports the commits, and any thread may read the list.
 */
public final class ManyWritersWatch {
    private static final Logger log = Logs.of(ManyWritersWatch.class);
    private static final long LISTED_MS = 24 * 3_600_000L;

    private final Clock clock;
    /** The monotonic time of each document's last change. The map is replaced, and never changed. */
    private volatile Map<DocumentKey, Long> changedAtMs = new TreeMap<>();

    ManyWritersWatch(Clock clock) {
        this.clock = clock;
    }

    void onCommit(Commit commit) {
        for (DocumentKey key : commit.withManyWriters()) {
            Map<DocumentKey, Long> next = recent();
            if (next.size() < ManyWriters.LISTED_MAX || next.containsKey(key)) {
                if (next.put(key, clock.monotonicMs()) == null) {
                    log.warn("{} {}", ManyWriters.describe(key.collection(), key.id()), ManyWriters.REMEDY);
                }
                changedAtMs = next;
            }
        }
    }

    private Map<DocumentKey, Long> recent() {
        Map<DocumentKey, Long> recent = new TreeMap<>();
        changedAtMs.forEach((key, atMs) -> {
            if (clock.monotonicMs() - atMs < LISTED_MS) {
                recent.put(key, atMs);
            }
        });
        return recent;
    }

    /** Returns the listed documents that have not been deleted or evicted since. */
    public List<DocumentKey> documents(Published snapshot) {
        return recent().keySet().stream()
                .filter(key -> {
                    Record record = snapshot.record(key);
                    return record != null && !record.isTombstone();
                })
                .toList();
    }
}
