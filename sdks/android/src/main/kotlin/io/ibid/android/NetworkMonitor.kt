package io.ibid.android

import android.content.Context
import android.net.ConnectivityManager
import android.net.LinkProperties
import android.net.Network
import android.net.NetworkCapabilities
import android.net.NetworkRequest
import java.net.InetAddress

/**
 * Reports when a network appears, disappears, changes its addresses or becomes the default. Confined to the
 * supervisor's worker.
 */
internal class NetworkMonitor(private val context: Context, private val onChange: () -> Unit) {
    private val connectivity by lazy { context.getSystemService(ConnectivityManager::class.java) }
    private var ofDefault: Callback? = null

    /** A Wi-Fi without Internet carries the mesh, and may never be the default. */
    private var ofAll: Callback? = null

    fun setEnabled(enabled: Boolean) {
        if (enabled) {
            ofDefault = ofDefault ?: Callback().also { connectivity.registerDefaultNetworkCallback(it) }
            ofAll = ofAll ?: Callback().also { connectivity.registerNetworkCallback(allNetworks(), it) }
        } else {
            listOfNotNull(ofDefault, ofAll).forEach { connectivity.unregisterNetworkCallback(it) }
            ofDefault = null
            ofAll = null
        }
    }

    /**
     * Leaves out Wi-Fi Aware, whose networks Ibid creates itself. Each of its dials would otherwise end every backoff.
     */
    private fun allNetworks() = NetworkRequest.Builder()
        .addTransportType(NetworkCapabilities.TRANSPORT_WIFI)
        .addTransportType(NetworkCapabilities.TRANSPORT_ETHERNET)
        .addTransportType(NetworkCapabilities.TRANSPORT_CELLULAR)
        .addTransportType(NetworkCapabilities.TRANSPORT_BLUETOOTH)
        .build()

    /** Android calls it on one thread. */
    private inner class Callback : ConnectivityManager.NetworkCallback() {
        private val addresses = mutableMapOf<Network, Set<InetAddress>>()

        override fun onAvailable(network: Network) = onChange()

        override fun onLost(network: Network) {
            addresses -= network
            onChange()
        }

        override fun onLinkPropertiesChanged(network: Network, properties: LinkProperties) {
            val now = properties.linkAddresses.mapTo(HashSet()) { it.address }
            if (addresses.put(network, now) != now) onChange()
        }

        /** Overrides a method of API 29, which reports Data Saver and the limits on apps in the background. */
        @Suppress("unused")
        fun onBlockedStatusChanged(network: Network, isBlocked: Boolean) {
            if (!isBlocked) onAvailable(network)
        }
    }
}
