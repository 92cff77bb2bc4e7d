package io.ibid.kotlin

import io.ibid.kotlin.serialization.argumentsOf
import io.ibid.kotlin.serialization.plainMapOf
import kotlin.reflect.KFunction1

/**
 * The values of a statement's `:names`: a map with string keys, or a `Dictionary`. A value is null, a boolean, number, string, character,
 * enum or `ByteArray`, a collection or map, an attachment or its token, a `DittoCborSerializable`, or an object of a `@Serializable` class.
 *
 * Every call that takes such a map has an overload for a `@Serializable` object, whose properties are the values.
 */
typealias DittoArguments = Map<out Any, Any?>

/** Runs statements: the store, or a transaction. */
sealed class DittoQueryExecuting {
    internal abstract suspend fun submit(query: String, arguments: Map<String, Any?>?): io.ibid.DittoQueryResult

    /**
     * Runs a statement. Statements run in the order of the calls, and on the store they resume once their writes are durable.
     * Cancellation resumes the caller at once. On the store it stops a SELECT, while a write that was submitted still commits.
     *
     * @throws DittoException if the statement fails. It has changed nothing then
     * @throws IllegalArgumentException for an argument of an unsupported class
     */
    suspend fun execute(query: String, arguments: DittoArguments? = null): DittoQueryResult =
        DittoQueryResult(submit(query, arguments?.let(::plainMapOf)))

    suspend inline fun <reified A> execute(query: String, arguments: A): DittoQueryResult = execute(query, argumentsOf(arguments))

    /** Runs a statement, and returns the value of [handler] for its result. */
    suspend fun <T> execute(query: String, arguments: DittoArguments?, handler: suspend (DittoQueryResult) -> T): T =
        handler(execute(query, arguments))

    suspend fun <T> execute(query: String, handler: suspend (DittoQueryResult) -> T): T = execute(query, null, handler)

    suspend inline fun <reified A, T> execute(query: String, arguments: A, noinline handler: suspend (DittoQueryResult) -> T): T =
        execute(query, argumentsOf(arguments), handler)

    /** Without this overload, a reference to a function that does not suspend would be taken for the arguments. */
    suspend fun <T> execute(query: String, handler: KFunction1<DittoQueryResult, T>): T = handler(execute(query))

    /** The same as [execute] without a handler. */
    suspend fun executeRaw(query: String, arguments: DittoArguments? = null): DittoQueryResult = execute(query, arguments)

    suspend inline fun <reified A> executeRaw(query: String, arguments: A): DittoQueryResult = execute(query, argumentsOf(arguments))
}
