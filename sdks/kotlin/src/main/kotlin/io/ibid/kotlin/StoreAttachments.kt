package io.ibid.kotlin

import io.ibid.kotlin.serialization.plainMapOf
import java.io.FilterInputStream
import java.io.InputStream
import java.io.InterruptedIOException
import java.util.concurrent.CompletableFuture
import kotlin.coroutines.CoroutineContext
import kotlinx.coroutines.channels.Channel
import kotlinx.coroutines.currentCoroutineContext
import kotlinx.coroutines.ensureActive
import kotlinx.coroutines.future.await
import kotlinx.coroutines.isActive

/** Creates and fetches attachments, and releases those whose caller was cancelled. */
internal class StoreAttachments(private val bridge: Bridge) {
    private val store = bridge.ditto.getStore()

    suspend fun create(stream: InputStream, metadata: Map<*, *>?): DittoAttachment {
        val strings = strings(metadata)
        val content = CancellableStream(stream, currentCoroutineContext())
        val created = bridge.await(abandon = { it.thenAccept(io.ibid.DittoAttachment::close) }) {
            store.newAttachment(content, strings).whenComplete { _, failure -> if (failure != null) stream.close() }
        }
        return DittoAttachment(created)
    }

    fun createBlocking(
        metadata: Map<*, *>?,
        create: io.ibid.DittoBlockingStore.(Map<String, Any?>?) -> io.ibid.DittoAttachment,
    ): DittoAttachment {
        bridge.checkOpen()
        return DittoAttachment(offMainThread { bridge.ditto.store.create(strings(metadata)) })
    }

    suspend fun fetch(token: DittoAttachmentToken, onProgress: (suspend (ULong, ULong) -> Unit)?): DittoAttachmentFetchResult {
        val progress = Channel<ULong>(Channel.CONFLATED)
        val fetch = bridge.await(abandon = { it.thenAccept(::abandon) }) {
            val started = store.fetchAttachment(token.delegate) { downloaded, _ -> progress.trySend(downloaded.toLong().toULong()) }
            CompletableFuture.completedFuture(started.toCompletableFuture())
        }
        fetch.whenComplete { _, _ -> progress.close() }
        try {
            for (downloaded in progress) onProgress?.invoke(downloaded, token.len)
            val completed = translating { fetch.await() }.asCompleted() ?: return DittoAttachmentFetchResult.Deleted
            currentCoroutineContext().ensureActive()
            return DittoAttachmentFetchResult.Completed(DittoAttachment(completed.attachment))
        } catch (failure: Throwable) {
            abandon(fetch)
            throw failure
        }
    }

    private fun abandon(fetch: CompletableFuture<io.ibid.DittoAttachmentFetchResult>) {
        fetch.cancel(false)
        fetch.thenAcceptAsync({ it.asCompleted()?.attachment?.close() }, workers)
    }

    private fun strings(metadata: Map<*, *>?) = metadata?.let(::plainMapOf)?.onEach { (name, value) ->
        require(value is String) { "The metadata of an attachment must be strings, but \"$name\" is not" }
    }

    private class CancellableStream(stream: InputStream, private val caller: CoroutineContext) : FilterInputStream(stream) {
        override fun read(buffer: ByteArray, offset: Int, length: Int): Int {
            if (!caller.isActive) throw InterruptedIOException("the caller was cancelled")
            return super.read(buffer, offset, length)
        }
    }
}
