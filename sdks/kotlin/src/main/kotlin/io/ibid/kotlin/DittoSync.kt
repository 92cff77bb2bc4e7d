package io.ibid.kotlin

import io.ibid.kotlin.serialization.DittoCborSerializable
import io.ibid.kotlin.serialization.argumentsOf
import io.ibid.kotlin.serialization.cborOf
import io.ibid.kotlin.serialization.plainMapOf
import java.util.concurrent.ConcurrentHashMap
import java.util.concurrent.atomic.AtomicReference
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.distinctUntilChanged
import kotlinx.coroutines.flow.map

/** Controls sync. A peer receives the documents that its subscriptions select. */
class DittoSync internal constructor(private val bridge: Bridge, private val store: DittoStore) {
    private val delegate = bridge.ditto.getSync()
    private val registered = ConcurrentHashMap.newKeySet<DittoSyncSubscription>()

    /** The latest start or stop, until it has run. */
    private val pending = AtomicReference<Switch?>()

    private class Switch(val isOn: Boolean)

    /** True from the call of [start] until [stop], a logout, or the failure of that start. */
    val isActive: Boolean get() = !bridge.isClosed && (pending.get()?.isOn ?: delegate.isActive)

    val subscriptions: Set<DittoSyncSubscription> get() = registered.filterNotTo(HashSet()) { it.isClosed }

    /**
     * Starts to listen and to connect. Does nothing if sync is active or the database is closed.
     *
     * @throws DittoException.AuthenticationException if a server is configured without an expiration handler
     * @throws DittoException.TransportException if a port or URL cannot be used. Android's main thread does not wait for the network, and
     *     gets this failure through [Ditto.backgroundFailures]
     */
    fun start() {
        if (bridge.isClosed) return
        val auth = bridge.ditto.auth
        if (auth != null && auth.expirationHandler == null && !isActive) {
            throw exceptionOf("authentication/expiration-handler-missing", "Set auth.expirationHandler before starting sync")
        }
        run(Switch(isOn = true), "Starting sync", delegate::start)
    }

    /** Closes all connections. Subscriptions stay registered. Statements that follow this call run after sync has stopped. */
    fun stop() {
        if (!bridge.isClosed) run(Switch(isOn = false), "Stopping sync", delegate::stop)
    }

    private fun run(switch: Switch, operation: String, work: () -> Unit) {
        pending.set(switch)
        bridge.command(operation) {
            try {
                work()
            } finally {
                pending.compareAndSet(switch, null)
            }
        }
    }

    /**
     * Subscribes to the documents of `SELECT * FROM collection [WHERE condition]`, until the subscription is closed.
     *
     * @throws DittoException.StoreException for any other query
     */
    @JvmOverloads
    fun registerSubscription(query: String, arguments: DittoArguments? = null): DittoSyncSubscription =
        registerSubscription(query, arguments, DittoSyncSubscriptionOptions())

    /** Subscribes with a priority: remote peers complete the more urgent subscriptions first. */
    fun registerSubscription(query: String, arguments: DittoArguments?, options: DittoSyncSubscriptionOptions): DittoSyncSubscription {
        bridge.checkOpen()
        val values = arguments?.let(::plainMapOf)
        val subscription = offMainThread { delegate.registerSubscription(query, values, options.toJava()) }
        return DittoSyncSubscription(bridge, subscription, registered::remove).also(registered::add)
    }

    inline fun <reified A> registerSubscription(query: String, arguments: A): DittoSyncSubscription =
        registerSubscription(query, argumentsOf(arguments))

    inline fun <reified A> registerSubscription(query: String, arguments: A, options: DittoSyncSubscriptionOptions): DittoSyncSubscription =
        registerSubscription(query, argumentsOf(arguments), options)

    /** Subscribes with a priority and without arguments. Java does not see this overload, which would make a null argument ambiguous. */
    @JvmSynthetic
    fun registerSubscription(query: String, options: DittoSyncSubscriptionOptions): DittoSyncSubscription =
        registerSubscription(query, null, options)

    /** Suspends until this device has all that its subscriptions select of what its remote peers had at connection. */
    suspend fun awaitSubscriptionsComplete() {
        bridge.await { delegate.whenSubscriptionsComplete() }
    }

    /** Suspends until a server has everything up to a [DittoQueryResult.commitId], with its attachments. Offline, it keeps waiting. */
    suspend fun awaitSyncedToServer(commitId: ULong) {
        bridge.await { delegate.whenSyncedToServer(commitId.toLong()) }
    }

    /** Suspends until the peer with this [DittoPeer.peerKey] has all that it may receive, up to a commit. */
    suspend fun awaitSynced(commitId: ULong, peerKey: String) {
        bridge.await { delegate.whenSynced(commitId.toLong(), peerKey) }
    }

    /** The local work that no server has yet, or no other peer where there is no server. */
    fun observeUndelivered(): Flow<List<DittoUndelivered>> = store
        .observe("SELECT `collection`, document_id, kind, reason, state, user_id, attachment_id, bytes FROM system:undelivered")
        .map { result -> result.items.map { DittoUndelivered(it.value) } }
        .distinctUntilChanged()
}

/** How urgently a device wants the first transfer of a subscription. Later changes arrive in one order for all priorities. */
enum class DittoSyncSubscriptionPriority { High, Normal, Low, Bulk }

/** The options of [DittoSync.registerSubscription]. */
data class DittoSyncSubscriptionOptions(val priority: DittoSyncSubscriptionPriority = DittoSyncSubscriptionPriority.Normal)

private fun DittoSyncSubscriptionOptions.toJava() =
    io.ibid.DittoSyncSubscriptionOptions(io.ibid.DittoSyncSubscriptionPriority.valueOf(priority.name.uppercase()))

/** A registered subscription. Closing it keeps the documents that have arrived. */
class DittoSyncSubscription internal constructor(
    private val bridge: Bridge,
    private val delegate: io.ibid.DittoSyncSubscription,
    private val unregister: (DittoSyncSubscription) -> Unit,
) : DittoResource {
    val queryString: String get() = delegate.queryString
    val queryArguments: DittoCborSerializable.Dictionary? get() = cborOf(delegate.queryArguments).dictionaryOrNull
    val queryArgumentsJsonString: String? get() = delegate.queryArguments?.toJsonString()
    val queryArgumentsCborData: ByteArray? get() = delegate.queryArguments?.toCbor()
    val isClosed: Boolean get() = delegate.isClosed || bridge.isClosed

    override fun close() {
        delegate.cancel()
        unregister(this)
    }

    /** The older name of [close]. */
    fun cancel(): Unit = close()
}
