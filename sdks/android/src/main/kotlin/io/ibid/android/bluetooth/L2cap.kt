package io.ibid.android.bluetooth

import android.bluetooth.BluetoothAdapter
import android.bluetooth.BluetoothDevice
import android.bluetooth.BluetoothServerSocket
import android.bluetooth.BluetoothSocket
import android.os.Build
import io.ibid.android.radio.Link
import io.ibid.android.radio.translatingFailures
import io.ibid.transports.DittoByteStream
import java.io.FilterInputStream
import java.io.FilterOutputStream

/** L2CAP channels without pairing. This module compiles against API 26, so it calls three public methods of API 29 by name. */
internal object L2cap {
    private const val FIRST_API = 29

    /** A reader gets no byte of a packet before its last, and Android would make packets of up to 64 kB. */
    private const val PACKET_BYTES = 1_000

    val isSupported get() = Build.VERSION.SDK_INT >= FIRST_API

    fun listen(adapter: BluetoothAdapter) = call(adapter, "listenUsingInsecureL2capChannel") as BluetoothServerSocket

    fun psmOf(socket: BluetoothServerSocket) = call(socket, "getPsm") as Int

    fun newSocket(device: BluetoothDevice, psm: Int) = call(device, "createInsecureL2capChannel", psm) as BluetoothSocket

    fun streamOf(socket: BluetoothSocket, link: Link, onReceived: () -> Unit = {}): DittoByteStream = link.streamOf(
        object : FilterInputStream(socket.inputStream) {
            override fun read() = super.read().also { if (it >= 0) onReceived() }

            override fun read(bytes: ByteArray, offset: Int, length: Int) = super.read(bytes, offset, length).also {
                if (it >
                    0
                ) {
                    onReceived()
                }
            }
        },
        object : FilterOutputStream(socket.outputStream) {
            override fun write(bytes: ByteArray, offset: Int, length: Int) {
                for (sent in 0 until length step PACKET_BYTES) out.write(bytes, offset + sent, minOf(PACKET_BYTES, length - sent))
            }
        },
    )

    private fun call(target: Any, method: String, vararg arguments: Int): Any? = translatingFailures {
        target.javaClass.getMethod(method, *Array(arguments.size) { Integer.TYPE }).invoke(target, *arguments.toTypedArray())
    }
}
