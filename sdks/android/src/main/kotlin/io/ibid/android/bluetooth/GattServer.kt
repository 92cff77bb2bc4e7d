package io.ibid.android.bluetooth

import android.bluetooth.BluetoothDevice
import android.bluetooth.BluetoothGatt
import android.bluetooth.BluetoothGattCharacteristic
import android.bluetooth.BluetoothGattCharacteristic.PERMISSION_READ
import android.bluetooth.BluetoothGattCharacteristic.PERMISSION_WRITE
import android.bluetooth.BluetoothGattCharacteristic.PROPERTY_NOTIFY
import android.bluetooth.BluetoothGattCharacteristic.PROPERTY_READ
import android.bluetooth.BluetoothGattCharacteristic.PROPERTY_WRITE_NO_RESPONSE
import android.bluetooth.BluetoothGattDescriptor
import android.bluetooth.BluetoothGattServerCallback
import android.bluetooth.BluetoothGattService
import android.bluetooth.BluetoothProfile
import android.os.SystemClock
import io.ibid.android.log
import io.ibid.android.radio.Link
import io.ibid.android.radio.Links
import io.ibid.android.radio.release
import io.ibid.peer.radio.gatt.GattProfile
import io.ibid.peer.radio.gatt.GattStream
import io.ibid.transports.DittoByteStream
import java.io.IOException
import java.util.UUID
import java.util.concurrent.ConcurrentHashMap

/**
 * One database's GATT service, and the streams that diallers open on it. No attribute asks for encryption, so Android never pairs.
 * Thread-safe. Android makes one callback at a time, on binder threads.
 */
