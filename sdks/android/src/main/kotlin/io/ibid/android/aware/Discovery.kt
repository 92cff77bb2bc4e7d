package io.ibid.android.aware

import android.net.wifi.aware.DiscoverySession
import android.net.wifi.aware.DiscoverySessionCallback
import android.net.wifi.aware.PeerHandle
import android.net.wifi.aware.PublishDiscoverySession
import android.net.wifi.aware.SubscribeDiscoverySession
import io.ibid.android.radio.RadioThread
import io.ibid.android.radio.Retry
import io.ibid.android.radio.release

/**
 * The lifecycle of one publish or subscribe session. Confined to the driver's thread, but any thread may read the
 * [session].
 */
internal abstract class Discovery(private val thread: RadioThread, private val retry: Retry) : DiscoverySessionCallback() {
    private sealed interface Phase

    private data object Starting : Phase

    private class Running(val session: DiscoverySession) : Phase

    private data object Ended : Phase

    @Volatile
    private var phase: Phase = Starting

    val session get() = (phase as? Running)?.session
    val hasEnded get() = phase == Ended

    protected abstract fun onMessage(session: DiscoverySession, peer: PeerHandle, message: DialMessage)

    fun end() {
        session?.let { release(it::close) }
        phase = Ended
    }

    override fun onPublishStarted(session: PublishDiscoverySession) = onStarted(session)

    override fun onSubscribeStarted(session: SubscribeDiscoverySession) = onStarted(session)

    override fun onSessionConfigFailed() = fail("the adapter has no room for it, or has failed")

    override fun onSessionTerminated() = fail("the system has ended it")

    override fun onMessageReceived(peer: PeerHandle, bytes: ByteArray?) {
        val message = bytes?.let(DialMessage::parse) ?: return
        thread.post { session?.let { onMessage(it, peer, message) } }
    }

    private fun onStarted(started: DiscoverySession) = thread.submit {
        if (hasEnded) {
            release(started::close)
        } else {
            phase = Running(started)
            retry.reset()
        }
    }

    private fun fail(cause: String) = thread.submit {
        if (!hasEnded) retry.fail(cause)
        end()
    }
}
