package io.ibid.kotlin.serialization

import io.ibid.kotlin.DittoAttachmentToken
import io.ibid.kotlin.exceptionOf
import java.math.BigDecimal
import kotlin.math.abs
import kotlinx.serialization.DeserializationStrategy
import kotlinx.serialization.ExperimentalSerializationApi
import kotlinx.serialization.KSerializer
import kotlinx.serialization.SerializationException
import kotlinx.serialization.SerializationStrategy
import kotlinx.serialization.builtins.ByteArraySerializer
import kotlinx.serialization.descriptors.PolymorphicKind
import kotlinx.serialization.descriptors.PrimitiveKind
import kotlinx.serialization.descriptors.SerialDescriptor
import kotlinx.serialization.descriptors.StructureKind
import kotlinx.serialization.descriptors.elementNames
import kotlinx.serialization.descriptors.getContextualDescriptor
import kotlinx.serialization.descriptors.nonNullOriginal
import kotlinx.serialization.encoding.Decoder
import kotlinx.serialization.encoding.Encoder
import kotlinx.serialization.json.JsonArray
import kotlinx.serialization.json.JsonElement
import kotlinx.serialization.json.JsonNull
import kotlinx.serialization.json.JsonObject
import kotlinx.serialization.json.JsonPrimitive
import kotlinx.serialization.json.jsonPrimitive
import kotlinx.serialization.serializer
import kotlinx.serialization.serializerOrNull

// Classes pass through JSON's tree, so that they map as they do with `Json`, sealed classes and custom serializers included.

/** An object of a `@Serializable` class as a value. Unlike a map of arguments, this knows the type arguments of a generic class. */
inline fun <reified T> encodeToDittoCbor(value: T): DittoCborSerializable =
    encodeToDittoCbor(DittoJson.serializersModule.serializer<T>(), value)

fun <T> encodeToDittoCbor(serializer: SerializationStrategy<T>, value: T): DittoCborSerializable =
    cborOf(withDiscriminators(value, encode(serializer, value)))

@PublishedApi
internal inline fun <reified A> argumentsOf(arguments: A): Map<out Any, Any?>? =
    argumentsOf(arguments) { DittoJson.serializersModule.serializer<A>() }

@PublishedApi
internal fun <A> argumentsOf(arguments: A, serializer: () -> KSerializer<A>): Map<String, Any?>? {
    if (arguments == null) return null
    val fields = arguments as? Map<*, *> ?: encode(serializer(), arguments)
    require(fields is Map<*, *>) { "Arguments must be a map or an object with properties, not ${arguments.javaClass.name}" }
    return plainMapOf(fields)
}

/** Encodes a value of a map, which has no static type. A subclass is encoded as its base class, and so gets its `type`. */
internal fun encodeByClass(value: Any, place: Place): Any? {
    val type = if (value is Enum<*>) value.declaringJavaClass else value.javaClass
    if (value is Enum<*> && !isSerializable(type)) return value.name
    val lacksTypeArguments = isGeneric(type) && supertypes(type).any { isSerializable(it) && isGeneric(it) }
    val serializer = requireNotNull(if (lacksTypeArguments) null else baseSerializerOf(value) ?: serializerOrNull(type)) {
        "Cannot store a ${type.name}${place.phrase}: convert it, mark its class @Serializable, or give DittoJson a serializer for it. " +
            "Pass a generic class through encodeToDittoCbor"
    }
    return encode(serializer, value, place)
}

/** Returns the application's contextual serializer for a value whose class has no serializer of its own. */
@OptIn(ExperimentalSerializationApi::class)
@Suppress("UNCHECKED_CAST")
internal fun contextualSerializerOf(value: Any): KSerializer<Any>? {
    if (isSerializable(value.javaClass)) return null
    val serializers = DittoJson.formats.appSerializers
    return generateSequence<Class<*>>(value.javaClass) { it.superclass }.plus(value.javaClass.interfaces)
        .filter { it != Any::class.java && !isGeneric(it) }
        .firstNotNullOfOrNull { serializers.getContextual(it.kotlin) } as KSerializer<Any>?
}

internal fun <T> encode(serializer: SerializationStrategy<T>, value: T, place: Place = Place()): Any? {
    val tree = try {
        DittoJson.formats.writing.encodeToJsonElement(serializer, value)
    } catch (failure: SerializationException) {
        throw SerializationException("Cannot store a ${serializer.descriptor.serialName}${place.phrase}: ${failure.message}", failure)
    }
    return fromTree(tree, serializer.descriptor, place)
}

internal fun <T> decodePlain(deserializer: DeserializationStrategy<T>, plain: Any?): T = try {
    decodeTree(deserializer, toTree(plain))
} catch (failure: IllegalArgumentException) {
    val subject = (plain as? Map<*, *>)?.get("_id")?.let { "the document $it" } ?: "the value"
    val cause = failure.message?.substringBefore('\n')
    throw exceptionOf("validation/type-mismatch", "Cannot decode $subject as ${deserializer.descriptor.serialName}: $cause", failure)
}

/** `Json` rejects 10.0 for an integer. Only a document that has failed is searched for such floats. */
private fun <T> decodeTree(deserializer: DeserializationStrategy<T>, tree: JsonElement): T = try {
    DittoJson.formats.reading.decodeFromJsonElement(deserializer, tree)
} catch (failure: SerializationException) {
    val integers = withIntegers(tree, deserializer.descriptor)
    if (integers == tree) throw failure
    DittoJson.formats.reading.decodeFromJsonElement(deserializer, integers)
}

