package io.ibid.kotlin

import io.ibid.kotlin.serialization.AttachmentTokenSerializer
import io.ibid.kotlin.serialization.DittoCborSerializable
import io.ibid.kotlin.serialization.cborOf
import io.ibid.kotlin.serialization.plainMapOf
import java.io.InputStream
import kotlinx.serialization.Serializable

/**
 * An attachment whose data is on this device. The data is kept while this object is open, or a document holds its
 * token.
 */
class DittoAttachment internal constructor(private val delegate: io.ibid.DittoAttachment) : DittoResource {
    val token: DittoAttachmentToken = DittoAttachmentToken(delegate.token)
    val id: String get() = token.id
    val len: ULong get() = token.len
    val metadata: DittoCborSerializable.Dictionary get() = token.metadata

    /** Reads all the data while the caller waits. */
    fun getData(): ByteArray = offMainThread { delegate.data }

    /** Returns a stream of the data, which the caller must close. It reads the disk on the thread that reads it. */
    fun getInputStream(): InputStream = offMainThread { delegate.inputStream }

    /** Writes the data to a new file while the caller waits. */
    fun copyToPath(path: String): Unit = offMainThread { delegate.copyToPath(path) }

    override fun close(): Unit = offMainThread(delegate::close)
}

/**
 * The reference that a document holds in place of an attachment's data. A `@Serializable` class can have it as a
 * property.
 */
@Serializable(with = AttachmentTokenSerializer::class)
class DittoAttachmentToken internal constructor(internal val delegate: io.ibid.DittoAttachmentToken) {
    /** A hash of the data. */
    val id: String get() = delegate.id

    /** The length of the data in bytes. */
    val len: ULong get() = delegate.length.toLong().toULong()
    val metadata: DittoCborSerializable.Dictionary get() = cborOf(delegate.metadata).dictionary

    internal val plain: Map<String, Any?> get() = mapOf("id" to id, "len" to len.toLong(), "metadata" to delegate.metadata.toMap())

    override fun equals(other: Any?): Boolean = other is DittoAttachmentToken && delegate == other.delegate

    override fun hashCode(): Int = delegate.hashCode()

    override fun toString(): String = delegate.toString()

    companion object {
        internal fun of(fields: Map<*, *>) = DittoAttachmentToken(translating { io.ibid.DittoAttachmentToken.of(plainMapOf(fields)) })

        internal fun ofOrNull(fields: Map<*, *>) =
            io.ibid.serialization.DittoCborSerializable.from(plainMapOf(fields)).asAttachmentTokenOrNull()?.let(::DittoAttachmentToken)
    }
}

/** An event of [DittoStore.observeAttachment]: [Progress], or a [DittoAttachmentFetchResult]. */
sealed interface DittoAttachmentFetchEvent {
    data class Progress(val downloadedBytes: ULong, val totalBytes: ULong) : DittoAttachmentFetchEvent
}

/** How a fetch has ended. */
sealed class DittoAttachmentFetchResult : DittoAttachmentFetchEvent {
    /** The data is on this device. The receiver closes the [attachment]. */
    class Completed(val attachment: DittoAttachment) : DittoAttachmentFetchResult()

    /** The last document with the token was deleted before the data arrived. */
    data object Deleted : DittoAttachmentFetchResult()

    fun asCompleted(): Completed? = this as? Completed

    fun asDeleted(): Deleted? = this as? Deleted
}

/** A fetch in progress. Closing it makes the fetch fail. */
@ConsistentCopyVisibility
data class DittoAttachmentFetcher internal constructor(private val delegate: io.ibid.DittoAttachmentFetcher) : DittoResource {
    val token: DittoAttachmentToken get() = DittoAttachmentToken(delegate.token)
    val isClosed: Boolean get() = delegate.isClosed

    override fun close(): Unit = delegate.stop()
}
