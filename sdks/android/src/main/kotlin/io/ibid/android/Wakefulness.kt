package io.ibid.android

import android.Manifest
import android.app.AlarmManager
import android.app.PendingIntent
import android.content.BroadcastReceiver
import android.content.Context
import android.content.Intent
import android.content.IntentFilter
import android.os.Build
import android.os.Handler
import android.os.Looper
import android.os.PowerManager
import android.os.SystemClock
import io.ibid.kotlin.transports.DittoSyncPermissions

/**
 * Keeps the processor awake for sync while the foreground service runs. That service alone lets the processor sleep, and Ibid's timers
 * count only the time awake. So a short wake lock is renewed for as long as there is work, and an alarm starts what a timer would have
 * started: redials, renewals, and the probes of silent links. Thread-safe.
 */
internal class Wakefulness(private val context: Context, private val onAlarm: () -> Unit) : BroadcastReceiver() {
    enum class Mode { OFF, FOR_WORK, ALWAYS }

    @Volatile
    private var mode = Mode.OFF

    @Volatile
    private var extensionDueMs = 0L

    /** When each piece of unfinished work stops counting. Guarded by this, like the next field. */
    private val deadlinesMs = mutableMapOf<Any, Long>()
    private var isRenewing = false
    private val handler by lazy { Handler(Looper.getMainLooper()) }

    private val alarms by lazy { context.getSystemService(AlarmManager::class.java) }
    private val alarm by lazy {
        PendingIntent.getBroadcast(context, 0, Intent(ACTION).setPackage(context.packageName), PendingIntent.FLAG_IMMUTABLE)
    }

    /** Null if the app has removed the permission from its manifest. */
    private val lock: PowerManager.WakeLock? by lazy {
        if (DittoSyncPermissions.isMissing(Manifest.permission.WAKE_LOCK, context)) {
            log.warn("Sync pauses while the screen is off: add the permission {} to the app's manifest", Manifest.permission.WAKE_LOCK)
            null
        } else {
            val power = context.getSystemService(PowerManager::class.java)
            power.newWakeLock(PowerManager.PARTIAL_WAKE_LOCK, "ibid:sync").apply { setReferenceCounted(false) }
        }
    }

    @Synchronized
    fun setMode(next: Mode) {
        if (next == mode) return
        if (mode == Mode.FOR_WORK) {
            alarms.cancel(alarm)
            context.unregisterReceiver(this)
        }
        if (mode != Mode.OFF) lock?.release()
        mode = Mode.OFF
        when (next) {
            Mode.OFF -> Unit
            Mode.ALWAYS -> lock?.acquire()
            Mode.FOR_WORK -> {
                val flags = if (Build.VERSION.SDK_INT >= EXPORT_FLAG_API) RECEIVER_NOT_EXPORTED else 0
                context.registerReceiver(this, IntentFilter(ACTION), flags)
                setAlarm()
                lock?.acquire(LINGER_MS)
            }
        }
        mode = next
    }

    /** Calls Android at most once a second, however much work there is. */
    fun onWork() {
        if (mode == Mode.FOR_WORK && SystemClock.elapsedRealtime() >= extensionDueMs) extend()
    }

    /** Keeps the processor awake until the returned action runs, but for at most [HOLD_MS]. */
    fun beginWork(): Runnable {
        if (mode != Mode.FOR_WORK) return Runnable {}
        val work = Any()
        synchronized(this) {
            deadlinesMs[work] = SystemClock.elapsedRealtime() + HOLD_MS
            if (!isRenewing) renew()
        }
        return Runnable {
            synchronized(this) { deadlinesMs.remove(work) }
        }
    }

    @Synchronized
    private fun renew() {
        val nowMs = SystemClock.elapsedRealtime()
        deadlinesMs.values.removeAll { it <= nowMs }
        isRenewing = mode == Mode.FOR_WORK && deadlinesMs.isNotEmpty()
        if (isRenewing) {
            extend()
            handler.postDelayed(::renew, EXTENSION_INTERVAL_MS)
        }
    }

    @Synchronized
    private fun extend() {
        extensionDueMs = SystemClock.elapsedRealtime() + EXTENSION_INTERVAL_MS
        if (mode == Mode.FOR_WORK) lock?.acquire(LINGER_MS)
    }

    /** Android keeps the processor awake only until this returns. */
    @Synchronized
    override fun onReceive(context: Context, intent: Intent) {
        if (mode != Mode.FOR_WORK) return
        extend()
        setAlarm()
        onAlarm()
    }

    private fun setAlarm() =
        alarms.setAndAllowWhileIdle(AlarmManager.ELAPSED_REALTIME_WAKEUP, SystemClock.elapsedRealtime() + ALARM_INTERVAL_MS, alarm)

    companion object {
        /** The longest hold for one piece of work. It outlasts the timeouts of a connection and of a probe. */
        const val HOLD_MS = 20_000L

        /** Bridges the gaps between the steps of sync, and the first backoff. Later backoffs exceed it, so an outage allows sleep. */
        const val LINGER_MS = 3_000L
        const val ALARM_INTERVAL_MS = 5 * 60_000L

        private const val EXTENSION_INTERVAL_MS = 1_000L
        private const val ACTION = "io.ibid.android.WAKE"
        private const val EXPORT_FLAG_API = 33
        private const val RECEIVER_NOT_EXPORTED = 4
    }
}
