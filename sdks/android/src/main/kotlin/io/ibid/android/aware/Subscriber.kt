package io.ibid.android.aware

import android.net.wifi.aware.DiscoverySession
import android.net.wifi.aware.PeerHandle
import android.net.wifi.aware.SubscribeConfig
import android.net.wifi.aware.WifiAwareSession
import android.os.SystemClock
import io.ibid.android.radio.Link
import io.ibid.android.radio.Links
import io.ibid.android.radio.Retry
import io.ibid.android.radio.Sightings
import io.ibid.transports.DittoByteStream
import io.ibid.transports.DittoRadio
import io.ibid.transports.DittoRadio.ScanMode
import java.io.IOException
import java.util.concurrent.CopyOnWriteArrayList

/**
 * Finds publishers, and dials them. Confined to the driver's thread, except for [dial].
 *
 * Android reports an advertisement once, and its loss only from API 31 on. So the subscriber repeats each sighting
 * until the device is lost or ignores a dial. Such a device may still be there. Its next advertisement shows it again,
 * and so does a new subscription, which is made once no link depends on the old one. A subscription outlasts a pause of
 * the scan, because its handles end with it.
 */
internal class Subscriber(private val driver: AwareDriver, private val links: Links, private val onSeen: (String, ByteArray) -> Unit) {
    private class Sighting(val peer: PeerHandle, val advertisement: ByteArray)

    private val thread = driver.thread
    val retry = Retry(thread, "a Wi-Fi Aware subscription")
    private val dials = CopyOnWriteArrayList<AwareDial>()
    private var repeatedMs = 0L
    private var handles = 0L

    @Volatile
    private var current: Subscription? = null

    fun reconcile(attached: WifiAwareSession, mode: ScanMode) {
        if (mode == ScanMode.OFF) return
        if (current?.mayMissDevices == true && links.isEmpty) stop()
        current = current?.takeUnless { it.hasEnded } ?: retry.attempt {
            Subscription().also {
                attached.subscribe(SubscribeConfig.Builder().setServiceName(AwareDriver.SERVICE_NAME).build(), it, thread)
            }
        }
        val sightings = current?.sightings?.snapshot().orEmpty()
        val intervalMs = if (mode == ScanMode.CONTINUOUS) REPEAT_MS else LOW_POWER_REPEAT_MS
        while (sightings.isNotEmpty() && thread.hasReached(repeatedMs + intervalMs)) {
            sightings.forEach { (handle, sighting) -> onSeen(handle, sighting.advertisement.clone()) }
            repeatedMs = SystemClock.uptimeMillis()
        }
    }

    fun stop() {
        current?.end()
        current = null
        retry.reset()
    }

    fun dial(handle: String, link: Link): DittoByteStream {
        val subscription = current
        val session = subscription?.session ?: throw IOException("the Wi-Fi Aware subscription has ended")
        val dial = AwareDial(driver, link, session) { subscription.sightings.require(handle).peer }
        dials += dial
        try {
            return dial.run(onIgnored = { subscription.expire(handle) })
        } finally {
            dials -= dial
        }
    }

    private inner class Subscription : Discovery(thread, retry) {
        val sightings = Sightings<Sighting>()
        var mayMissDevices = false

        fun expire(handle: String) = thread.submit {
            sightings.remove(handle)
            mayMissDevices = true
        }

        override fun onServiceDiscovered(peer: PeerHandle, advertisement: ByteArray?, filter: List<ByteArray>?) = thread.submit {
            if (advertisement?.size == DittoRadio.ADVERTISEMENT_BYTES && !hasEnded) {
                // A device that publishes again has a new PeerHandle.
                val handle = findHandle { it.peer == peer || it.advertisement.contentEquals(advertisement) } ?: "aware-${++handles}"
                sightings.put(handle, Sighting(peer, advertisement))
                onSeen(handle, advertisement.clone())
            }
        }

        /** Overrides a method of API 31. */
        @Suppress("unused", "UNUSED_PARAMETER")
        fun onServiceLost(peer: PeerHandle, reason: Int) = thread.submit { findHandle { it.peer == peer }?.let(sightings::remove) }

        override fun onMessage(session: DiscoverySession, peer: PeerHandle, message: DialMessage) = dials.forEach {
            it.receive(peer, message)
        }

        /** Android 8.0 cannot compare PeerHandles, so there a device has one sighting for each of its advertisements. */
        private fun findHandle(isWanted: (Sighting) -> Boolean) = sightings.snapshot().entries.find { isWanted(it.value) }?.key
    }

    private companion object {
        const val REPEAT_MS = 2_000L
        const val LOW_POWER_REPEAT_MS = 15_000L
    }
}
