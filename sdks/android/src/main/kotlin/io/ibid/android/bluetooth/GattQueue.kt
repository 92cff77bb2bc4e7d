package io.ibid.android.bluetooth

import android.bluetooth.BluetoothGatt
import io.ibid.android.radio.await
import io.ibid.android.radio.translatingFailures
import java.io.IOException
import java.util.concurrent.CompletableFuture
import java.util.concurrent.locks.ReentrantLock
import kotlin.concurrent.withLock

/** The GATT calls of one connection. Android drops a call that begins before the callback of the last. Thread-safe. */
internal class GattQueue(private val timeoutMs: Long) {
    enum class Call(val description: String) {
        CONNECT("connecting by Bluetooth"),
        DISCOVER("discovering GATT services"),
        READ("reading a GATT characteristic"),
        MTU("requesting an MTU"),
        SUBSCRIBE("subscribing to a GATT characteristic"),
        SEND("sending over GATT"),
    }

    private class Pending(val call: Call, val result: CompletableFuture<ByteArray> = CompletableFuture())

    private val lock = ReentrantLock(true)

    @Volatile
    private var pending: Pending? = null

    @Volatile
    private var abortCause: String? = null

    /** Waits for the callback, and returns its value. [start] returns whether Android has accepted the call. */
    fun run(call: Call, start: () -> Boolean): ByteArray = lock.withLock {
        // A caller that was interrupted has left its call in flight.
        pending?.let { it.result.handle { _, _ -> }.await(it.call.description, timeoutMs) }
        val result = Pending(call).also { pending = it }.result
        try {
            abortCause?.let { throw IOException(it) }
            if (!translatingFailures(start)) throw IOException("Android has refused ${call.description}")
        } catch (e: IOException) {
            result.completeExceptionally(e)
        }
        result.await(call.description, timeoutMs)
    }

    fun complete(call: Call, status: Int, value: ByteArray? = null) {
        val result = pending?.takeIf { it.call == call }?.result ?: return
        // A congested link has queued the bytes.
        if (status == BluetoothGatt.GATT_SUCCESS || status == BluetoothGatt.GATT_CONNECTION_CONGESTED) {
            result.complete(value ?: ByteArray(0))
        } else {
            result.completeExceptionally(IOException("${call.description} failed with status $status"))
        }
    }

    /** Fails the call in flight, and all later ones. */
    fun abort(cause: String) {
        abortCause = cause
        pending?.result?.completeExceptionally(IOException(cause))
    }
}
