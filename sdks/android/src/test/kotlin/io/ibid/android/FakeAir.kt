package io.ibid.android

import android.bluetooth.BluetoothManager
import android.content.BroadcastReceiver
import android.content.Context
import android.content.ContextWrapper
import android.content.Intent
import android.content.IntentFilter
import android.content.pm.PackageManager
import android.net.wifi.aware.WifiAwareManager
import android.os.Handler
import java.time.Duration
import java.util.concurrent.ConcurrentHashMap
import java.util.concurrent.CopyOnWriteArrayList
import java.util.concurrent.ScheduledThreadPoolExecutor
import java.util.concurrent.ThreadPoolExecutor
import java.util.concurrent.TimeUnit
import java.util.concurrent.atomic.AtomicInteger
import org.robolectric.shadow.api.Shadow
import org.robolectric.shadows.ShadowSystemClock

/**
 * Joins phones that are all in range. Robolectric's own shadows know one device and only record calls, so the fakes here replace them.
 * Android's uptime runs 200 times as fast, and the drivers keep their real intervals. This object's monitor guards all fakes.
 */
class FakeAir(private val app: Context) : AutoCloseable {
    private val mainThread = Thread.currentThread()
    private val binder = ScheduledThreadPoolExecutor(1, ThreadPoolExecutor.DiscardPolicy())
    private val ids = AtomicInteger()
    val phones = CopyOnWriteArrayList<FakePhone>()

    /** The violations of Android's rules. A real phone would fail on them, often without an error. */
    val violations = CopyOnWriteArrayList<String>()

    init {
        binder.scheduleWithFixedDelay({ callBack(::tick) }, 5, 5, TimeUnit.MILLISECONDS)
    }

    fun addPhone() = FakePhone(app, this).also(phones::add)

    fun nextId() = ids.incrementAndGet()

    fun nextAddress() = nextId().let { "40:00:00:00:%02X:%02X".format(it / 256, it % 256) }

    fun expect(isKept: Boolean, rule: String) {
        if (!isKept) violations += rule
    }

    /** A driver's call to Android. */
    fun <T> call(body: () -> T): T {
        expect(Thread.currentThread() !== mainThread, "no call on the main thread")
        return synchronized(this, body)
    }

    fun callBack(callback: () -> Unit) = binder.execute { runCatching(callback).onFailure { violations += it.stackTraceToString() } }

    private fun tick() {
        ShadowSystemClock.advanceBy(Duration.ofSeconds(1))
        call { phones.forEach { it.adapter.scanner.listen() } }
    }

    override fun close() {
        binder.shutdownNow()
        check(binder.awaitTermination(5, TimeUnit.MINUTES))
    }
}

/** The app's Context on one phone. */
class FakePhone(app: Context, val air: FakeAir) : ContextWrapper(app) {
    private val receivers = ConcurrentHashMap<BroadcastReceiver, Pair<IntentFilter, Handler>>()
    val denied: MutableSet<String> = ConcurrentHashMap.newKeySet()
    val bluetooth = create<BluetoothManager, FakeBluetooth>()
    val adapter = bluetooth.radio
    val aware = create<WifiAwareManager, FakeAware>()
    val held get() = adapter.held + aware.sessions.values + aware.clients + receivers.keys

    inline fun <reified R : Any, F : Fake<R>> create(): F {
        val real = Shadow.newInstanceOf(R::class.java)
        return Shadow.extract<F>(real).also {
            it.real = real
            it.phone = this
        }
    }

    fun broadcast(action: String) = receivers.forEach { receiver, (filter, handler) ->
        if (filter.hasAction(action)) handler.post { receiver.onReceive(this, Intent(action)) }
    }

    override fun getSystemService(name: String): Any? = when (name) {
        BLUETOOTH_SERVICE -> bluetooth.real
        WIFI_AWARE_SERVICE -> aware.real
        else -> super.getSystemService(name)
    }

    override fun checkSelfPermission(permission: String) =
        if (permission.substringAfterLast('.') in denied) PackageManager.PERMISSION_DENIED else PackageManager.PERMISSION_GRANTED

    override fun registerReceiver(receiver: BroadcastReceiver, filter: IntentFilter, permission: String?, handler: Handler): Intent? {
        receivers[receiver] = filter to handler
        return null
    }

    override fun unregisterReceiver(receiver: BroadcastReceiver) {
        receivers -= receiver
    }
}

/** The shadow of an object that belongs to one phone. */
abstract class Fake<R : Any> {
    lateinit var real: R
    lateinit var phone: FakePhone
    val air get() = phone.air
}
