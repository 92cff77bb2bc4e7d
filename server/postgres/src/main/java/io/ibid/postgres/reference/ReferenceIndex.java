package io.ibid.postgres.reference;

import io.ibid.core.crdt.HybridClock;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.value.DocumentId;
import io.ibid.postgres.change.RejectionListing;
import io.ibid.postgres.change.WaitingWrite;
import io.ibid.postgres.store.ConnectorEntries;
import io.ibid.postgres.store.ConnectorFeed;
import io.ibid.postgres.store.ReferencedKey;
import io.ibid.postgres.store.RejectedWrite;
import io.ibid.postgres.store.UnappliedInsert;
import io.ibid.postgres.store.UnappliedInserts;
import io.ibid.postgres.waiting.WaitingWrites;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Indexes the waiting and the rejected inserts again when the referenced keys differ from the stored ones: after a
 * migration, and at first for those of release 0.5.0. An interrupted run starts over. Stateless.
 */
final class ReferenceIndex {
    private static final int PAGE = 500;

    private ReferenceIndex() {}

    static void update(ConnectorFeed feed, Set<ReferencedKey> referenced) throws InterruptedException {
        ConnectorEntries keys = feed.entries();
        if (feed.read(image -> new UnappliedInserts(keys, image).referencedKeys())
                .equals(referenced)) {
            return;
        }
        long nowHlc = HybridClock.at(feed.database().clock().wallMs());
        for (List<DocumentId> page = rejections(feed, null); !page.isEmpty(); page = rejections(feed, page.getLast())) {
            add(feed, page, (image, id) -> {
                RejectedWrite write = RejectedWrite.find(keys, image, id);
                return write == null
                        ? List.of()
                        : new UnappliedInserts(keys, image, referenced)
                                .adding(RejectionListing.sequenceOf(id), write.event(), write.commit(), nowHlc);
            });
        }
        List<Long> waiting = WaitingWrites.read(feed, WaitingWrites::sequences);
        for (int start = 0; start < waiting.size(); start += PAGE) {
            add(feed, waiting.subList(start, Math.min(waiting.size(), start + PAGE)), (image, sequence) -> {
                WaitingWrite write = WaitingWrites.of(feed, image).find(sequence);
                return write == null
                        ? List.of()
                        : new UnappliedInserts(keys, image, referenced)
                                .adding(sequence, write.event(), UnappliedInsert.WAITING, 0);
            });
        }
        feed.changeEntries(image -> List.of(new UnappliedInserts(keys, image, referenced).storingReferencedKeys()));
    }

    private static List<DocumentId> rejections(ConnectorFeed feed, @Nullable DocumentId after) {
        return feed.read(image -> RejectedWrite.ids(feed.entries(), image, after, PAGE));
    }

    private static <T> void add(ConnectorFeed feed, List<T> page, BiFunction<Image, T, List<SidePut>> entries)
            throws InterruptedException {
        feed.changeEntries(image -> page.stream()
                .flatMap(each -> entries.apply(image, each).stream())
                .filter(put -> image.snapshot().get(put.key()) == null)
                .toList());
    }
}
