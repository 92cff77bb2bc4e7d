package io.ibid.android.bluetooth

import android.bluetooth.BluetoothServerSocket
import android.bluetooth.BluetoothSocket
import io.ibid.android.log
import io.ibid.android.radio.Links
import io.ibid.android.radio.Retry
import io.ibid.android.radio.release
import io.ibid.android.radio.startThread
import io.ibid.android.radio.translatingFailures
import io.ibid.peer.radio.gatt.GattProfile
import io.ibid.transports.DittoByteStream
import java.io.IOException

/**
 * Accepts L2CAP channels. While it cannot, it has no [psm], and diallers use GATT. Confined to the driver's thread, but
 * any thread may read the PSM.
 */
internal class ChannelListener(
    private val driver: BluetoothDriver,
    private val links: Links,
    private val onAccepted: (DittoByteStream) -> Unit,
) {
    private val retry = Retry(driver.thread, "an L2CAP listener")

    @Volatile
    private var socket: BluetoothServerSocket? = null

    val psm get() = socket?.let(L2cap::psmOf) ?: GattProfile.NO_PSM

    fun listen() {
        if (!L2cap.isSupported || socket != null) return
        socket = retry.attempt { L2cap.listen(driver.manager.adapter) }?.also { startThread("ibid-bluetooth-accept") { acceptAll(it) } }
    }

    fun stop() {
        closeSocket()
        retry.reset()
    }

    private fun closeSocket() {
        socket?.let { release(it::close) }
        socket = null
    }

    private fun acceptAll(listening: BluetoothServerSocket) {
        try {
            while (true) handOver(translatingFailures { listening.accept() })
        } catch (e: IOException) {
            driver.thread.submit {
                if (socket === listening) {
                    closeSocket()
                    retry.fail(e.toString())
                }
            }
        }
    }

    private fun handOver(channel: BluetoothSocket) {
        try {
            links.open { onAccepted(L2cap.streamOf(it.own(channel), it)) }
        } catch (e: IOException) {
            log.debug("An L2CAP channel was rejected: {}", e.message)
            release(channel::close)
        }
    }
}
