package io.ibid.core.store.check;

import io.ibid.core.store.image.ChangeValue;
import io.ibid.core.store.image.Eviction;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.Loss;
import io.ibid.core.store.image.Stub;
import io.ibid.core.store.record.HiddenKeys;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.RecordFlags;
import io.ibid.core.value.ByteReader;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link Rebuild} that finds lost records by the traces that they have left in other tables, and lists
 * them. Used once.
 *
 * <p>Where a record is lost, an older version of it may have surfaced from an older file. That version is dropped if
 * the document was evicted or deleted since, or if sync brings the lost version back. Otherwise it is kept, as the best
 * remaining copy of undelivered work. A trace in a damaged table may have surfaced too, so it proves nothing: the record
 * then stays, and the doubt is listed.
 */
final class StaleRecords {
    private final DamagedTables tables;
    private final Rebuild.Delivery delivery;
    private final Image image;

    StaleRecords(DamagedTables tables, Rebuild.Delivery delivery) {
        this.tables = tables;
        this.delivery = delivery;
        this.image = Check.imageOf(tables.snapshot());
    }

    void drop() {
        if (tables.mayHaveLost(HiddenKeys.TABLE)) {
            List<LoginTable.User> users = LoginTable.users(image);
            tables.forEach(HiddenKeys.prefix(HiddenKeys.ORDER), (key, value) -> retained(key, users));
        }
        tables.forEach(new byte[] {Keys.CHANGES}, this::change);
        tables.endStep();
        if (tables.mayHaveLost(Keys.DOCUMENTS) && tables.mayHaveLost(Keys.CHANGES)) {
            tables.forEach(new byte[] {Keys.TOMBSTONES}, (key, value) -> tombstone(key));
            tables.endStep();
        }
    }

    private void retained(byte[] orderKey, List<LoginTable.User> users) {
        Owner owner = Owner.read(image, Keys.reader(orderKey).skip(1 + Long.BYTES));
        long commit = Keys.reader(orderKey).skip(1).fixed64();
        long kept =
                storedVersion(HiddenKeys.copy(0, owner.collection(), owner.key().id()));
        Loss loss =
                owner.loss("lost unsynced changes of the evicted document", "").withUndelivered(true);
        kept = Math.max(
                kept,
                storedVersion(HiddenKeys.copy(
                        HiddenKeys.CARRIED, owner.collection(), owner.key().id())));
        for (LoginTable.User user : users) {
            kept = Math.max(
                    kept,
                    storedVersion(HiddenKeys.copy(
                            user.number(), owner.collection(), owner.key().id())));
            if (tables.snapshot()
                            .get(HiddenKeys.suspension(
                                    user.number(),
                                    owner.collection(),
                                    owner.key().id()))
                    != null) {
                loss = loss.withUser(user.id());
            }
        }
        if (kept < commit) {
            tables.batch().remove(orderKey);
            tables.lose(loss);
        }
    }

    /** Finds a record that has outlived its deletion, where the change index has lost that deletion too. */
    private void tombstone(byte[] key) {
        Owner owner = Owner.read(image, Keys.reader(key).skip(Integer.BYTES));
        byte[] record = tables.snapshot().get(owner.recordKey());
        if (record == null || record.length == 0 || RecordFlags.has(record[0], RecordFlags.TOMBSTONE)) {
            return;
        }
        if (tables.mayHaveLost(Keys.TOMBSTONES)) { // the document may as well have been inserted again
            tables.lose(owner.loss("may have lost the deletion of the document", ""));
        } else {
            tables.batch().remove(owner.recordKey());
            tables.lose(owner.loss("lost the deletion of the document", ""));
        }
    }

    private void change(byte[] key, byte[] value) {
        ByteReader in = Keys.reader(key);
        int collection = in.varint(Integer.MAX_VALUE);
        long commit = in.fixed64();
        Owner owner = Owner.read(image, collection, in);
        long kept = storedVersion(owner.recordKey());
        long evictedAt = storedVersion(owner.evictionKey());
        // Releasing a retained copy leaves an eviction's entry too, but none in the change index.
        boolean wasEvicted = commit == evictedAt
                || (commit < evictedAt && tables.snapshot().get(owner.changeKey(evictedAt)) != null);
        if (commit <= kept || wasEvicted) {
            return;
        }
        ChangeValue change = ChangeValue.decode(new ByteReader(value));
        if (change.evicted() && commit > evictedAt && tables.mayHaveLost(Keys.EVICTED)) {
            tables.batch().put(owner.evictionKey(), new Eviction(commit, Stub.NONE).encode());
        } else if (!change.evicted() && tables.mayHaveLost(Keys.DOCUMENTS)) {
            tables.batch().remove(key);
            long ownCommit = change.ownCommit() > 0 || change.isReceived() ? change.ownCommit() : commit;
            Boolean isUndelivered = delivery.isUndelivered(owner.key(), ownCommit);
            boolean mayBeUndelivered = isUndelivered == null || isUndelivered;
            if (kept > evictedAt
                    && mayBeUndelivered
                    && !image.listsTombstone(collection, owner.key().id())) {
                tables.ensure(owner.changeKey(kept), ChangeValue.LOCAL.encode());
                tables.lose(
                        owner.loss("kept an older version of the document", "").withUndelivered(isUndelivered));
            } else {
                lose(owner, isUndelivered, commit < evictedAt && tables.mayHaveLost(Keys.CHANGES));
            }
        }
    }

    /** Reports a lost record, and drops the older version that may have surfaced in its place. */
    private void lose(Owner owner, @Nullable Boolean isUndelivered, boolean mayBeEvicted) {
        if (storedVersion(owner.recordKey()) > 0) {
            tables.batch().remove(owner.recordKey());
        }
        if (!mayBeEvicted) {
            tables.lose(owner.loss("lost the document", "").withUndelivered(isUndelivered));
        } else if (isUndelivered == null || isUndelivered) {
            tables.lose(owner.loss("either lost or had evicted the document", ""));
        }
    }

    private long storedVersion(byte[] key) {
        byte[] value = tables.snapshot().get(key);
        return value == null ? 0 : Rebuild.version(key, value);
    }
}
