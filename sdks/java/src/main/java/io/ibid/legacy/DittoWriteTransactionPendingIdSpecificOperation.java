package io.ibid.legacy;

import io.ibid.core.query.legacy.LegacySelection;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** {@link DittoPendingIdSpecificOperation} in a write transaction. */
public final class DittoWriteTransactionPendingIdSpecificOperation {
    private final DittoWriteTransaction transaction;
    private final LegacySelection selection;

    DittoWriteTransactionPendingIdSpecificOperation(DittoWriteTransaction transaction, LegacySelection selection) {
        this.transaction = transaction;
        this.selection = selection;
    }

    /** Returns the document as this transaction sees it, or null if it does not exist. */
    public @Nullable DittoDocument exec() {
        return Writes.single(transaction.runner(), selection);
    }

    /** Updates the document. Returns the changes, which are empty if the document does not exist. */
    public List<DittoUpdateResult> update(DittoSingleMutableDocumentUpdater changes) {
        List<DittoUpdateResult> results = Writes.updateSingle(transaction.runner(), selection, changes);
        if (!results.isEmpty()) {
            DittoDocumentId id = results.getFirst().getDocId();
            transaction.done(new DittoWriteTransactionResult.Updated(id, selection.collection()));
        }
        return results;
    }

    /** Deletes the document on all peers. Returns false if it does not exist. */
    public boolean remove() {
        return written(selection.delete(), DittoWriteTransactionResult.Removed::new);
    }

    /** Evicts the document from this device. Returns false if it does not exist. */
    public boolean evict() {
        return written(selection.evict(), DittoWriteTransactionResult.Evicted::new);
    }

    private boolean written(String statement, BiFunction<DittoDocumentId, String, DittoWriteTransactionResult> result) {
        List<DittoDocumentId> ids = Writes.ids(transaction.runner().run(statement, selection.arguments()));
        ids.forEach(id -> transaction.done(result.apply(id, selection.collection())));
        return !ids.isEmpty();
    }
}
