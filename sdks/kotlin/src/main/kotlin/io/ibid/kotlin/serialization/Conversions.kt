package io.ibid.kotlin.serialization

import io.ibid.kotlin.DittoAttachment
import io.ibid.kotlin.DittoAttachmentToken

// Collections and maps may hold any value that a statement accepts as an argument. Any other class causes an
// IllegalArgumentException.

fun String.toDittoCbor(): DittoCborSerializable.Utf8String = DittoCborSerializable.Utf8String(this)

fun Boolean.toDittoCbor(): DittoCborSerializable.BooleanValue = DittoCborSerializable.BooleanValue(this)

fun Float.toDittoCbor(): DittoCborSerializable.FloatValue = DittoCborSerializable.FloatValue(this)

fun Double.toDittoCbor(): DittoCborSerializable.DoubleValue = DittoCborSerializable.DoubleValue(this)

fun ByteArray.toDittoCbor(): DittoCborSerializable.ByteString = DittoCborSerializable.ByteString(this)

fun ULong.toDittoCbor(): DittoCborSerializable.UnsignedInteger = DittoCborSerializable.UnsignedInteger(this)

fun Number.toDittoCbor(): DittoCborSerializable = cborOf(plainOf(this))

fun UInt.toDittoCbor(): DittoCborSerializable = cborOf(plainOf(this))

fun UShort.toDittoCbor(): DittoCborSerializable = cborOf(plainOf(this))

fun UByte.toDittoCbor(): DittoCborSerializable = cborOf(plainOf(this))

fun DittoAttachment.toDittoCbor(): DittoCborSerializable.Dictionary = cborOf(plainOf(this)).dictionary

fun DittoAttachmentToken.toDittoCbor(): DittoCborSerializable.Dictionary = cborOf(plainOf(this)).dictionary

fun Map<*, *>.toDittoCbor(): DittoCborSerializable.Dictionary = cborOf(plainOf(this)).dictionary

fun Collection<*>.toDittoCbor(): DittoCborSerializable.ArrayValue = cborOf(plainOf(this)).list

fun Map<String, Any?>.toDittoCborOrThrow(): DittoCborSerializable.Dictionary = toDittoCbor()

fun String.toDittoJson(): DittoJsonSerializable = jsonOf(plainOf(this))

fun Boolean.toDittoJson(): DittoJsonSerializable = jsonOf(plainOf(this))

fun Number.toDittoJson(): DittoJsonSerializable = jsonOf(plainOf(this))

fun Collection<*>.toDittoJson(): DittoJsonSerializable.ArrayValue = jsonOf(plainOf(this)).list

fun Map<String, Any?>.toDittoJson(): DittoJsonSerializable.ObjectValue = jsonOf(plainOf(this)).`object`

fun Map<String, Any?>.toDittoJsonOrThrow(): DittoJsonSerializable.ObjectValue = toDittoJson()
