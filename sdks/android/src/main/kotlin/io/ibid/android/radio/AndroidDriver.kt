package io.ibid.android.radio

import android.content.BroadcastReceiver
import android.content.Context
import android.content.Intent
import android.content.IntentFilter
import android.location.LocationManager
import io.ibid.transports.DittoRadio.Problem
import java.util.concurrent.CopyOnWriteArrayList
import java.util.concurrent.Semaphore

/**
 * What the radios of an app's databases share on one adapter. Whatever changes, [reconcile] compares what should run with what does, so
 * every problem heals in the same way. The thread starts with the first radio.
 *
 * @param stateAction the broadcast after which everything that the adapter has handed out is void
 */
internal abstract class AndroidDriver(val context: Context, threadName: String, private val stateAction: String) {
    val thread by lazy { RadioThread(threadName, ::reconcile) }
    val linkSlots = Semaphore(LINKS_MAX)
    protected val radios = CopyOnWriteArrayList<AndroidRadio>()
    private var receiver: Receiver? = null

    /** Why no radio can work now, if so. */
    protected abstract fun obstacle(): Problem?

    /** Runs what the radios share, and returns its problems. */
    protected open fun runShared(): List<Problem> = emptyList()

    protected open fun stopShared() = Unit

    protected fun add(radio: AndroidRadio) = radio.also { thread.submit { radios += radio } }

    fun remove(radio: AndroidRadio) = thread.submit { if (radios.remove(radio)) radio.suspend("the radio is closed") }

    /** Android has no broadcast for a granted permission. Any thread. */
    fun recheck() {
        if (radios.isNotEmpty()) thread.submit()
    }

    private fun reconcile() {
        if (radios.isEmpty()) {
            stopShared()
            receiver?.let { release { context.unregisterReceiver(it) } }
            receiver = null
            return
        }
        receiver = receiver ?: Receiver().apply { register() }
        val obstacle = obstacle()
        if (obstacle == null) {
            val shared = runShared()
            radios.forEach { it.report(shared + it.resume()) }
        } else {
            suspendAll(obstacle.cause())
            radios.forEach { it.report(listOf(obstacle)) }
        }
    }

    private fun suspendAll(cause: String) {
        stopShared()
        radios.forEach { it.suspend(cause) }
    }

    private inner class Receiver : BroadcastReceiver() {
        /** Only the system may send these broadcasts, so they need no flag about export. */
        fun register() {
            context.registerReceiver(this, IntentFilter(stateAction).apply { addAction(LocationManager.MODE_CHANGED_ACTION) }, null, thread)
        }

        /** The adapter may be on again by now, so its state does not tell whether it has been off. */
        override fun onReceive(context: Context, intent: Intent) {
            if (intent.action == stateAction) suspendAll("the adapter was switched off")
            thread.submit()
        }
    }

    companion object {
        /** The oldest phones allow seven Bluetooth links, and have no error for an eighth. Wi-Fi Aware may refuse a link sooner. */
        const val LINKS_MAX = 7
    }
}
