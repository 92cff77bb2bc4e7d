package io.ibid.core.store.decision;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Arrivals;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Known;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.image.ChangeValue;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.RetainedDocuments;
import io.ibid.core.store.image.Stub;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.ByteReader;
import org.jspecify.annotations.Nullable;

/** Decides which of a transaction's evictions leave a retained copy, and enforces the limit on them. Confined like its transaction. */
final class Retainer {
    private final Image image;
    private final Retention retention;
    private final Actor actor;
    private final RetainedDocuments stored;

    /** Copies of documents that had none before the transaction. */
    private long added;

    private long addedAtSavepoint;

    Retainer(Image image, Retention retention, Actor actor) {
        this.image = image;
        this.retention = retention;
        this.actor = actor;
        this.stored = new RetainedDocuments(image);
    }

    void savepoint() {
        addedAtSavepoint = added;
    }

    void rollback() {
        added = addedAtSavepoint;
    }

    /**
     * The copy to retain of a document that is being evicted, joined with any copy from an earlier eviction; null if none is needed.
     *
     * @param record the document as the transaction sees it
     * @throws IbidException when the limit is reached
     */
    @Nullable
    Document copyOf(Pending pending, Record record) {
        if (retention.documentsMax() == 0
                || !retention.delivery().isExpected(pending.key.collection())
                || !(pending.isChanged() || isUnsynced(pending))) {
            return null;
        }
        Record earlier = earlierCopy(pending);
        Document copy = record.document();
        if (earlier != null) {
            copy.merge(earlier.document().extract(Known.NOTHING), Arrivals.PENDING, image.ablation());
        } else if (stored.count() + added < retention.documentsMax()) {
            added++;
        } else {
            throw new IbidException(
                    ErrorCode.QUERY_EXECUTION,
                    "EVICT from " + pending.key.collection() + " would retain more than " + retention.documentsMax()
                            + " evicted documents whose changes no remote peer has yet (evict_unsynced_documents_max), so it evicted nothing."
                            + " Sync first, evict fewer documents or raise the setting; with 0, EVICT discards unsynced changes");
        }
        return copy;
    }

    /** The copy that an earlier eviction of the document has retained; null for none. */
    @Nullable
    Record earlierCopy(Pending pending) {
        Change.Evict evicted = pending.evicted();
        return evicted == null || evicted.retained() == null
                ? stored.get(pending.key)
                : evicted.retained().record();
    }

    /** Whether the stored document has a change that this store must still deliver. */
    private boolean isUnsynced(Pending pending) {
        Record record = pending.base;
        DeliveryStatus delivery = retention.delivery();
        if (record == null || delivery.isSettled(record, record.commit())) {
            return false;
        }
        StoreId origin = origin(record);
        if (origin == null) {
            return true;
        }
        // The origin has the whole document.
        if (delivery.endsAt(origin, pending.key.collection())) {
            return false;
        }
        if (delivery.answersForAllAuthors()) {
            return true;
        }
        long commit = newestOwnCommit(record.document(), pending.stub().lineage());
        return commit > 0 && !delivery.isSettled(record, commit);
    }

    private @Nullable StoreId origin(Record record) {
        byte[] key = Keys.change(image.collection(record.key().collection()), record.commit(), record.id());
        byte[] value = image.snapshot().get(key);
        return value == null
                ? null
                : Corruption.read(
                        key, () -> ChangeValue.decode(new ByteReader(value)).origin(image.names()));
    }

    /** The commit of this store's newest event that still has an effect on the document; 0 for none. */
    private long newestOwnCommit(Document document, Stub.@Nullable Lineage lineage) {
        Actor author = lineage == null ? actor : lineage.actor();
        long newest = document.reap().get(author) == 0 ? 0 : document.reapCommit();
        Arrivals arrivals = document.arrivals();
        for (int i = 0; i < arrivals.size(); i++) {
            if (arrivals.dot(i).actor().equals(author)) {
                newest = Math.max(newest, arrivals.commit(i));
            }
        }
        return newest;
    }
}
