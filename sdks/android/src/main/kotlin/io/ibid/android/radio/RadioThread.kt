package io.ibid.android.radio

import android.os.Handler
import android.os.HandlerThread
import android.os.Message
import android.os.SystemClock
import io.ibid.android.log
import io.ibid.peer.platform.Threads

/**
 * The thread that owns a driver's state. Each reconciliation schedules the timers that it needs again, so an idle
 * driver has none.
 */
internal class RadioThread(name: String, private val reconcile: () -> Unit) : Handler(HandlerThread(name).apply { start() }.looper) {
    /** Runs the [change] on this thread, and then reconciles. */
    fun submit(change: () -> Unit = {}) {
        post {
            sendEmptyMessage(RECONCILE)
            change()
        }
    }

    /** Returns whether that uptime has been reached. If not, the driver reconciles again at that time. */
    fun hasReached(uptimeMs: Long): Boolean {
        if (SystemClock.uptimeMillis() >= uptimeMs) return true
        sendEmptyMessageAtTime(RECONCILE, uptimeMs)
        return false
    }

    override fun handleMessage(message: Message) {
        removeMessages(RECONCILE)
        reconcile()
    }

    /** An uncaught exception would end the app, which can sync without a radio. */
    override fun dispatchMessage(message: Message) {
        try {
            super.dispatchMessage(message)
        } catch (e: RuntimeException) {
            log.warn("A call of {} to Android failed, and will be retried", looper.thread.name, e)
            sendEmptyMessageDelayed(RECONCILE, RETRY_MS)
        }
    }

    private companion object {
        const val RECONCILE = 1
        const val RETRY_MS = 60_000L
    }
}

/** Android's calls throw once their adapter is off, and the resource has then gone with it. */
internal fun release(resource: () -> Unit) {
    try {
        resource()
    } catch (e: Exception) {
        log.debug("Releasing a resource of a radio failed: {}", e.toString())
    }
}

internal fun startThread(name: String, task: Runnable) = Threads.start(name, task)
