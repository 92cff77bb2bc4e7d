package io.ibid.android.aware

import android.net.wifi.aware.DiscoverySession
import android.net.wifi.aware.PeerHandle
import io.ibid.android.radio.Link
import io.ibid.android.radio.poll
import io.ibid.transports.DittoByteStream
import java.io.IOException
import java.security.SecureRandom
import java.util.concurrent.CompletableFuture

/** The dialler's side of the exchange of [DialMessage]s. One thread runs it, and another delivers the responses. */
internal class AwareDial(
    private val driver: AwareDriver,
    private val link: Link,
    private val session: DiscoverySession,
    private val latestPeer: () -> PeerHandle,
) {
    private val request = DialMessage.Request(SecureRandom().nextInt())
    private val ready = link.newEvent<PeerHandle>()
    private val listening = link.newEvent<DialMessage.Listening>()

    fun run(onIgnored: () -> Unit): DittoByteStream {
        request.send(session, latestPeer())
        val peer = repeatRequestUntil(ready)
        if (peer == null) {
            onIgnored()
            throw IOException("the device is out of range")
        }
        val path = AwareNetwork.toPeer(driver, session, peer).pathFor(link)
        val endpoint = repeatRequestUntil(listening) ?: throw IOException("setting up the Wi-Fi Aware data path has timed out")
        return path.connect(endpoint.port, endpoint.address)
    }

    fun receive(peer: PeerHandle, message: DialMessage) {
        if (message.dial != request.dial || listening.isDone) return
        when (message) {
            is DialMessage.Ready -> ready.complete(peer)
            is DialMessage.Listening -> {
                ready.complete(peer)
                listening.complete(message)
            }
            is DialMessage.Rejected -> link.end("the remote device has no room for another Wi-Fi Aware data path")
            is DialMessage.Request -> Unit
        }
    }

    private fun <T : Any> repeatRequestUntil(response: CompletableFuture<T>): T? {
        for (waitedMs in REPEAT_MS until driver.timeoutMs step REPEAT_MS) {
            response.poll(REPEAT_MS)?.let { return it }
            request.send(session, latestPeer())
        }
        return response.poll(minOf(REPEAT_MS, driver.timeoutMs))
    }

    private companion object {
        /** Devices exchange messages in windows that are half a second apart. */
        const val REPEAT_MS = 1_500L
    }
}
