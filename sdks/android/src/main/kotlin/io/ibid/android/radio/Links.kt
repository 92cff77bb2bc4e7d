package io.ibid.android.radio

import java.io.IOException
import java.util.concurrent.Semaphore

/** The links of one radio, each of which takes one of its adapter's [slots]. Thread-safe. */
internal class Links(private val slots: Semaphore, private val onEmpty: () -> Unit) {
    private val open = mutableSetOf<Link>()
    private var refusal: String? = "the radio has not started"

    val isEmpty @Synchronized get() = open.isEmpty()

    @Synchronized
    fun allow() {
        refusal = null
    }

    /** Ends all links, and rejects new ones until [allow]. */
    fun endAll(cause: String) = synchronized(this) {
        refusal = cause
        open.toList()
    }.forEach { it.end(cause) }

    /** Runs the [setup] of a new link, which ends if that fails. Every failure is an [IOException]. */
    fun <T> open(setup: (Link) -> T): T {
        val link = add()
        try {
            return translatingFailures { setup(link) }
        } catch (e: IOException) {
            link.end(e.message.orEmpty())
            throw e
        }
    }

    @Synchronized
    private fun add(): Link {
        refusal?.let { throw IOException(it) }
        if (!slots.tryAcquire()) throw IOException("the adapter has no room for another link")
        return Link().also { link ->
            open += link
            link.onEnd { remove(link) }
        }
    }

    @Synchronized
    private fun remove(link: Link) {
        open -= link
        slots.release()
        if (open.isEmpty()) onEmpty()
    }
}
