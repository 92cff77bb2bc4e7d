package io.ibid.kotlin

import java.util.concurrent.CompletableFuture
import java.util.concurrent.ConcurrentHashMap
import kotlinx.coroutines.ensureActive
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.flow
import kotlinx.coroutines.launch

/** The observers of one store, whether they call a handler or feed a flow. */
internal class StoreObservers(private val bridge: Bridge) {
    private val registered = ConcurrentHashMap.newKeySet<DittoStoreObserver>()

    val active: Set<DittoStoreObserver> get() = registered.filterNotTo(HashSet()) { it.isClosed }

    fun register(query: String, arguments: Map<String, Any?>?, handler: suspend (DittoQueryResult) -> Unit): DittoStoreObserver {
        val observer = offMainThread { open(query, arguments) }
        bridge.handlers.launch {
            try {
                observer.use {
                    it.deliverTo { outcome ->
                        outcome.fold({ result -> handler(result) }, { failure -> bridge.report("The observed query `$query`", failure) })
                    }
                }
            } catch (failure: Throwable) {
                ensureActive()
                bridge.report("The observer of `$query` is closed, because its handler", failure)
            }
        }
        return observer
    }

    fun results(query: String, arguments: Map<String, Any?>?): Flow<DittoQueryResult> = flow {
        bridge.checkOpen()
        val observer = bridge.await(abandon = { it.thenAccept(DittoStoreObserver::close) }) {
            CompletableFuture.completedFuture(open(query, arguments))
        }
        observer.use { it.deliverTo { outcome -> emit(outcome.getOrThrow()) } }
    }

    private fun open(query: String, arguments: Map<String, Any?>?) =
        DittoStoreObserver(bridge, query, arguments, registered::remove).also(registered::add)
}
