package io.ibid.postgres.store;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.postgres.change.ConnectorEvents;
import io.ibid.postgres.change.PendingChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The retries of one document. They are statements of the server, and only this note tells them from its others.
 * Immutable.
 *
 * @param insertHlc when its author has made the insert that was retried last, or 0
 * @param restoredSequence the last rejected update whose retry has inserted its whole document again, or 0
 * @param retryHlcs the times of the latest retries, ascending
 */
public record RetryNote(long insertHlc, long restoredSequence, List<Long> retryHlcs) {
    private static final RetryNote NONE = new RetryNote(0, 0, List.of());
    private static final int RETRIES_MAX = 256;

    public static RetryNote find(ConnectorEntries keys, Image image, DocumentKey document) {
        ByteReader in = ConnectorEntries.get(image, key(keys, document));
        return in == null ? NONE : decode(in);
    }

    /** Returns the sequence numbers of those changes that retries have made. */
    public static Set<Long> retriesAmong(ConnectorFeed feed, List<PendingChange> changes) {
        return feed.read(image -> !feed.entries().hasAny(image, ConnectorEntries.Kind.RETRY_NOTE)
                ? Set.of()
                : changes.stream()
                        .filter(each -> find(feed.entries(), image, each.key())
                                .isRetry(each.change().event()))
                        .map(PendingChange::sequence)
                        .collect(Collectors.toSet()));
    }

    private boolean isRetry(ConnectorEvent event) {
        return event.receipt() == null && retryHlcs.contains(ConnectorEvents.timeOf(event));
    }

    /** Returns the time of an event. An insert keeps its first time through all retries, and so its place in a log. */
    public long timeOf(ConnectorEvent event) {
        if (UnappliedInsert.isInsert(event) && isRetry(event)) {
            return insertHlc;
        }
        return event.commit() == ConnectorEvents.COPY_COMMIT ? event.earliestHlc() : ConnectorEvents.timeOf(event);
    }

    /** @param inserts whether the retry has inserted the document */
    RetryNote with(long sequence, ConnectorEvent retried, boolean inserts, long retryHlc) {
        List<Long> times = new ArrayList<>(retryHlcs.subList(retryHlcs.size() < RETRIES_MAX ? 0 : 1, retryHlcs.size()));
        times.add(retryHlc);
        return new RetryNote(
                inserts ? timeOf(retried) : insertHlc,
                inserts && retried.before() != null ? sequence : restoredSequence,
                times);
    }

    SidePut toSidePut(ConnectorEntries keys, DocumentKey document) {
        ByteWriter out = new ByteWriter(32).fixed64(insertHlc).fixed64(restoredSequence);
        retryHlcs.forEach(out::fixed64);
        return new SidePut(key(keys, document), out.toByteArray());
    }

    public static RetryNote decode(ByteReader in) {
        long insertHlc = in.fixed64();
        long restoredSequence = in.fixed64();
        List<Long> times = new ArrayList<>();
        while (in.remaining() > 0) {
            times.add(in.fixed64());
        }
        return new RetryNote(insertHlc, restoredSequence, times);
    }

    private static byte[] key(ConnectorEntries keys, DocumentKey document) {
        return keys.key(ConnectorEntries.Kind.RETRY_NOTE)
                .text(document.collection())
                .bytes(document.id().bytes())
                .toByteArray();
    }
}
