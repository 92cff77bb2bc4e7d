package io.ibid.kotlin

import java.util.concurrent.CompletableFuture
import java.util.concurrent.CompletionStage
import kotlinx.coroutines.CancellationException
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.Job
import kotlinx.coroutines.NonCancellable
import kotlinx.coroutines.async
import kotlinx.coroutines.coroutineScope
import kotlinx.coroutines.currentCoroutineContext
import kotlinx.coroutines.ensureActive
import kotlinx.coroutines.future.await
import kotlinx.coroutines.job
import kotlinx.coroutines.withContext

/** Runs the statements of one [DittoStore.transaction]. They see each other's writes. A failed statement does not end the transaction. */
class DittoTransaction internal constructor(private val delegate: io.ibid.DittoTransaction, private val block: Job) :
    DittoQueryExecuting() {
    val info: DittoTransactionInfo = with(delegate.info) { DittoTransactionInfo(id, hint, isReadOnly) }

    override suspend fun submit(query: String, arguments: Map<String, Any?>?): io.ibid.DittoQueryResult {
        currentCoroutineContext().ensureActive()
        if (block.isCompleted) {
            throw exceptionOf("query/execution", "The transaction has ended. Use ${info.hintOrNull ?: info.id} only inside its block")
        }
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
): DittoTransaction.Result<T> {
    // The first of the block's end and the caller's cancellation completes this.
    val outcome = CompletableDeferred<Result<DittoTransaction.Result<T>>>()
    val submitted = CompletableDeferred<CompletionStage<*>>()
    try {
        coroutineScope {
            // The block is a child of this scope, so it is cancelled with the caller, and when the Java SDK aborts the transaction.
            val function = io.ibid.DittoTransactionFunction { delegate ->
                val result = bridge.hostTransaction(isReadOnly) { context ->
                    async(context) { runCatching { block(DittoTransaction(delegate, coroutineContext.job)) } }.await()
                }
                val isCommit = outcome.complete(result) && result.getOrNull() is DittoTransaction.Result.Commit
                CompletableFuture.completedFuture(
                    if (isCommit) io.ibid.DittoTransaction.Result.commit(Unit) else io.ibid.DittoTransaction.Result.rollback(),
                )
            }
            bridge.await { bridge.ditto.getStore().transaction(hint, isReadOnly, function).also { submitted.complete(it) } }
        }
    } catch (cancellation: CancellationException) {
        if (outcome.complete(Result.failure(cancellation))) throw cancellation
        // The commit may have begun, so even a cancelled caller learns how it ended.
        withContext(NonCancellable) { translating { submitted.await().await() } }
    }
    return outcome.await().getOrThrow()
}