internal class GattServer(
    private val driver: BluetoothDriver,
    private val links: Links,
    private val onAccepted: (DittoByteStream) -> Unit,
    private val info: () -> ByteArray,
) {
    sealed interface Phase

    class Adding(val deadlineMs: Long) : Phase

    data object Serving : Phase

    class Refused(val status: Int) : Phase

    /** Confined to the driver's thread. */
    var phase: Phase
        private set

    @Volatile
    private var isClosing = false
    private val streams = ConcurrentHashMap<Notifications, GattStream>()
    private val outgoing = BluetoothGattCharacteristic(GattProfile.STREAM, PROPERTY_WRITE_NO_RESPONSE or PROPERTY_NOTIFY, PERMISSION_WRITE)
    private val server = checkNotNull(driver.manager.openGattServer(driver.context, Callback())) { "the adapter has no room for another" }

    init {
        val service = BluetoothGattService(GattProfile.SERVICE, BluetoothGattService.SERVICE_TYPE_PRIMARY)
        outgoing.addDescriptor(BluetoothGattDescriptor(SUBSCRIPTION, PERMISSION_READ or PERMISSION_WRITE))
        service.addCharacteristic(BluetoothGattCharacteristic(GattProfile.INFO, PROPERTY_READ, PERMISSION_READ))
        service.addCharacteristic(outgoing)
        runCatching { check(server.addService(service)) { "addService failed" } }.onFailure { close() }.getOrThrow()
        phase = Adding(SystemClock.uptimeMillis() + driver.timeoutMs)
    }

    /**
     * Closes the service. A server cannot end a dialler's connection, so it stays until its streams have notified their
     * diallers of their end.
     */
    fun close() {
        isClosing = true
        if (streams.isEmpty()) synchronized(this) { release(server::close) }
    }

    private fun streamsOf(device: BluetoothDevice) = streams.filterKeys { it.device == device }

    private fun receive(device: BluetoothDevice, piece: ByteArray) {
        val known = streamsOf(device)
        known.values.forEach { it.receive(piece) }
        val carrier = Notifications(device, known.keys.firstOrNull()?.queue ?: GattQueue(driver.timeoutMs))
        val stream = GattStream.accept(piece, carrier) ?: return
        if (isClosing || streams.size >= STREAMS_MAX) return
        streams[carrier] = stream
        try {
            links.open { link ->
                carrier.connection.onEnd(link::end)
                link.onEnd(stream::fail)
                onAccepted(DittoByteStream(stream.input(), stream.output()))
            }
        } catch (e: IOException) {
            log.debug("A GATT stream was rejected: {}", e.message)
            stream.close()
        }
    }

    /** The streams to one device share a [queue], because Android's callback names only the device. */
    private inner class Notifications(val device: BluetoothDevice, val queue: GattQueue) : GattStream.Carrier {
        val connection = Link()

        override fun send(piece: ByteArray) {
            queue.run(GattQueue.Call.SEND) {
                synchronized(outgoing) {
                    outgoing.value = piece
                    server.notifyCharacteristicChanged(device, outgoing, false)
                }
            }
        }

        override fun disconnect() {
            streams.remove(this)
            connection.end(Link.CLOSED)
            if (isClosing) close()
        }
    }

    private inner class Callback : BluetoothGattServerCallback() {
        override fun onServiceAdded(status: Int, service: BluetoothGattService?) = driver.thread.submit {
            phase = if (status == BluetoothGatt.GATT_SUCCESS) Serving else Refused(status)
        }

        override fun onConnectionStateChange(device: BluetoothDevice, status: Int, state: Int) {
            if (state != BluetoothProfile.STATE_DISCONNECTED) return
            val cause = "the Bluetooth connection has ended with status $status"
            for ((carrier, stream) in streamsOf(device)) {
                streams.remove(carrier)
                carrier.queue.abort(cause)
                stream.fail(cause)
            }
        }

        override fun onNotificationSent(device: BluetoothDevice, status: Int) {
            streamsOf(device).keys.firstOrNull()?.queue?.complete(GattQueue.Call.SEND, status)
        }

        override fun onCharacteristicReadRequest(device: BluetoothDevice, request: Int, offset: Int, read: BluetoothGattCharacteristic) =
            respondToRead(device, request, offset, info())

        override fun onDescriptorReadRequest(device: BluetoothDevice, request: Int, offset: Int, read: BluetoothGattDescriptor) =
            respondToRead(device, request, offset, byteArrayOf(if (streamsOf(device).isEmpty()) 0 else 1, 0))

        override fun onCharacteristicWriteRequest(
            device: BluetoothDevice,
            request: Int,
            written: BluetoothGattCharacteristic,
            isPrepared: Boolean,
            needsResponse: Boolean,
            offset: Int,
            value: ByteArray?,
        ) {
            if (needsResponse) respondToWrite(device, request, isPrepared)
            if (!isPrepared && value != null) receive(device, value)
        }

        override fun onDescriptorWriteRequest(
            device: BluetoothDevice,
            request: Int,
            written: BluetoothGattDescriptor,
            isPrepared: Boolean,
            needsResponse: Boolean,
            offset: Int,
            value: ByteArray?,
        ) {
            if (needsResponse) respondToWrite(device, request, isPrepared)
        }

        override fun onExecuteWrite(device: BluetoothDevice, request: Int, executes: Boolean) =
            respondToWrite(device, request, isPrepared = true)

        private fun respondToRead(device: BluetoothDevice, request: Int, offset: Int, value: ByteArray) {
            val status = if (offset > value.size) BluetoothGatt.GATT_INVALID_OFFSET else BluetoothGatt.GATT_SUCCESS
            server.sendResponse(device, request, status, offset, value.drop(offset).toByteArray())
        }

        private fun respondToWrite(device: BluetoothDevice, request: Int, isPrepared: Boolean) {
            val status = if (isPrepared) BluetoothGatt.GATT_REQUEST_NOT_SUPPORTED else BluetoothGatt.GATT_SUCCESS
            server.sendResponse(device, request, status, 0, ByteArray(0))
        }
    }

    companion object {
        /** Bluetooth's Client Characteristic Configuration descriptor. */
        val SUBSCRIPTION: UUID = UUID.fromString("00002902-0000-1000-8000-00805f9b34fb")

        /** Includes rejected streams, each of which has a thread until its dialler is notified. */
        private const val STREAMS_MAX = 16
    }
}
