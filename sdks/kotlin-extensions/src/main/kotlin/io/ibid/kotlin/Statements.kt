package io.ibid.kotlin

import io.ibid.Ditto
import io.ibid.DittoException
import io.ibid.DittoQueryResult
import io.ibid.serialization.DittoCborSerializable
import kotlinx.coroutines.future.await

/**
 * Runs a statement, and resumes when its writes are durable and visible. Cancellation ends the wait, but does not undo the statement.
 *
 * @param arguments a map or a data class with the values of the statement's `:names`
 * @throws DittoException as [io.ibid.DittoStore.executeRaw] fails
 * @throws IllegalStateException inside a [transaction] of this database that may write
 */
suspend fun Ditto.execute(query: String, arguments: Any? = null): DittoQueryResult {
    checkOutsideTransaction()
    return getStore().executeRaw(query, argumentMap(arguments)).await()
}

/** Runs a statement like [execute], and [decode]s its rows. */
suspend inline fun <reified T : Any> Ditto.query(query: String, arguments: Any? = null): List<T> = execute(query, arguments).decode()

/** A snapshot of the arguments, since the SDK reads them later and on another thread. */
internal fun argumentMap(arguments: Any?): Map<String, Any?>? {
    if (arguments == null) {
        return null
    }
    val values = DittoCborSerializable.from(arguments)
    require(values is DittoCborSerializable.Dictionary) {
        "The arguments of a statement must be a map or a data class, not ${arguments.javaClass.name}"
    }
    return values
}
