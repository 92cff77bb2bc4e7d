package io.ibid.postgres.retry;

import io.ibid.core.crdt.HybridClock;
import io.ibid.core.storage.Cursor;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.Keys;
import io.ibid.core.value.ByteReader;
import io.ibid.postgres.store.ConnectorEntries;
import io.ibid.postgres.store.ConnectorFeed;
import io.ibid.postgres.store.OvertakenUpdates;
import io.ibid.postgres.store.RejectedWrite;
import io.ibid.postgres.store.RetryNote;
import io.ibid.postgres.store.UnappliedInsert;
import io.ibid.postgres.store.UnappliedInserts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;

/**
 * Removes the entries of unapplied inserts, retries and overtaken updates that are no longer needed, a page at a time.
 * Confined to the push's thread.
 */
final class EntryExpiry {
    private static final int PAGE = 1_000;

    /** As long as the ledger recognizes a device's returning write. */
    private static final long KEPT_MS = TimeUnit.DAYS.toMillis(90);

    private final ConnectorFeed feed;

    /** The key at which the next page of each kind begins, unless that is the first page. */
    private final Map<ConnectorEntries.Kind, byte[]> nextKeys = new HashMap<>();

    EntryExpiry(ConnectorFeed feed) {
        this.feed = feed;
    }

    void removeNext() throws InterruptedException {
        long oldestHlc = HybridClock.at(Math.max(0, feed.database().clock().wallMs() - KEPT_MS));
        removeNext(
                ConnectorEntries.Kind.RETRY_NOTE,
                (image, in) -> RetryNote.decode(in).retryHlcs().getLast() < oldestHlc);
        removeNext(
                ConnectorEntries.Kind.OVERTAKEN_UPDATE,
                (image, in) -> OvertakenUpdates.decode(in).earliestHlc() < oldestHlc);
        removeNext(ConnectorEntries.Kind.UNAPPLIED_INSERT, (image, in) -> {
            UnappliedInsert insert = UnappliedInsert.decode(in);
            return insert.waits()
                    ? new UnappliedInserts(feed.entries(), image).hasPassed(insert)
                    : Math.max(insert.rejectedHlc(), insert.retriedHlc()) < oldestHlc
                            && !RejectedWrite.isListed(image, insert.rejection());
        });
    }

    private void removeNext(ConnectorEntries.Kind kind, BiPredicate<Image, ByteReader> isExpired)
            throws InterruptedException {
        byte[] prefix = feed.entries().key(kind).toByteArray();
        byte[] from = Objects.requireNonNullElse(nextKeys.remove(kind), prefix);
        List<byte[]> expired = feed.read(image -> {
            List<byte[]> found = new ArrayList<>();
            try (Cursor cursor = image.snapshot().scan(from, Keys.after(prefix), false)) {
                for (int read = 0; read <= PAGE && cursor.next(); read++) {
                    if (read == PAGE) {
                        nextKeys.put(kind, cursor.key().clone());
                    } else if (isExpired.test(image, ConnectorEntries.value(cursor.value()))) {
                        found.add(cursor.key().clone());
                    }
                }
            }
            return found;
        });
        if (!expired.isEmpty()) {
            feed.changeEntries(image -> expired.stream()
                    .filter(key -> {
                        ByteReader in = ConnectorEntries.get(image, key);
                        return in != null && isExpired.test(image, in);
                    })
                    .map(key -> new SidePut(key, null))
                    .toList());
        }
    }
}
