package io.ibid.kotlin.serialization

import io.ibid.kotlin.DittoAttachmentToken
import kotlinx.serialization.DeserializationStrategy
import kotlinx.serialization.serializer

/** A value of a document, or an argument of a statement. */
sealed class DittoCborSerializable(content: Any?) : DittoValue(content) {
    val dictionaryOrNull: Dictionary? get() = this as? Dictionary
    val dictionary: Dictionary get() = dictionaryOrNull ?: mismatch("a dictionary")
    val nullableDictionary: Dictionary? get() = if (isNull) null else dictionary

    val listOrNull: ArrayValue? get() = this as? ArrayValue
    val list: ArrayValue get() = listOrNull ?: mismatch("a list")
    val nullableList: ArrayValue? get() = if (isNull) null else list

    val byteArrayOrNull: ByteArray? get() = (content as? ByteArray)?.clone()
    val byteArray: ByteArray get() = byteArrayOrNull ?: mismatch("bytes")
    val nullableByteArray: ByteArray? get() = if (isNull) null else byteArray

    @ExperimentalUnsignedTypes
    val uByteArrayOrNull: UByteArray? get() = byteArrayOrNull?.asUByteArray()

    @ExperimentalUnsignedTypes
    val uByteArray: UByteArray get() = uByteArrayOrNull ?: mismatch("bytes")

    @ExperimentalUnsignedTypes
    val nullableUByteArray: UByteArray? get() = if (isNull) null else uByteArray

    val taggedOrNull: Tagged? get() = this as? Tagged
    val tagged: Tagged get() = taggedOrNull ?: mismatch("a tagged value")
    val nullableTagged: Tagged? get() = if (isNull) null else tagged

    val attachmentTokenOrNull: DittoAttachmentToken? get() = dictionaryOrNull?.let(DittoAttachmentToken::ofOrNull)
    val attachmentToken: DittoAttachmentToken get() = attachmentTokenOrNull ?: mismatch("an attachment token")
    val nullableAttachmentToken: DittoAttachmentToken? get() = if (isNull) null else attachmentToken

    /** Returns the field of a dictionary, or a [NullValue] if there is none. */
    operator fun get(key: String): DittoCborSerializable = dictionaryOrNull?.value?.get(Utf8String(key)) ?: NullValue()

    /** Returns the element of a list, or a [NullValue] for any other value. */
    open operator fun get(index: Int): DittoCborSerializable = NullValue()

    /**
     * This value as an object of a `@Serializable` class. Unknown fields are ignored. A missing field takes its default, or else null.
     *
     * @throws DittoException.ValidationException if the class cannot hold the value
     */
    inline fun <reified T> decode(): T = decode(DittoJson.serializersModule.serializer<T>())

    fun <T> decode(deserializer: DeserializationStrategy<T>): T = decodePlain(deserializer, plainOf(this))

    /**
     * The map behind a [Dictionary]. Programs for SDK 4 cast a dictionary to `Map<String, Any>` and expect plain values from it, so a
     * string key gives those. The type parameters keep the compiler from adding a check that would reject such a key.
     */
    sealed class Fields<K, V>(private val fields: Map<K, V>) :
        DittoCborSerializable(fields),
        Map<K, V> by fields {
        @Suppress("UNCHECKED_CAST")
        final override fun get(key: K): V? = if (key is String) plainOf(fields[Utf8String(key) as K]) as V? else fields[key]

        @Suppress("UNCHECKED_CAST")
        final override fun containsKey(key: K): Boolean = fields.containsKey(if (key is String) Utf8String(key) as K else key)
    }

    /** A document or a nested object. Its keys are [Utf8String]s. */
    class Dictionary(val value: Map<out DittoCborSerializable, DittoCborSerializable> = emptyMap()) :
        Fields<DittoCborSerializable, DittoCborSerializable>(java.util.Collections.unmodifiableMap(value)) {
        /** Returns whether the field exists, which distinguishes a missing field from a null. */
        fun containsKey(key: String): Boolean = value.containsKey(Utf8String(key))

        operator fun contains(key: String): Boolean = containsKey(key)
    }

    class ArrayValue(val value: List<DittoCborSerializable> = emptyList()) :
        DittoCborSerializable(value),
        List<DittoCborSerializable> by value {
        override fun get(index: Int): DittoCborSerializable = value[index]
    }

    class Utf8String(val value: String) : DittoCborSerializable(value)

    class BooleanValue(val value: Boolean) : DittoCborSerializable(value)

    class UnsignedInteger(val value: ULong) : DittoCborSerializable(value.toLong().takeIf { it >= 0 } ?: value)

    class NegativeInteger(val value: Long) : DittoCborSerializable(value)

    /** Is stored as a [DoubleValue]. */
    class FloatValue(val value: Float) : DittoCborSerializable(value.toDouble())

    class DoubleValue(val value: Double) : DittoCborSerializable(value)

    class ByteString(val value: ByteArray) : DittoCborSerializable(value) {
        override fun equals(other: Any?): Boolean = other is ByteString && value.contentEquals(other.value)

        override fun hashCode(): Int = value.contentHashCode()

        override fun toString(): String = value.contentToString()
    }

    /** Documents hold no tags, so a statement rejects this value. */
    class Tagged(val tag: ULong, val value: DittoCborSerializable) : DittoCborSerializable(tag to value)

    class NullValue : DittoCborSerializable(null)
}
