package io.ibid.core.store.check;

import io.ibid.core.store.image.ChangeValue;
import io.ibid.core.store.image.Eviction;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.Loss;
import io.ibid.core.store.image.Stub;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.RecordFlags;
import io.ibid.core.store.record.RetainedKeys;
import io.ibid.core.value.ByteReader;
import java.util.List;

/**
 * The part of a {@link Rebuild} that finds lost records by the traces that they have left in other tables, and lists
 * them. Used once.
 *
 * <p>Where a record is lost, an older version of it may have surfaced from an older file. That version is dropped if
 * the document was evicted or deleted since, or if sync brings the lost version back. Otherwise it is kept, as the best
 * remaining copy of undelivered work.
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
        if (tables.mayHaveLost(RetainedKeys.TABLE)) {
            List<LoginTable.User> users = LoginTable.users(image);
            tables.forEach(RetainedKeys.prefix(RetainedKeys.ORDER), (key, value) -> retained(key, users));
        }
        if (tables.mayHaveLost(Keys.DOCUMENTS)) {
            tables.forEach(new byte[] {Keys.TOMBSTONES}, (key, value) -> tombstone(key));
            tables.endStep();
        }
        tables.forEach(new byte[] {Keys.CHANGES}, this::change);
        tables.endStep();
    }

    private void retained(byte[] orderKey, List<LoginTable.User> users) {
        Owner owner = Owner.read(image, Keys.reader(orderKey).skip(1 + Long.BYTES));
        long commit = Keys.reader(orderKey).skip(1).fixed64();
        long kept = storedVersion(
                RetainedKeys.copy(0, owner.collection(), owner.key().id()));
        Loss loss =
                owner.loss("lost unsynced changes of the evicted document", "").withUndelivered(true);
        for (LoginTable.User user : users) {
            kept = Math.max(
                    kept,
                    storedVersion(RetainedKeys.copy(
                            user.number(), owner.collection(), owner.key().id())));
            if (tables.snapshot()
                            .get(RetainedKeys.suspension(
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

    /**
     * Drops a record that has outlived its deletion. A record that the change index still lists was inserted again
     * afterwards, and stays.
     */
    private void tombstone(byte[] key) {
        Owner owner = Owner.read(image, Keys.reader(key).skip(Integer.BYTES));
        byte[] record = tables.snapshot().get(owner.recordKey());
        if (record != null
                && record.length > 0
                && !RecordFlags.has(record[0], RecordFlags.TOMBSTONE)
                && tables.snapshot().get(owner.changeKey(Rebuild.version(owner.recordKey(), record))) == null) {
            tables.batch().remove(owner.recordKey());
            if (tables.mayHaveLost(Keys.CHANGES)) { // otherwise the change index lists it, and knows more
                tables.lose(owner.loss("lost the deletion of the document", ""));
            }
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
                || (commit < evictedAt
                        && (tables.mayHaveLost(Keys.CHANGES)
                                || tables.snapshot().get(owner.changeKey(evictedAt)) != null));
        if (commit <= kept || wasEvicted) {
            return;
        }
        ChangeValue change = ChangeValue.decode(new ByteReader(value));
        if (change.evicted() && tables.mayHaveLost(Keys.EVICTED)) {
            tables.batch().put(owner.evictionKey(), new Eviction(commit, Stub.NONE).encode());
        } else if (!change.evicted() && tables.mayHaveLost(Keys.DOCUMENTS)) {
            tables.batch().remove(key);
            lose(
                    owner,
                    change.ownCommit() > 0 || change.isReceived() ? change.ownCommit() : commit,
                    kept > evictedAt ? kept : 0);
        }
    }

    /**
     * Reports a lost record, and keeps or drops its older version.
     *
     * @param kept the commit of the older version that has surfaced; 0 for none
     */
    private void lose(Owner owner, long ownCommit, long kept) {
        Boolean isUndelivered = delivery.isUndelivered(owner.key(), ownCommit);
        boolean keepsOlder = kept > 0 && (isUndelivered == null || isUndelivered);
        if (keepsOlder) {
            tables.ensure(owner.changeKey(kept), ChangeValue.LOCAL.encode());
        } else if (kept > 0) {
            tables.batch().remove(owner.recordKey());
        }
        tables.lose(owner.loss(keepsOlder ? "kept an older version of the document" : "lost the document", "")
                .withUndelivered(isUndelivered));
    }

    private long storedVersion(byte[] key) {
        byte[] value = tables.snapshot().get(key);
        return value == null ? 0 : Rebuild.version(key, value);
    }
}
