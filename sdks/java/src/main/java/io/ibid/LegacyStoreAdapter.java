package io.ibid;

import io.ibid.legacy.DittoCollection;
import io.ibid.legacy.DittoPendingCollectionsOperation;
import io.ibid.legacy.DittoPendingCursorOperation;
import io.ibid.legacy.DittoWriteTransactionCallback;
import io.ibid.legacy.DittoWriteTransactionResult;
import io.ibid.legacy.LegacyStore;
import java.math.BigInteger;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link LegacyQueries} for {@link LegacyStore}, whose released declaration cannot gain an interface of this
 * package.
 */
record LegacyStoreAdapter(LegacyStore store) implements LegacyQueries {
    @Override
    public DittoCollection collection(String name) {
        return store.collection(name);
    }

    @Override
    public DittoPendingCollectionsOperation collections() {
        return store.collections();
    }

    @Override
    public List<String> collectionNames() {
        return store.collectionNames();
    }

    @Override
    public List<DittoWriteTransactionResult> write(@Nullable String hint, DittoWriteTransactionCallback work) {
        return store.write(hint, work);
    }

    @Override
    public BigInteger queriesHash(List<DittoPendingCursorOperation> queries) {
        return store.queriesHash(queries);
    }

    @Override
    public String queriesHashMnemonic(List<DittoPendingCursorOperation> queries) {
        return store.queriesHashMnemonic(queries);
    }
}
