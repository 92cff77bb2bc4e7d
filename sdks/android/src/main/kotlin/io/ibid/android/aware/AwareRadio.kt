package io.ibid.android.aware

import android.net.wifi.aware.AttachCallback
import android.net.wifi.aware.WifiAwareSession
import io.ibid.android.radio.AndroidRadio
import io.ibid.android.radio.Link
import io.ibid.android.radio.Retry
import io.ibid.android.radio.release
import io.ibid.transports.DittoRadio
import io.ibid.transports.DittoRadio.Problem
import io.ibid.transports.DittoRadio.ScanMode

/** One database's attachment to Wi-Fi Aware, from its first advertisement or scan on. */
internal class AwareRadio(private val driver: AwareDriver, listener: DittoRadio.Listener) : AndroidRadio(driver, listener) {
    private val retry = Retry(driver.thread, "a Wi-Fi Aware session")
    private val publisher = Publisher(driver, links, listener::onAccepted)
    private val subscriber = Subscriber(driver, links) { handle, seen -> if (scanMode != ScanMode.OFF) listener.onSeen(handle, seen, 0) }
    private var attachment: Attachment? = null

    override fun run(): List<Problem> {
        if (attachment == null && (advertisement.isNotEmpty() || scanMode != ScanMode.OFF)) {
            attachment = retry.attempt { Attachment().also { checkNotNull(driver.manager).attach(it, driver.thread) } }
        }
        attachment?.session?.let {
            publisher.reconcile(it, advertisement)
            subscriber.reconcile(it, scanMode)
        }
        return listOfNotNull(retry.problem, publisher.retry.problem, subscriber.retry.problem)
    }

    override fun stop() {
        detach()
        retry.reset()
    }

    override fun connect(handle: String, link: Link) = subscriber.dial(handle, link)

    private fun detach() {
        publisher.stop()
        subscriber.stop()
        attachment?.session?.let { release(it::close) }
        attachment = null
    }

    private inner class Attachment : AttachCallback() {
        var session: WifiAwareSession? = null

        override fun onAttached(attached: WifiAwareSession) = driver.thread.submit {
            session = attached
            if (attachment === this) retry.reset() else release(attached::close)
        }

        override fun onAttachFailed() = fail("attaching failed")

        /** Overrides a method of API 33. */
        @Suppress("unused")
        fun onAwareSessionTerminated() = fail("the system has ended it")

        private fun fail(cause: String) = driver.thread.submit {
            if (attachment === this) {
                detach()
                retry.fail(cause)
            }
        }
    }
}
