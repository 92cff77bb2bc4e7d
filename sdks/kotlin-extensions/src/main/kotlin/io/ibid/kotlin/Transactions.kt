package io.ibid.kotlin

import io.ibid.Ditto
import io.ibid.DittoQueryResult
import io.ibid.DittoTransaction
import java.util.concurrent.CompletableFuture
import kotlin.coroutines.AbstractCoroutineContextElement
import kotlin.coroutines.CoroutineContext
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.NonCancellable
import kotlinx.coroutines.currentCoroutineContext
import kotlinx.coroutines.future.await
import kotlinx.coroutines.withContext

/** Runs the statements of one [transaction]. They see each other's writes. */
class TransactionScope internal constructor(private val transaction: DittoTransaction) {

    /** Like [Ditto.execute], as a part of the transaction. */
    suspend fun execute(query: String, arguments: Any? = null): DittoQueryResult =
        transaction.executeRaw(query, argumentMap(arguments)).await()

    /** Like [Ditto.query], as a part of the transaction. */
    suspend inline fun <reified T : Any> query(query: String, arguments: Any? = null): List<T> = execute(query, arguments).decode()
}

/**
 * Runs [block] as one transaction, in the caller's coroutine, and returns its value once the commit is durable and visible.
 * An exception or a cancellation in the block rolls the transaction back.
 *
 * @param hint the transaction's name in the log
 * @throws IllegalStateException inside another transaction of this database that may write
 */
suspend fun <T> Ditto.transaction(hint: String? = null, isReadOnly: Boolean = false, block: suspend TransactionScope.() -> T): T {
    checkOutsideTransaction()
    val begun = CompletableDeferred<DittoTransaction>()
    val decision = CompletableFuture<DittoTransaction.Result<Unit>>()
    val ended = getStore().transaction(hint, isReadOnly) { transaction ->
        begun.complete(transaction)
        decision
    }
    ended.whenComplete { _, failure -> failure?.let(begun::completeExceptionally) }

    val locked = if (isReadOnly) lockedDatabases() else lockedDatabases() + this
    val value = try {
        withContext(WriteLocks(locked)) { TransactionScope(begun.await()).block() }
    } catch (failure: Throwable) {
        decision.complete(DittoTransaction.Result.rollback())
        throw failure
    }
    decision.complete(DittoTransaction.Result.commit(Unit))
    // The commit can no longer be stopped, so even a cancelled caller learns how it ended.
    withContext(NonCancellable) { ended.await() }
    return value
}

/**
 * The databases whose write lock a coroutine holds. The SDK tracks this by thread, which does not identify a coroutine.
 */
private class WriteLocks(val databases: Set<Ditto>) : AbstractCoroutineContextElement(WriteLocks) {
    companion object : CoroutineContext.Key<WriteLocks>
}

private suspend fun lockedDatabases(): Set<Ditto> = currentCoroutineContext()[WriteLocks]?.databases.orEmpty()

internal suspend fun Ditto.checkOutsideTransaction() = check(this !in lockedDatabases()) {
    "A call on the database inside its own transaction could wait for that transaction to end. " +
        "Use execute or query of the transaction's block, without `ditto.` before it"
}
