package io.ibid.android.aware

import android.net.Network
import io.ibid.android.log
import io.ibid.android.radio.Link
import io.ibid.android.radio.NoResponseException
import io.ibid.android.radio.await
import io.ibid.transports.DittoByteStream
import java.io.IOException
import java.net.Inet6Address
import java.net.InetAddress
import java.net.InetSocketAddress
import java.net.NetworkInterface
import java.net.ServerSocket
import java.net.Socket
import java.util.concurrent.CompletableFuture

/** The TCP connection of one [link] on an [AwareNetwork]. Its methods block. */
internal class DataPath(private val driver: AwareDriver, private val link: Link, private val established: CompletableFuture<Established>) {
    class Established(val network: Network, val interfaceName: String, val ownAddress: InetAddress) {
        /** A link-local address is valid only with its interface. */
        fun scoped(address: ByteArray): InetAddress {
            val plain = InetAddress.getByAddress(address)
            if (plain !is Inet6Address || !plain.isLinkLocalAddress) return plain
            val device = NetworkInterface.getByName(interfaceName) ?: throw IOException("the interface $interfaceName is missing")
            return Inet6Address.getByAddress(null, address, device.index)
        }
    }

    /** Accepts one connection, on a new port that no other network can reach. */
    fun accept(onListening: (port: Int, address: ByteArray) -> Unit): DittoByteStream {
        val path = awaitPath()
        return link.own(retrying { ServerSocket(0, 1, path.scoped(path.ownAddress.address)) }).use { server ->
            server.soTimeout = 2 * driver.timeoutMs.toInt() // the dialler may have yet to join the network
            onListening(server.localPort, path.ownAddress.address)
            streamOf(link.own(server.accept()))
        }
    }

    /** Connects to the [address]. Any device may have sent it, so it must be on the data path. */
    fun connect(port: Int, address: ByteArray): DittoByteStream {
        val path = awaitPath()
        val remote = retrying { path.scoped(address) }
        val isOnPath = if (path.ownAddress.isLinkLocalAddress) {
            remote is Inet6Address && remote.isLinkLocalAddress
        } else {
            remote ==
                path.ownAddress
        }
        if (!isOnPath) throw IOException("the remote device has named an address outside the Wi-Fi Aware data path")
        return retrying {
            val socket = link.own(Socket()).also { path.network.bindSocket(it) }
            link.awaitBlocking("connecting over Wi-Fi Aware", driver.timeoutMs) { socket.connect(InetSocketAddress(remote, port)) }
            streamOf(socket)
        }
    }

    private fun awaitPath() = established.await("setting up the Wi-Fi Aware data path", driver.timeoutMs)

    private fun streamOf(socket: Socket): DittoByteStream {
        socket.tcpNoDelay = true
        socket.sendBufferSize = SEND_BUFFER_BYTES
        return link.streamOf(socket.getInputStream(), socket.getOutputStream())
    }

    /** A new IPv6 address is unusable for up to two seconds, while the kernel looks for a duplicate. */
    private fun <T> retrying(call: () -> T): T {
        repeat(RETRIES) {
            try {
                return call()
            } catch (e: IOException) {
                if (e is NoResponseException) throw e
                log.debug("A Wi-Fi Aware data path is not usable yet: {}", e.message)
                link.pause(RETRY_MS)
            }
        }
        return call()
    }

    private companion object {
        const val RETRIES = 8
        const val RETRY_MS = 500L

        /** An edit cannot overtake buffered bytes, and the kernel would buffer megabytes. */
        const val SEND_BUFFER_BYTES = 256 * 1024
    }
}
