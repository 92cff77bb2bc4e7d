package io.ibid.android

import android.net.ConnectivityManager
import android.net.ConnectivityManager.NetworkCallback
import android.net.LinkAddress
import android.net.LinkProperties
import android.net.NetworkRequest
import android.net.wifi.aware.AttachCallback
import android.net.wifi.aware.DiscoverySessionCallback
import android.net.wifi.aware.PeerHandle
import android.net.wifi.aware.PublishConfig
import android.net.wifi.aware.PublishDiscoverySession
import android.net.wifi.aware.SubscribeConfig
import android.net.wifi.aware.SubscribeDiscoverySession
import android.net.wifi.aware.WifiAwareManager
import android.net.wifi.aware.WifiAwareNetworkSpecifier
import android.net.wifi.aware.WifiAwareSession
import android.os.Binder
import android.os.Handler
import android.os.Looper
import java.net.InetAddress
import java.util.concurrent.ConcurrentHashMap
import java.util.concurrent.CopyOnWriteArrayList
import org.robolectric.annotation.Implementation
import org.robolectric.annotation.Implements
import org.robolectric.shadows.ShadowConnectivityManager
import org.robolectric.shadows.ShadowNetwork

/**
 * The fake below Android's own sessions and network specifiers. A peer's handle is the id of its session. Each match is
 * reported once.
 */
@Implements(WifiAwareManager::class)
class FakeAware : Fake<WifiAwareManager>() {
    class Session(val id: Int, looper: Looper, private val callback: DiscoverySessionCallback) {
        private val handler = Handler(looper)
        var published: ByteArray? = null

        fun report(event: DiscoverySessionCallback.() -> Unit) = handler.post { callback.event() }

        fun hear(other: Session) {
            if (published == null) other.published?.let { report { onServiceDiscovered(PeerHandle(other.id), it, emptyList()) } }
        }
    }

    val sessions = ConcurrentHashMap<Int, Session>()
    val clients = CopyOnWriteArrayList<Int>()
    private val remoteSessions get() = (air.phones - phone).flatMap { it.aware.sessions.values }
    private var isOn = true

    @Volatile var refuses = false

    /** Changes a message that this phone sends, or loses it. */
    @Volatile var interfere: (ByteArray) -> ByteArray? = { it }

    fun setPower(isOn: Boolean) = synchronized(air) {
        this.isOn = isOn
        sessions.clear()
        phone.broadcast(WifiAwareManager.ACTION_WIFI_AWARE_STATE_CHANGED)
    }

    @Implementation
    fun isAvailable() = air.call { isOn }

    @Implementation
    fun attach(callback: AttachCallback, handler: Handler): Unit = air.call {
        val session = if (refuses) null else WifiAwareSession(real, Binder(), air.nextId().also(clients::add))
        handler.post { if (session == null) callback.onAttachFailed() else callback.onAttached(session) }
    }

    @Implementation
    fun disconnect(client: Int, binder: Binder): Unit = air.call { clients -= client }

    private fun add(looper: Looper, callback: DiscoverySessionCallback) = Session(air.nextId(), looper, callback).also {
        sessions[it.id] =
            it
    }

    @Implementation
    fun publish(client: Int, looper: Looper, config: PublishConfig, callback: DiscoverySessionCallback): Unit = air.call {
        val session = add(looper, callback)
        session.report { onPublishStarted(PublishDiscoverySession(real, client, session.id)) }
        updatePublish(client, session.id, config)
    }

    @Implementation
    fun updatePublish(client: Int, id: Int, config: PublishConfig): Unit = air.call {
        val session = sessions[id] ?: return@call
        session.published = config.mServiceSpecificInfo
        remoteSessions.forEach { it.hear(session) }
    }

    @Implementation
    fun subscribe(client: Int, looper: Looper, config: SubscribeConfig, callback: DiscoverySessionCallback): Unit = air.call {
        val session = add(looper, callback)
        session.report { onSubscribeStarted(SubscribeDiscoverySession(real, client, session.id)) }
        remoteSessions.forEach(session::hear)
    }

    @Implementation
    fun terminateSession(client: Int, id: Int): Unit = air.call { sessions -= id }

    @Implementation
    fun sendMessage(client: Int, id: Int, peer: PeerHandle, message: ByteArray, messageId: Int, retries: Int): Unit = air.call {
        val sent = interfere(message) ?: return@call
        remoteSessions.find { it.id == peer.peerId }?.report { onMessageReceived(PeerHandle(id), sent) }
    }
}

/** Makes a data path, on loopback, if the responder has requested it before the initiator. All phones share it. */
@Implements(ConnectivityManager::class)
class FakeConnectivity : ShadowConnectivityManager() {
    val requests = ConcurrentHashMap<NetworkCallback, WifiAwareNetworkSpecifier>()

    lateinit var air: FakeAir

    @Volatile var isFull = false

    @Implementation
    public override fun requestNetwork(request: NetworkRequest, callback: NetworkCallback) {
        val own = request.networkCapabilities.networkSpecifier as WifiAwareNetworkSpecifier
        requests[callback] = own
        if (isFull) return air.callBack(callback::onUnavailable)
        if (own.role == WifiAwareManager.WIFI_AWARE_DATA_PATH_ROLE_RESPONDER) return
        val responders = requests.filterValues { it.sessionId == own.peerId && it.peerId in listOf(0, own.sessionId) }.keys
        if (responders.isEmpty()) return air.callBack(callback::onUnavailable)
        val properties = LinkProperties().apply {
            interfaceName = "aware_data0"
            addLinkAddress(LinkAddress(InetAddress.getLoopbackAddress(), 8))
        }
        (responders + callback).forEach {
            air.callBack { it.onLinkPropertiesChanged(ShadowNetwork.newInstance(own.sessionId), properties) }
        }
    }

    @Implementation
    public override fun unregisterNetworkCallback(callback: NetworkCallback) {
        if (requests.remove(callback) == null) super.unregisterNetworkCallback(callback)
    }
}
