package io.ibid.core.store.decision;

import static io.ibid.core.threshold.StoreThreshold.FEEDS;
import static io.ibid.core.threshold.StoreThreshold.FEED_BACKFILL_DOCUMENTS;
import static io.ibid.core.threshold.StoreThreshold.FEED_BATCH_BYTES;
import static io.ibid.core.threshold.StoreThreshold.FEED_DEFINITION_BYTES;

import io.ibid.core.crdt.HybridClock;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.schema.DeclaredSchema;
import io.ibid.core.storage.Cursor;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.FeedStep;
import io.ibid.core.store.image.FeedDefinition;
import io.ibid.core.store.image.FeedEvent;
import io.ibid.core.store.image.FeedSet;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.Outbox;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Record;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides the steps of change feeds. A step for a feed that no longer exists is {@link Change#NOTHING}. Requires the
 * write lock.
 */
public final class FeedWork {

    private FeedWork() {}

    /**
     * Creates a feed, which records all later commits.
     *
     * @param feed a number that no outbox has
     * @param backfills whether it also reports the documents that exist now
     * @throws IbidException {@code validation/invalid} with the cause alone; the caller names the feed
     */
    public static Change create(Head head, int feed, FeedDefinition definition, boolean backfills) {
        Image image = head.image();
        if (image.feeds().outboxes().containsKey(feed)) {
            throw new IllegalArgumentException("the feed number " + feed + " is taken");
        }
        if (FEEDS.isReachedBy(image.feeds().definitions().size())) {
            throw new IbidException(
                    ErrorCode.VALIDATION, "a database may have " + FEEDS.value() + " feeds; delete one first");
        }
        requireSmall(definition);
        String collection = definition.source().collection();
        boolean mayHaveDocuments = collection == null || image.collection(collection) != 0;
        Outbox.Backfill backfill = backfills && mayHaveDocuments
                ? new Outbox.Backfill(head.commitId(), documents(image, definition))
                : null;
        return change(head, new FeedStep.Create(feed, definition, backfill));
    }

    /** @throws IbidException as {@link #create} */
    public static Change update(Head head, int feed, FeedDefinition definition) {
        requireSmall(definition);
        return ifPresent(head, feed, new FeedStep.Update(feed, definition));
    }

    /**
     * Makes a feed's later events show documents as a schema declares them.
     *
     * @throws IbidException {@code validation/invalid} if the feed's condition is invalid under that schema
     */
    public static Change followSchema(Head head, int feed, DeclaredSchema schema) {
        Image image = head.image();
        FeedDefinition stored = image.feeds().definitions().get(feed);
        List<String> changed = stored == null ? List.of() : stored.source().changedBy(schema);
        if (stored == null || changed.isEmpty()) {
            return Change.NOTHING;
        }
        boolean mayHaveDocuments = changed.stream().anyMatch(name -> image.collection(name) != 0);
        return change(
                head,
                new FeedStep.Retype(feed, stored.withSource(stored.source().under(schema)), mayHaveDocuments));
    }

    /** Makes a feed's later events hide or show husks. Its consumer must requery if there are any. */
    public static Change followHuskSetting(Head head, int feed, boolean hideHusks) {
        Image image = head.image();
        FeedDefinition stored = image.feeds().definitions().get(feed);
        if (stored == null || !stored.source().differsInHusks(hideHusks)) {
            return Change.NOTHING;
        }
        boolean hasHusks = image.existing(null).stream()
                .anyMatch(name ->
                        stored.source().covers(name) && image.count(name).husks() > 0);
        return change(
                head,
                new FeedStep.Retype(feed, stored.withSource(stored.source().hidingHusks(hideHusks)), hasHusks));
    }

    private static void requireSmall(FeedDefinition definition) {
        if (FEED_DEFINITION_BYTES.isExceededBy(definition.encode().length)) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "its condition and its sink may take " + FEED_DEFINITION_BYTES.value() + " bytes together");
        }
    }

    public static Change delete(Head head, int feed) {
        return ifPresent(head, feed, new FeedStep.Delete(feed));
    }

    public static Change acknowledge(Head head, int feed, Outbox.Position position) {
        return ifPresent(head, feed, new FeedStep.Acknowledge(feed, position));
    }

    /** See {@link Outbox#skipped}. */
    public static Change skip(Head head, int feed, Outbox.Position position) {
        return ifPresent(head, feed, new FeedStep.Skip(feed, position));
    }

    /** Removes some delivered or dropped events, and closes a {@linkplain FeedSet#hasGap gap}. */
    public static Change sweep(Head head) {
        FeedSet feeds = head.image().feeds();
        return feeds.hasGarbage() || feeds.hasGap(head.image()) ? change(head, new FeedStep.Sweep()) : Change.NOTHING;
    }

    /**
     * Closes a {@linkplain FeedSet#hasGap gap} that readers see. This is a step even if the head has no gap: a change
     * that is never published, such as a resume token, may have closed it.
     */
    public static Change closeGap(Head head) {
        return change(head, new FeedStep.Sweep());
    }

    /**
     * Continues a backfill. It leaves half of the retention to live changes, so it adds nothing while enough events are
     * pending.
     */
    public static Change backfill(Head head, int feed) {
        Image image = head.image();
        FeedDefinition definition = image.feeds().definitions().get(feed);
        Outbox outbox = image.feeds().outbox(feed);
        Outbox.Backfill backfill = outbox.backfill();
        if (definition == null || backfill == null || image.feeds().hasGap(image)) {
            return sweep(head);
        }
        long bytesMax = Math.min(FEED_BATCH_BYTES.value(), definition.retentionBytes() / 2);
        List<FeedEvent> events = new ArrayList<>();
        try (Cursor cursor = image.snapshot().scan(backfill.from(), Keys.after(documents(image, definition)), false)) {
            for (int examined = 0; cursor.next(); examined++) {
                byte[] stored = cursor.key();
                DocumentKey key = image.documentKey(stored, 1);
                Record record = Record.read(image.names(), stored, key, cursor.value());
                boolean isDue = record.commit() <= backfill.commit()
                        && definition.source().covers(key.collection())
                        && definition.source().selects(record);
                FeedEvent event = isDue
                        ? FeedEvent.existing(record, definition.source().typing(key.collection()), head.wallMs())
                        : null;
                if (FEED_BACKFILL_DOCUMENTS.isReachedBy(examined)
                        || (event != null && !outbox.hasCapacityFor(event, bytesMax))) {
                    Outbox.Backfill rest = new Outbox.Backfill(backfill.commit(), stored);
                    return examined == 0 ? Change.NOTHING : change(head, new FeedStep.Backfill(feed, events, rest));
                }
                if (event != null) {
                    events.add(event);
                    outbox = outbox.appended(event);
                }
            }
        }
        return change(head, new FeedStep.Backfill(feed, events, null));
    }

    /** Returns the key prefix of all documents that the feed may select. */
    private static byte[] documents(Image image, FeedDefinition definition) {
        String collection = definition.source().collection();
        return collection == null ? new byte[] {Keys.DOCUMENTS} : Keys.documents(image.collection(collection));
    }

    private static Change ifPresent(Head head, int feed, FeedStep step) {
        return head.image().feeds().definitions().containsKey(feed) ? change(head, step) : Change.NOTHING;
    }

    private static Change change(Head head, FeedStep step) {
        return new Change.Feeds(HybridClock.at(head.wallMs()), step);
    }
}
