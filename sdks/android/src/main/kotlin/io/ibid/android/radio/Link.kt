package io.ibid.android.radio

import io.ibid.transports.DittoByteStream
import java.io.FilterInputStream
import java.io.FilterOutputStream
import java.io.IOException
import java.io.InputStream
import java.io.InterruptedIOException
import java.io.OutputStream
import java.util.concurrent.CompletableFuture
import java.util.concurrent.ExecutionException
import java.util.concurrent.TimeUnit
import java.util.concurrent.TimeoutException

/**
 * Owns the Android resources of one connection, from the first call of its setup, and releases them however it ends.
 * Thread-safe.
 */
internal class Link {
    private val ended = CompletableFuture<String>()

    /** Runs at once if the link has ended. */
    fun onEnd(action: (cause: String) -> Unit) {
        ended.thenAccept { release { action(it) } }
    }

    fun <T : AutoCloseable> own(resource: T) = resource.also { onEnd { resource.close() } }

    fun end(cause: String) {
        ended.complete(cause)
    }

    /** Returns a future for an event of the setup, which fails when the link ends. */
    fun <T> newEvent() = CompletableFuture<T>().apply { onEnd { completeExceptionally(IOException(it)) } }

    fun pause(durationMs: Long) {
        ended.poll(durationMs)?.let { throw IOException(it) }
    }

    /** Waits for a call that ignores interrupts. The link must own a socket whose closing ends that call. */
    fun awaitBlocking(operation: String, timeoutMs: Long, call: () -> Unit) {
        val done = newEvent<Unit>()
        startThread("ibid-radio-connect") { runCatching(call).fold(done::complete, done::completeExceptionally) }
        done.await(operation, timeoutMs)
    }

    /** Closing either direction of the result ends the link. */
    fun streamOf(input: InputStream, output: OutputStream) = DittoByteStream(
        object : FilterInputStream(input) {
            override fun close() = end(CLOSED)
        },
        object : FilterOutputStream(output) {
            override fun write(bytes: ByteArray, offset: Int, length: Int) = output.write(bytes, offset, length)

            override fun close() = end(CLOSED)
        },
    )

    companion object {
        const val CLOSED = "the link is closed"
    }
}

/** Android has not responded in time. */
internal class NoResponseException(message: String) : IOException(message)

internal fun <T : Any> CompletableFuture<T>.await(operation: String, timeoutMs: Long): T =
    poll(timeoutMs) ?: throw NoResponseException("$operation has timed out after $timeoutMs ms")

/** Returns null after the timeout. */
internal fun <T : Any> CompletableFuture<T>.poll(timeoutMs: Long): T? = try {
    translatingFailures { get(timeoutMs, TimeUnit.MILLISECONDS) }
} catch (_: TimeoutException) {
    null
}

/** Android throws unchecked exceptions for a missing permission or a stopped service, where a stream's user expects an [IOException]. */
internal fun <T> translatingFailures(call: () -> T): T = try {
    call()
} catch (_: InterruptedException) {
    Thread.currentThread().interrupt()
    throw InterruptedIOException("waiting for the radio was interrupted")
} catch (e: ExecutionException) {
    throw IOException(e.cause?.message, e.cause)
} catch (e: ReflectiveOperationException) {
    throw IOException("Android has refused a call: ${e.cause ?: e}", e)
} catch (e: RuntimeException) {
    throw IOException("Android has refused a call: $e", e)
}
