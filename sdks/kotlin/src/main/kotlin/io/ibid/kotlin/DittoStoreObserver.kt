package io.ibid.kotlin

import io.ibid.kotlin.serialization.DittoCborSerializable
import io.ibid.kotlin.serialization.cborOf
import kotlinx.coroutines.channels.Channel

/** A registered observer of a query. It stays active until it or its database is closed. */
class DittoStoreObserver internal constructor(
    bridge: Bridge,
    val queryString: String,
    arguments: Map<String, Any?>?,
    private val unregister: (DittoStoreObserver) -> Unit,
) : DittoResource {
    private class Delivery(val result: Result<DittoQueryResult>, val requestNext: Runnable)

    // A result comes only on request, so a newer delivery can replace nothing but a failure.
    private val deliveries = Channel<Delivery>(Channel.CONFLATED)
    private val delegate = bridge.ditto.getStore().registerObserver(
        queryString,
        arguments,
        { result, next -> deliveries.trySend(Delivery(Result.success(DittoQueryResult(result)), next)) },
        { failure -> deliveries.trySend(Delivery(Result.failure(translate(failure))) {}) },
    )
    private val closeListener = bridge.onClose(::stop)

    val queryArguments: DittoCborSerializable.Dictionary? get() = cborOf(delegate.queryArguments).dictionaryOrNull
    val isClosed: Boolean get() = delegate.isClosed

    /** Passes each result, or failure of the query, to [handler] until this observer is closed. */
    internal suspend fun deliverTo(handler: suspend (Result<DittoQueryResult>) -> Unit) {
        for (delivery in deliveries) {
            if (isClosed) break
            handler(delivery.result)
            delivery.requestNext.run()
        }
    }

    private fun stop() {
        delegate.cancel()
        deliveries.close()
    }

    /** Ends the deliveries. A call of the handler that has begun runs to its end. */
    override fun close() {
        stop()
        closeListener.close()
        unregister(this)
    }
}
