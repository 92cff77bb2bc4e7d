package io.ibid.kotlin

import io.ibid.kotlin.serialization.DittoJsonSerializable
import io.ibid.kotlin.serialization.jsonOf

/** This peer, and every peer that it reaches directly or through others. A server shows only as [DittoPeer.isConnectedToDittoServer]. */
@ConsistentCopyVisibility
data class DittoPresenceGraph internal constructor(private val delegate: io.ibid.DittoPresenceGraph) {
    val localPeer: DittoPeer = DittoPeer(delegate.localPeer)
    val remotePeers: List<DittoPeer> = delegate.remotePeers.map(::DittoPeer)

    fun serializeToJson(): String = delegate.toJson()

    override fun toString(): String = serializeToJson()
}

/** A peer of the graph. A nullable property is null until the peer has announced it. */
@ConsistentCopyVisibility
data class DittoPeer internal constructor(private val delegate: io.ibid.DittoPeer) {
    /** Identifies the device for as long as its database exists. */
    val peerKey: String get() = delegate.peerKey
    val address: DittoAddress get() = DittoAddress(peerKey)
    val deviceName: String get() = delegate.deviceName
    val dittoSdkVersion: String? get() = delegate.dittoSdkVersion
    val isCompatible: Boolean? get() = delegate.isCompatible()
    val isConnectedToDittoServer: Boolean get() = delegate.isConnectedToDittoServer
    val peerMetadata: DittoJsonSerializable.ObjectValue get() = jsonOf(delegate.peerMetadataObject.toMap()).`object`

    /** The metadata of the peer's login, which the server has signed. */
    val identityServiceMetadata: DittoJsonSerializable.ObjectValue get() = jsonOf(delegate.identityServiceMetadataObject.toMap()).`object`

    val os: DittoPeerOs?
        get() = delegate.os?.let { name -> DittoPeerOs.entries.find { it.name.equals(name, ignoreCase = true) } ?: DittoPeerOs.Generic }

    val connections: List<DittoConnection>
        get() = delegate.connections.map { DittoConnection(it.id, it.peer1, it.peer2, it.connectionType.toKotlin()) }

    override fun toString(): String = delegate.toString()
}

data class DittoAddress(val peerKey: String)

/** A connection between the peers with the keys [peer1] and [peer2]. Its [id] is the same on every peer. */
data class DittoConnection(val id: String, val peer1: String, val peer2: String, val connectionType: DittoConnectionType)

/** The transport of a connection. TCP is [AccessPoint]. */
enum class DittoConnectionType { Bluetooth, AccessPoint, P2PWiFi, WebSocket, Multicast }

enum class DittoPeerOs { Generic, Ios, Tvos, Android, Linux, Windows, MacOS }

internal fun io.ibid.DittoConnectionType.toKotlin() = DittoConnectionType.valueOf(jsonName())
