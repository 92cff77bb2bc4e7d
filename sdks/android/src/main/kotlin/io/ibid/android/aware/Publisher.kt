package io.ibid.android.aware

import android.net.wifi.aware.DiscoverySession
import android.net.wifi.aware.PeerHandle
import android.net.wifi.aware.PublishConfig
import android.net.wifi.aware.PublishDiscoverySession
import android.net.wifi.aware.WifiAwareSession
import io.ibid.android.log
import io.ibid.android.radio.Links
import io.ibid.android.radio.Retry
import io.ibid.android.radio.startThread
import io.ibid.transports.DittoByteStream
import java.io.IOException

/**
 * Publishes the advertisement, and responds to diallers. Confined to the driver's thread, but each response waits on a
 * thread of its own.
 */
internal class Publisher(private val driver: AwareDriver, private val links: Links, private val onAccepted: (DittoByteStream) -> Unit) {
    val retry = Retry(driver.thread, "a Wi-Fi Aware publication")
    private var current: Publication? = null
    private val responses = mutableMapOf<Int, Response>()

    /** A repeated request may arrive after its dial is over. */
    private val finishedDials = ArrayDeque<Int>()

    fun reconcile(attached: WifiAwareSession, advertisement: ByteArray) {
        if (advertisement.isEmpty()) return stop()
        current = current?.takeUnless { it.hasEnded }
            ?: retry.attempt { Publication(advertisement).also { attached.publish(configOf(advertisement), it, driver.thread) } }
        current?.update(advertisement)
    }

    fun stop() {
        current?.end()
        current = null
        retry.reset()
    }

    private fun configOf(advertisement: ByteArray) =
        PublishConfig.Builder().setServiceName(AwareDriver.SERVICE_NAME).setServiceSpecificInfo(advertisement).build()

    private inner class Publication(private var published: ByteArray) : Discovery(driver.thread, retry) {
        private var shared: AwareNetwork? = null

        fun update(advertisement: ByteArray) {
            val running = session as? PublishDiscoverySession ?: return
            if (!advertisement.contentEquals(published)) running.updatePublish(configOf(advertisement))
            published = advertisement
        }

        override fun onMessage(session: DiscoverySession, peer: PeerHandle, message: DialMessage) {
            if (message !is DialMessage.Request) return
            val dial = message.dial
            when {
                dial in responses -> responses.getValue(dial).repeat()
                dial in finishedDials || responses.size == RESPONSES_MAX -> DialMessage.Rejected(dial).send(session, peer)
                else -> {
                    shared = shared ?: AwareNetwork.toAnyPeer(driver, session)
                    val network = shared ?: AwareNetwork.toPeer(driver, session, peer)
                    responses[dial] = Response(session, peer, dial, network).also { startThread("ibid-wifi-aware-accept", it) }
                }
            }
        }
    }

    private inner class Response(
        private val session: DiscoverySession,
        private val peer: PeerHandle,
        private val dial: Int,
        private val network: AwareNetwork,
    ) : Runnable {
        private var latest: DialMessage? = null

        fun repeat() = latest?.send(session, peer)

        override fun run() {
            try {
                links.open { link ->
                    val path = network.pathFor(link)
                    send(DialMessage.Ready(dial))
                    onAccepted(path.accept { port, address -> send(DialMessage.Listening(dial, port, address)) })
                }
            } catch (e: IOException) {
                log.debug("Accepting a connection over Wi-Fi Aware failed: {}", e.message)
                send(DialMessage.Rejected(dial))
            } finally {
                driver.thread.post(::finish)
            }
        }

        private fun send(message: DialMessage) = driver.thread.post {
            latest = message
            repeat()
        }

        private fun finish() {
            responses -= dial
            finishedDials += dial
            if (finishedDials.size > FINISHED_DIALS_MAX) finishedDials.removeAt(0)
        }
    }

    private companion object {
        const val RESPONSES_MAX = 3
        const val FINISHED_DIALS_MAX = 16
    }
}
