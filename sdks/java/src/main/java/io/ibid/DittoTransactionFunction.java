package io.ibid;

import java.util.concurrent.CompletionStage;

/** The body of a transaction. */
@FunctionalInterface
public interface DittoTransactionFunction<T> {

    /**
     * Executes statements in the transaction, and decides whether to commit. An exception or a failed stage rolls the
     * transaction back.
     *
     * @return a stage of {@link DittoTransaction.Result#commit} or {@link DittoTransaction.Result#rollback}
     */
    CompletionStage<? extends DittoTransaction.Result<T>> onTransaction(DittoTransaction transaction) throws Exception;
}
