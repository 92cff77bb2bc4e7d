package io.ibid.android.radio

import android.os.SystemClock
import io.ibid.android.log
import io.ibid.transports.DittoRadio.Problem

/** The backoff of one [operation] that Android may reject. Confined to the driver's thread. */
internal class Retry(private val thread: RadioThread, private val operation: String) {
    private var delayMs = DELAY_MIN_MS
    private var dueMs = 0L

    var problem: Problem? = null
        private set

    /** Returns null during the backoff, and if [start] throws. */
    fun <T : Any> attempt(start: () -> T): T? = try {
        if (thread.hasReached(dueMs)) start() else null
    } catch (e: Exception) {
        fail(e.message ?: e.toString())
        null
    }

    fun fail(cause: String) {
        log.debug("Android has refused {}: {}", operation, cause)
        problem = Problem(
            Problem.Kind.UNAVAILABLE,
            "Android has refused $operation: $cause.",
            "Ibid retries; if this lasts, close other apps that use the radio, or switch it off and on.",
        )
        dueMs = SystemClock.uptimeMillis() + delayMs
        delayMs = minOf(2 * delayMs, DELAY_MAX_MS)
        thread.submit()
    }

    fun reset() {
        problem = null
        delayMs = DELAY_MIN_MS
        dueMs = 0
    }

    private companion object {
        const val DELAY_MIN_MS = 2_000L
        const val DELAY_MAX_MS = 120_000L
    }
}
