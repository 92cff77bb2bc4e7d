package io.ibid.core.database;

import io.ibid.core.env.Clock;
import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.Store;
import io.ibid.core.store.decision.OwnChanges;
import io.ibid.core.store.hidden.DeliveryStatus;
import io.ibid.core.store.image.UndeliveredBlobTable;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.progress.Deliveries;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps an app from deleting a closed database whose work has not reached its server. Work for other devices does not
 * count, because a closed store does not know what they have received. Stateless.
 */
public final class DeletionGuard {
    private static final Logger log = Logs.of(DeletionGuard.class);

    private DeletionGuard() {}

    /**
     * Checks a store. One that cannot be read passes, because deleting it is the app's way to start again.
     *
     * @param opener opens the storage, which this method closes
     * @param path the database's location, for the message
     * @throws IbidException {@code sync/undelivered}, or {@code store/persistence-directory-locked} from the opener
     */
    public static void requireDelivered(Supplier<Storage> opener, Clock clock, String path) {
        DocumentKey undelivered;
        try (Storage storage = opener.get();
                Published stored = Store.peek(storage)) {
            undelivered = stored == null ? null : firstUndelivered(stored, Deliveries.ofClosedDevice(stored, clock));
        } catch (IbidException unreadable) {
            if (unreadable.code() == ErrorCode.STORE_DIRECTORY_LOCKED) {
                throw unreadable;
            }
            log.info(
                    "The database in {} is deleted without a check for undelivered work: {}",
                    path,
                    unreadable.getMessage());
            return;
        }
        if (undelivered != null) {
            throw new IbidException(
                    ErrorCode.SYNC_UNDELIVERED,
                    "Cannot delete the database in " + path + ": it has work that the server lacks, such as document "
                            + undelivered.id() + " in " + undelivered.collection()
                            + ". Open it and sync until system:undelivered is empty, or call discardStore to delete that work too");
        }
    }

    private static @Nullable DocumentKey firstUndelivered(Published stored, DeliveryStatus delivery) {
        List<DocumentKey> found = new ArrayList<>();
        Predicate<Record> continues =
                record -> !(delivery.endsAtServer(record.key().collection()) && found.add(record.key()));
        new OwnChanges(stored, delivery).forEachUndelivered(continues);
        stored.retained().users().forEach(user -> stored.retained().forEachCopy(user, continues));
        UndeliveredBlobTable blobs = new UndeliveredBlobTable(stored.image());
        for (String collection : blobs.collections()) {
            UndeliveredBlobTable.Entry blob =
                    delivery.endsAtServer(collection) ? blobs.oldest(collection, 0, any -> true) : null;
            if (blob != null) {
                found.add(blob.document());
            }
        }
        return found.isEmpty() ? null : found.getFirst();
    }
}
