package io.ibid.kotlin.serialization

import io.ibid.kotlin.DittoException
import java.math.BigDecimal

/**
 * The accessors that values of CBOR and JSON share. For another type, or a number out of range, `xOrNull` gives null and `x` throws
 * [DittoException.FatalException]. `nullableX` gives null for a null or a missing field, and is otherwise like `x`.
 * An integer can be read as a floating-point number, and such a number as an integer if it has no fraction.
 * Values are equal if their contents are.
 */
sealed class DittoValue(internal val content: Any?) {
    val isNull: Boolean get() = content == null

    val stringOrNull: String? get() = content as? String
    val string: String get() = stringOrNull ?: mismatch("a String")
    val nullableString: String? get() = if (isNull) null else string

    val booleanOrNull: Boolean? get() = content as? Boolean
    val boolean: Boolean get() = booleanOrNull ?: mismatch("a Boolean")
    val nullableBoolean: Boolean? get() = if (isNull) null else boolean

    val longOrNull: Long? get() = content as? Long ?: wholeFloat?.toLongOrNull()
    val long: Long get() = longOrNull ?: mismatch("a Long")
    val nullableLong: Long? get() = if (isNull) null else long

    val intOrNull: Int? get() = longOrNull?.takeIf { it.toInt().toLong() == it }?.toInt()
    val int: Int get() = intOrNull ?: mismatch("an Int")
    val nullableInt: Int? get() = if (isNull) null else int

    val shortOrNull: Short? get() = longOrNull?.takeIf { it.toShort().toLong() == it }?.toShort()
    val short: Short get() = shortOrNull ?: mismatch("a Short")
    val nullableShort: Short? get() = if (isNull) null else short

    val byteOrNull: Byte? get() = longOrNull?.takeIf { it.toByte().toLong() == it }?.toByte()
    val byte: Byte get() = byteOrNull ?: mismatch("a Byte")
    val nullableByte: Byte? get() = if (isNull) null else byte

    val uIntOrNull: UInt? get() = longOrNull?.takeIf { it.toUInt().toLong() == it }?.toUInt()
    val uInt: UInt get() = uIntOrNull ?: mismatch("a UInt")
    val nullableUInt: UInt? get() = if (isNull) null else uInt

    val uShortOrNull: UShort? get() = longOrNull?.takeIf { it.toUShort().toLong() == it }?.toUShort()
    val uShort: UShort get() = uShortOrNull ?: mismatch("a UShort")
    val nullableUShort: UShort? get() = if (isNull) null else uShort

    val uByteOrNull: UByte? get() = longOrNull?.takeIf { it.toUByte().toLong() == it }?.toUByte()
    val uByte: UByte get() = uByteOrNull ?: mismatch("a UByte")
    val nullableUByte: UByte? get() = if (isNull) null else uByte

    val uLongOrNull: ULong? get() = content as? ULong ?: longOrNull?.takeIf { it >= 0 }?.toULong() ?: wholeFloat?.toULongOrNull()
    val uLong: ULong get() = uLongOrNull ?: mismatch("a ULong")
    val nullableULong: ULong? get() = if (isNull) null else uLong

    val doubleOrNull: Double? get() = (content as? Number)?.toDouble()
    val double: Double get() = doubleOrNull ?: mismatch("a Double")
    val nullableDouble: Double? get() = if (isNull) null else double

    val floatOrNull: Float? get() = doubleOrNull?.toFloat()?.takeIf { it.isFinite() }
    val float: Float get() = floatOrNull ?: mismatch("a Float")
    val nullableFloat: Float? get() = if (isNull) null else float

    /** The digits of a float without a fraction. */
    private val wholeFloat: String? get() = (content as? Double)?.takeIf { it % 1 == 0.0 }?.let { BigDecimal(it).toPlainString() }

    internal fun mismatch(expected: String): Nothing {
        val found = when (content) {
            null -> "null or a missing field"
            is String -> "a string"
            is ByteArray -> "bytes"
            is List<*> -> "a list"
            is Map<*, *> -> "a map"
            else -> content.toString()
        }
        throw DittoException.FatalException("validation/type-mismatch", "Expected $expected, but found $found")
    }

    override fun equals(other: Any?): Boolean =
        if (other is DittoValue) content == other.content else (other is Map<*, *> || other is List<*>) && content == other

    override fun hashCode(): Int = content.hashCode()

    /** As Kotlin prints the content, so a string has no quotes. */
    override fun toString(): String = content.toString()
}
