package io.ibid.kotlin

import io.ibid.kotlin.serialization.DittoJsonSerializable
import io.ibid.kotlin.serialization.jsonOf
import io.ibid.kotlin.serialization.plainMapOf

/** The report that this device sends to servers, which keep it in `__small_peer_info`. */
class DittoSmallPeerInfo internal constructor(bridge: Bridge) {
    private val delegate = bridge.ditto.smallPeerInfo

    var isEnabled: Boolean
        get() = delegate.isEnabled
        set(enabled) = delegate.setEnabled(enabled)

    /** At most 128 KiB of JSON. It is kept across restarts, and the setters wait until it is stored. */
    var metadata: DittoJsonSerializable.ObjectValue
        get() = jsonOf(delegate.metadata).`object`
        set(metadata) = setMetadata(metadata)

    var metadataJsonString: String
        get() = delegate.metadataJsonString
        set(json) = store { delegate.metadataJsonString = json }

    fun setMetadata(metadata: Map<String, Any?>): Unit = store { delegate.setMetadata(plainMapOf(metadata)) }

    private fun store(write: () -> Unit) = try {
        offMainThread(write)
    } catch (failure: DittoException.PresenceException) {
        throw DittoException.SmallPeerInfoException(failure.code, failure.message, failure.cause)
    }
}