/** Turns whole floats into integers, except where the type is known to take a float. */
private fun withIntegers(element: JsonElement, descriptor: SerialDescriptor?): JsonElement {
    val type = descriptor?.resolved()
    if (type != null && (type.serialName in TREES || type.kind == PrimitiveKind.DOUBLE || type.kind == PrimitiveKind.FLOAT)) return element
    return when (element) {
        is JsonObject -> JsonObject(element.mapValues { (name, field) -> withIntegers(field, type?.fieldType(name, element)) })
        is JsonArray -> JsonArray(element.map { withIntegers(it, type?.elementType()) })
        is JsonPrimitive -> {
            val number = if (element.isString || '.' !in element.content) null else element.content.toDouble()
            val whole = number?.takeIf { it % 1 == 0.0 && abs(it) < ULONG_END }
            if (whole == null) element else JsonPrimitive(BigDecimal(whole).toBigInteger())
        }
    }
}

private const val ULONG_END = 1.8446744073709552E19
private val TREES = listOf("Element", "Object", "Array", "Primitive").map { "kotlinx.serialization.json.Json$it" }

private fun toTree(plain: Any?): JsonElement = when (plain) {
    null -> JsonNull
    is Boolean -> JsonPrimitive(plain)
    is Number -> JsonPrimitive(plain)
    is String -> JsonPrimitive(plain)
    is ByteArray -> JsonArray(plain.map(::JsonPrimitive))
    is List<*> -> JsonArray(plain.map(::toTree))
    else -> JsonObject((plain as Map<*, *>).entries.associate { it.key as String to toTree(it.value) })
}

/**
 * The descriptor restores the types that JSON loses, so that a `ByteArray` or `Float` is stored as it would be from a
 * map.
 */
internal fun fromTree(element: JsonElement, descriptor: SerialDescriptor?, place: Place): Any? {
    val type = descriptor?.resolved()
    return when (element) {
        JsonNull -> null
        is JsonPrimitive -> if (element.isString) text(element.content, type, place) else literal(element.content, type, place)
        is JsonObject -> element.mapValues { (name, field) -> fromTree(field, type?.fieldType(name, element), place.field(name)) }
        is JsonArray -> if (type == ByteArraySerializer().descriptor) {
            ByteArray(element.size) { element[it].jsonPrimitive.content.toByte() }
        } else {
            element.map { fromTree(it, type?.elementType(), place) }
        }
    }
}

private fun text(text: String, type: SerialDescriptor?, place: Place): Any? =
    type?.let(::timeParserOf)?.let { parse -> convertedByJava(parse(text), place) } ?: text

private fun literal(text: String, type: SerialDescriptor?, place: Place): Any? = when {
    type?.kind == PrimitiveKind.FLOAT -> plainOf(text.toFloat(), place)
    text.removePrefix("-").all(Char::isDigit) -> text.toLongOrNull() ?: throw unstorable(text, place)
    else -> text.toBooleanStrictOrNull() ?: fraction(text).let { if (it is BigDecimal) convertedByJava(it, place) else plainOf(it, place) }
}

/** A serializer may write more digits than a `Double` has. Such a number stays a decimal, so that rounding it gives a warning. */
private fun fraction(text: String): Number {
    val number = text.toDouble()
    return if (number.toString() == text) number else BigDecimal(text).takeIf { it.scale() != 0 && it.signum() != 0 } ?: number
}

/** The type that is written for a nullable or contextual type, or for a value class. */
@OptIn(ExperimentalSerializationApi::class)
private fun SerialDescriptor.resolved(): SerialDescriptor {
    val type = nonNullOriginal.let { DittoJson.serializersModule.getContextualDescriptor(it) ?: it }
    return if (type.isInline) type.getElementDescriptor(0).resolved() else type
}

private fun SerialDescriptor.elementType(): SerialDescriptor? = if (kind == StructureKind.LIST) getElementDescriptor(0) else null

@OptIn(ExperimentalSerializationApi::class)
private fun SerialDescriptor.fieldType(name: String, fields: JsonObject): SerialDescriptor? = when (kind) {
    StructureKind.MAP -> getElementDescriptor(1)
    StructureKind.CLASS -> when (val naming = DittoJson.formats.writing.configuration.namingStrategy) {
        null -> child(name)
        else -> elementNames.filterIndexed { index, own -> naming.serialNameForJson(this, index, own) == name }.firstOrNull()?.let(::child)
    }
    is PolymorphicKind -> (fields[discriminator] as? JsonPrimitive)?.let { subclass(it.content) }?.resolved()?.fieldType(name, fields)
    else -> null
}

@PublishedApi
internal object AttachmentTokenSerializer : KSerializer<DittoAttachmentToken> {
    private val fields = JsonObject.serializer()
    override val descriptor: SerialDescriptor = SerialDescriptor("io.ibid.kotlin.DittoAttachmentToken", fields.descriptor)

    override fun serialize(encoder: Encoder, value: DittoAttachmentToken): Unit =
        fields.serialize(encoder, toTree(value.plain) as JsonObject)

    override fun deserialize(decoder: Decoder): DittoAttachmentToken =
        DittoAttachmentToken.of(fromTree(fields.deserialize(decoder), null, Place()) as Map<*, *>)
}
