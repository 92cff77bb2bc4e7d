package io.ibid.kotlin

import java.util.concurrent.CompletableFuture
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.Job
import kotlinx.coroutines.async
import kotlinx.coroutines.coroutineScope
import kotlinx.coroutines.currentCoroutineContext
import kotlinx.coroutines.ensureActive
import kotlinx.coroutines.future.await
import kotlinx.coroutines.job

/** Runs the statements of one [DittoStore.transaction]. They see each other's writes. A failed statement does not end the transaction. */
class DittoTransaction internal constructor(private val delegate: io.ibid.DittoTransaction, private val block: Job) :
    DittoQueryExecuting() {
    val info: DittoTransactionInfo = with(delegate.info) { DittoTransactionInfo(id, hint, isReadOnly) }

    override suspend fun submit(query: String, arguments: Map<String, Any?>?): io.ibid.DittoQueryResult {
        currentCoroutineContext().ensureActive()
        check(!block.isCompleted) { "The transaction ${info.hintOrNull ?: info.id} has ended; use it only inside its block" }
        return translating { delegate.executeRaw(query, arguments).await() }
    }

    /** The decision of a transaction's block. */
    sealed class Result<out T> {
        data class Commit<out T>(val value: T) : Result<T>() {
            companion object {
                /** Commits without a value. */
                operator fun invoke(): Commit<Unit> = Commit(Unit)
            }
        }

        data object Rollback : Result<Nothing>()
    }
}

/** Describes a transaction. Its [id] is unique within the process. */
data class DittoTransactionInfo(val id: String, val hintOrNull: String?, val isReadOnly: Boolean) {
    val hint: String get() = hintOrNull.orEmpty()
}

/** How a transaction ends. */
enum class DittoTransactionCompletionAction { Commit, Rollback }

/** No step between the begin and the commit needs the caller's thread, which may be blocked by a call that waits for the write lock. */
internal suspend fun <T> runTransaction(
    bridge: Bridge,
    hint: String?,
    isReadOnly: Boolean,
    block: suspend (DittoTransaction) -> DittoTransaction.Result<T>,
): DittoTransaction.Result<T> = coroutineScope {
    val outcome = CompletableDeferred<Result<DittoTransaction.Result<T>>>()
    // The block is a child of this scope, so it is cancelled with the caller, and when the Java SDK aborts the transaction.
    val function = io.ibid.DittoTransactionFunction { delegate ->
        val result = bridge.hostTransaction(isReadOnly) { context ->
            async(context) { runCatching { block(DittoTransaction(delegate, coroutineContext.job)) } }.await()
        }
        outcome.complete(result)
        val isCommit = result.getOrNull() is DittoTransaction.Result.Commit
        CompletableFuture.completedFuture(
            if (isCommit) io.ibid.DittoTransaction.Result.commit(Unit) else io.ibid.DittoTransaction.Result.rollback(),
        )
    }
    bridge.await { bridge.ditto.getStore().transaction(hint, isReadOnly, function) }
    outcome.await()
}.getOrThrow()
