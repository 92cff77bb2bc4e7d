package io.ibid.kotlin.serialization

/** A value of JSON, as the metadata of peers holds it. */
sealed class DittoJsonSerializable(content: Any?) : DittoValue(content) {
    val objectOrNull: ObjectValue? get() = this as? ObjectValue
    val `object`: ObjectValue get() = objectOrNull ?: mismatch("an object")
    val nullableObject: ObjectValue? get() = if (isNull) null else `object`

    val listOrNull: ArrayValue? get() = this as? ArrayValue
    val list: ArrayValue get() = listOrNull ?: mismatch("a list")
    val nullableList: ArrayValue? get() = if (isNull) null else list

    /** Returns the field of an object, or a [NullValue] if there is none. */
    open operator fun get(key: String): DittoJsonSerializable = NullValue()

    /** Returns the element of a list, or a [NullValue] for any other value. */
    open operator fun get(index: Int): DittoJsonSerializable = NullValue()

    class ObjectValue(val value: Map<String, DittoJsonSerializable> = emptyMap()) :
        DittoJsonSerializable(value),
        Map<String, DittoJsonSerializable> by value {
        override fun get(key: String): DittoJsonSerializable = value[key] ?: NullValue()
    }

    class ArrayValue(val value: List<DittoJsonSerializable> = emptyList()) :
        DittoJsonSerializable(value),
        List<DittoJsonSerializable> by value {
        override fun get(index: Int): DittoJsonSerializable = value[index]
    }

    class StringValue(val value: String) : DittoJsonSerializable(value)

    /** A `Boolean`, `Long` or `Double`. */
    class PrimitiveValue internal constructor(val value: Any) : DittoJsonSerializable(value)

    class NullValue : DittoJsonSerializable(null)
}
