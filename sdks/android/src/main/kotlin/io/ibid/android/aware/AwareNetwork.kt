package io.ibid.android.aware

import android.net.ConnectivityManager
import android.net.LinkProperties
import android.net.Network
import android.net.NetworkCapabilities
import android.net.NetworkRequest
import android.net.NetworkSpecifier
import android.net.wifi.aware.DiscoverySession
import android.net.wifi.aware.PeerHandle
import android.net.wifi.aware.PublishDiscoverySession
import android.os.Build
import io.ibid.android.radio.Link
import java.util.concurrent.CompletableFuture

/**
 * A network that is requested while any link uses it. Each takes a data interface, and a phone may have only one. It has no key, because
 * TLS runs on it. Thread-safe.
 */
internal class AwareNetwork private constructor(private val driver: AwareDriver, private val specifier: () -> NetworkSpecifier) {
    private val connectivity = driver.context.getSystemService(ConnectivityManager::class.java)
    private var current: Request? = null

    fun pathFor(link: Link): DataPath {
        val established = link.newEvent<DataPath.Established>()
        val request = join(link)
        link.onEnd { leave(request, link) }
        request.established.thenAccept(established::complete)
        return DataPath(driver, link, established)
    }

    @Synchronized
    private fun join(link: Link): Request {
        val request = current ?: Request().also {
            val wanted = NetworkRequest.Builder().addTransportType(NetworkCapabilities.TRANSPORT_WIFI_AWARE)
            connectivity.requestNetwork(wanted.setNetworkSpecifier(specifier()).build(), it)
        }
        current = request
        request.links += link
        return request
    }

    @Synchronized
    private fun leave(request: Request, link: Link) {
        request.links -= link
        if (request.links.isEmpty()) {
            retire(request)
            connectivity.unregisterNetworkCallback(request)
        }
    }

    /** Returns the links of the request, which accepts no further link. */
    @Synchronized
    private fun retire(request: Request): List<Link> {
        if (current === request) current = null
        return request.links.toList()
    }

    private inner class Request : ConnectivityManager.NetworkCallback() {
        val links = mutableSetOf<Link>()
        val established = CompletableFuture<DataPath.Established>()

        /** Follows every `onAvailable`. */
        override fun onLinkPropertiesChanged(network: Network, properties: LinkProperties) {
            val address = properties.linkAddresses.map { it.address }.maxByOrNull { it.isLinkLocalAddress } ?: return
            established.complete(DataPath.Established(network, properties.interfaceName ?: return, address))
        }

        override fun onUnavailable() = fail("Android has refused a Wi-Fi Aware data path; an adapter may have no room for another")

        override fun onLost(network: Network) = fail("the Wi-Fi Aware data path is lost")

        private fun fail(cause: String) = retire(this).forEach { it.end(cause) }
    }

    companion object {
        private const val BUILDER_API = 29
        private const val ANY_PEER_API = 31

        /** Where the builder exists, the older method throws. */
        fun toPeer(driver: AwareDriver, session: DiscoverySession, peer: PeerHandle) = AwareNetwork(driver) {
            if (Build.VERSION.SDK_INT < BUILDER_API) {
                session.createNetworkSpecifierOpen(peer)
            } else {
                build(builderClass().getConstructor(DiscoverySession::class.java, PeerHandle::class.java).newInstance(session, peer))
            }
        }

        /** Returns one network for all diallers of a publisher, or null if Android is too old for that. */
        fun toAnyPeer(driver: AwareDriver, session: DiscoverySession) = AwareNetwork(driver) {
            build(builderClass().getConstructor(PublishDiscoverySession::class.java).newInstance(session))
        }.takeIf { Build.VERSION.SDK_INT >= ANY_PEER_API }

        /** This module compiles against API 26, so it calls the public builder by name. */
        private fun builderClass() = Class.forName("android.net.wifi.aware.WifiAwareNetworkSpecifier\$Builder")

        private fun build(builder: Any) = builder.javaClass.getMethod("build").invoke(builder) as NetworkSpecifier
    }
}
