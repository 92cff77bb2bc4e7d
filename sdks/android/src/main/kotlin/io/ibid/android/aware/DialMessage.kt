package io.ibid.android.aware

import android.net.wifi.aware.DiscoverySession
import android.net.wifi.aware.PeerHandle
import java.nio.ByteBuffer

/**
 * Sets up a connection, in a way that works from API 26 on. Messages may be lost or repeated, so the dialler repeats its [Request], and the
 * listener responds to each with its latest state. On the wire: one byte of kind, the dial's random id in four, and the fields.
 */
internal sealed class DialMessage(private val kind: Byte, val dial: Int) {
    class Request(dial: Int) : DialMessage(REQUEST, dial)

    /** The listener has requested its end of the data path, which must come first. */
    class Ready(dial: Int) : DialMessage(READY, dial)

    /** The listener waits at this [port] (two bytes) of this IP [address] (the rest). */
    class Listening(dial: Int, val port: Int, val address: ByteArray) : DialMessage(LISTENING, dial)

    class Rejected(dial: Int) : DialMessage(REJECTED, dial)

    fun send(session: DiscoverySession, peer: PeerHandle) {
        val bytes = ByteBuffer.allocate(if (this is Listening) LISTENING_BYTES + address.size else HEADER_BYTES).put(kind).putInt(dial)
        if (this is Listening) bytes.putShort(port.toShort()).put(address)
        session.sendMessage(peer, 0, bytes.array())
    }

    companion object {
        private const val REQUEST: Byte = 1
        private const val READY: Byte = 2
        private const val LISTENING: Byte = 3
        private const val REJECTED: Byte = 4
        private const val HEADER_BYTES = 5
        private const val LISTENING_BYTES = HEADER_BYTES + 2

        /** Returns null for a short or unknown message. */
        fun parse(bytes: ByteArray): DialMessage? {
            if (bytes.size < if (bytes.firstOrNull() == LISTENING) LISTENING_BYTES else HEADER_BYTES) return null
            val fields = ByteBuffer.wrap(bytes)
            return when (fields.get()) {
                REQUEST -> Request(fields.getInt())
                READY -> Ready(fields.getInt())
                LISTENING -> Listening(fields.getInt(), fields.getChar().code, ByteArray(fields.remaining()).also { fields.get(it) })
                REJECTED -> Rejected(fields.getInt())
                else -> null
            }
        }
    }
}
