package io.ibid.kotlin

import io.ibid.kotlin.serialization.DittoJsonSerializable
import io.ibid.kotlin.serialization.jsonOf
import io.ibid.kotlin.serialization.plainMapOf
import kotlinx.coroutines.async
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.conflate
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withTimeoutOrNull

/** Shows which peers are connected to each other, and shares this peer's metadata with them. */
class DittoPresence internal constructor(private val bridge: Bridge) {
    private val delegate = bridge.ditto.presence

    val graph: DittoPresenceGraph get() = DittoPresenceGraph(offMainThread { delegate.graph })

    /** The graph, and the newest one at most every half second while it changes. Completes when the database is closed. */
    fun observe(): Flow<DittoPresenceGraph> = bridge.watch { emit -> delegate.observe { emit(DittoPresenceGraph(it)) } }.conflate()

    /** At most 4,096 bytes of JSON, which every peer of the mesh can read. It is kept in memory only. */
    var peerMetadata: DittoJsonSerializable.ObjectValue
        get() = jsonOf(delegate.peerMetadata.toMap()).`object`
        set(metadata) = setPeerMetadata(metadata)

    var peerMetadataJsonString: String
        get() = delegate.peerMetadataJsonString
        set(json) = translating { delegate.peerMetadataJsonString = json }

    val peerMetadataJsonBytes: ByteArray get() = peerMetadataJsonString.toByteArray()

    fun setPeerMetadata(metadata: Map<String, Any?>): Unit = translating { delegate.setPeerMetadata(plainMapOf(metadata)) }

    /**
     * Approves or denies each future connection. Null allows all. An exception, or no response within 10 s, denies the
     * connection.
     */
    @Volatile
    var connectionRequestHandler: ConnectionRequestHandler? = null
        set(handler) {
            delegate.connectionRequestHandler = handler?.let { io.ibid.DittoPresence.ConnectionRequestHandler { ask(handler, it) } }
            field = handler
        }

    /** Runs on a thread that the Java SDK provides for this request, and frees it in time even if the handlers' dispatcher is busy. */
    private fun ask(handler: ConnectionRequestHandler, request: io.ibid.DittoConnectionRequest) = runBlocking {
        val answer = bridge.handlers.async { handler.handleConnectionRequest(DittoConnectionRequest(request)) }
        val isAllowed = withTimeoutOrNull(ANSWER_MS) { answer.await() } == DittoConnectionRequestAuthorization.Allow
        answer.cancel()
        if (isAllowed) io.ibid.DittoConnectionRequestAuthorization.ALLOW else io.ibid.DittoConnectionRequestAuthorization.DENY
    }

    fun interface ConnectionRequestHandler {
        suspend fun handleConnectionRequest(request: DittoConnectionRequest): DittoConnectionRequestAuthorization
    }
}

private const val ANSWER_MS = 10_000L

/** A peer that is about to connect, or to be connected to. */
class DittoConnectionRequest internal constructor(private val delegate: io.ibid.DittoConnectionRequest) {
    val peerKey: String get() = delegate.peerKey
    val connectionType: DittoConnectionType get() = delegate.connectionType.toKotlin()
    val peerMetadata: DittoJsonSerializable.ObjectValue get() = jsonOf(delegate.peerMetadataObject.toMap()).`object`
    val peerMetadataJsonString: String get() = delegate.peerMetadataJsonString
    val identityServiceMetadata: DittoJsonSerializable.ObjectValue get() = jsonOf(delegate.identityServiceMetadataObject.toMap()).`object`
    val identityServiceMetadataJsonString: String get() = delegate.identityServiceMetadataJsonString

    override fun toString(): String = delegate.toString()
}

enum class DittoConnectionRequestAuthorization { Allow, Deny }
