package io.ibid.kotlin

import io.ibid.kotlin.serialization.DittoCborSerializable
import io.ibid.kotlin.serialization.DittoJson
import io.ibid.kotlin.serialization.cborOf
import io.ibid.kotlin.serialization.decodePlain
import kotlinx.serialization.DeserializationStrategy
import kotlinx.serialization.serializer

/** The result of a statement. It holds only heap memory, so it needs no closing, and stays readable until the application closes it. */
class DittoQueryResult internal constructor(private val delegate: io.ibid.DittoQueryResult) : DittoResource {
    val items: List<DittoQueryResultItem> by lazy { LazyItems(delegate.items) }

    /** The commit of a mutation, for [DittoSync.awaitSyncedToServer]. Null for a read, and in a transaction until it has committed. */
    val commitId: ULong? get() = delegate.getCommitId()?.toULong()

    /** The older name of [commitId]. */
    val commitID: ULong? get() = commitId

    /** The `_id` of each document that was inserted, updated, deleted or evicted. */
    fun mutatedDocumentIds(): Set<DittoCborSerializable> = delegate.mutatedDocumentIds().mapTo(LinkedHashSet(), ::cborOf)

    /** The items as objects of a `@Serializable` class; see [DittoCborSerializable.decode]. */
    inline fun <reified T> decode(): List<T> = decode(DittoJson.serializersModule.serializer<T>())

    fun <T> decode(deserializer: DeserializationStrategy<T>): List<T> = items.map { it.decode(deserializer) }

    /** Closes the items too. Values that were read from them stay usable. */
    override fun close(): Unit = delegate.close()
}

/** Wraps each item when it is first read, so the rows that a screen does not show cost nothing. */
internal class LazyItems(val delegates: List<io.ibid.DittoQueryResultItem>) :
    AbstractList<DittoQueryResultItem>(),
    RandomAccess {
    private val wrapped = arrayOfNulls<DittoQueryResultItem>(delegates.size)

    override val size: Int get() = wrapped.size

    @Synchronized
    override fun get(index: Int): DittoQueryResultItem =
        wrapped[index] ?: DittoQueryResultItem(delegates[index]).also { wrapped[index] = it }
}

/** One row of a result. Reading a closed item throws [IllegalStateException]. */
class DittoQueryResultItem internal constructor(internal val delegate: io.ibid.DittoQueryResultItem) : DittoResource {
    @Volatile
    private var cached: DittoCborSerializable.Dictionary? = null

    /** The content, which is decoded at the first use and kept until [dematerialize]. */
    val value: DittoCborSerializable.Dictionary
        get() = cached?.takeIf { isMaterialized } ?: cborOf(delegate.value).dictionary.also { cached = it }

    val isMaterialized: Boolean get() = delegate.isMaterialized

    fun materialize() {
        cached = value
    }

    fun dematerialize() {
        cached = null
        delegate.dematerialize()
    }

    fun jsonString(): String = delegate.jsonString()

    fun cborData(): ByteArray = delegate.cborData()

    /** The content as an object of a `@Serializable` class; see [DittoCborSerializable.decode]. */
    inline fun <reified T> decode(): T = decode(DittoJson.serializersModule.serializer<T>())

    fun <T> decode(deserializer: DeserializationStrategy<T>): T = decodePlain(deserializer, delegate.value)

    override fun close() {
        cached = null
        delegate.close()
    }
}
