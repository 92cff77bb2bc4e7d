package io.ibid.kotlin

import io.ibid.Ditto
import io.ibid.DittoDiff
import io.ibid.DittoQueryResult
import java.util.concurrent.Flow.Publisher
import java.util.concurrent.Flow.Subscriber
import java.util.concurrent.Flow.Subscription
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.channels.Channel
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.emitAll
import kotlinx.coroutines.flow.flow
import kotlinx.coroutines.flow.map

/**
 * The current rows of a SELECT, and then the newest rows after each commit that changes them. Each collector has its own observer, and a
 * slow collector skips results. The flow completes when the database is closed, and fails if the query cannot be observed.
 * Results of more than 1,000 rows share the objects of their unchanged rows, so do not modify them.
 */
inline fun <reified T : Any> Ditto.observe(query: String, arguments: Any? = null): Flow<List<T>> =
    observeChanges<T>(query, arguments).map { it.items }

/**
 * Like the other `observe`, but emits the value of [transform] for each result. The function runs on a thread of the
 * SDK.
 */
fun <R : Any> Ditto.observe(query: String, arguments: Any? = null, transform: (DittoQueryResult) -> R): Flow<R> =
    getStore().observe(query, argumentMap(arguments)) { transform(it) }.asFlow()

/** The rows of an observed query, and how they differ from the rows that the collector received before. */
data class Changes<T>(val items: List<T>, val diff: DittoDiff)

/** Like [observe], with the difference. All rows of the first result are insertions. */
inline fun <reified T : Any> Ditto.observeChanges(query: String, arguments: Any? = null): Flow<Changes<T>> = flow {
    emitAll(observe(query, arguments, DecodedRows(T::class.java)::update))
}

/** A publisher of the SDK, such as `presence.observe()`, as a flow. It requests the next value only when the collector is ready for it. */
fun <T : Any> Publisher<T>.asFlow(): Flow<T> = flow {
    val subscriber = ChannelSubscriber<T>()
    subscribe(subscriber)
    val subscription = subscriber.subscription.await()
    try {
        subscription.request(1)
        for (value in subscriber.values) {
            emit(value)
            subscription.request(1)
        }
    } finally {
        subscription.cancel()
    }
}

private class ChannelSubscriber<T : Any> : Subscriber<T> {
    val subscription = CompletableDeferred<Subscription>()

    /** Has capacity for the one value that is requested at a time. */
    val values = Channel<T>(1)

    override fun onSubscribe(subscription: Subscription) {
        this.subscription.complete(subscription)
    }

    override fun onNext(value: T) {
        values.trySend(value)
    }

    override fun onError(failure: Throwable) {
        values.close(failure)
    }

    override fun onComplete() {
        values.close()
    }
}
