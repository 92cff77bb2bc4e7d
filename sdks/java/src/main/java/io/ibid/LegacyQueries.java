package io.ibid;

import io.ibid.legacy.DittoCollection;
import io.ibid.legacy.DittoPendingCollectionsOperation;
import io.ibid.legacy.DittoPendingCursorOperation;
import io.ibid.legacy.DittoWriteTransactionCallback;
import io.ibid.legacy.DittoWriteTransactionResult;
import java.math.BigInteger;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The calls of the query-builder API that {@link DittoBlockingStore} offers. {@code LegacyStore} names the blocking
 * store in its released constructor, so the blocking store depends on this interface to avoid a cycle.
 */
interface LegacyQueries {
    DittoCollection collection(String name);

    DittoPendingCollectionsOperation collections();

    List<String> collectionNames();

    List<DittoWriteTransactionResult> write(@Nullable String hint, DittoWriteTransactionCallback work);

    BigInteger queriesHash(List<DittoPendingCursorOperation> queries);

    String queriesHashMnemonic(List<DittoPendingCursorOperation> queries);
}
