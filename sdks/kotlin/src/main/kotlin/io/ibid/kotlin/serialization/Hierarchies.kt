@file:OptIn(ExperimentalSerializationApi::class)

package io.ibid.kotlin.serialization

import kotlin.reflect.KClass
import kotlinx.serialization.ExperimentalSerializationApi
import kotlinx.serialization.KSerializer
import kotlinx.serialization.PolymorphicSerializer
import kotlinx.serialization.Serializable
import kotlinx.serialization.SerializationException
import kotlinx.serialization.descriptors.PolymorphicKind
import kotlinx.serialization.descriptors.SerialDescriptor
import kotlinx.serialization.descriptors.elementDescriptors
import kotlinx.serialization.descriptors.getPolymorphicDescriptors
import kotlinx.serialization.json.ClassDiscriminatorMode
import kotlinx.serialization.json.JsonClassDiscriminator
import kotlinx.serialization.json.JsonElement
import kotlinx.serialization.serializer
import kotlinx.serialization.serializerOrNull

// `Json` writes a discriminator only where the static type is the base class. A stored object without one could never be read as that class.

internal fun isSerializable(type: Class<*>) = type.isAnnotationPresent(Serializable::class.java)

internal fun isGeneric(type: Class<*>) = type.typeParameters.isNotEmpty()

/** The base classes come before their subclasses. */
internal fun supertypes(type: Class<*>): List<Class<*>> = (listOfNotNull(type.superclass) + type.interfaces).flatMap { supertypes(it) + it }

/** Returns the serializer of the value's sealed class, or of a base class that the application has registered it under. */
internal fun baseSerializerOf(value: Any): KSerializer<Any>? {
    val bases = supertypes(value.javaClass)
    val sealed = bases.filter(::isSerializable).mapNotNull(::serializerOfClass).find { it.descriptor.kind == PolymorphicKind.SEALED }

    @Suppress("UNCHECKED_CAST")
    return sealed ?: bases.map { it.kotlin as KClass<Any> }
        .find { DittoJson.serializersModule.getPolymorphic(it, value) != null }
        ?.let { PolymorphicSerializer(it) }
}

/** The type arguments of a generic class are unknown. Neither its subclasses nor its name depend on them. */
@Suppress("UNCHECKED_CAST")
private fun serializerOfClass(type: Class<*>): KSerializer<Any>? = try {
    if (!isGeneric(type)) {
        serializerOrNull(type)
    } else {
        serializer(type.kotlin, type.typeParameters.map { JsonElement.serializer() }, isNullable = false) as KSerializer<Any>
    }
} catch (_: SerializationException) {
    null
}

/** Adds the discriminator to the encoding of a subclass, and to those in a collection or map. */
internal fun withDiscriminators(value: Any?, plain: Any?): Any? = when {
    value is Collection<*> -> if (plain is List<*> && plain.size == value.size) value.zip(plain, ::withDiscriminators) else plain
    value == null || plain !is Map<*, *> -> plain
    value !is Map<*, *> -> discriminatorOf(value)?.let { mapOf<Any?, Any?>(it) + plain } ?: plain
    value.size == plain.size -> plain.keys.zip(value.values.zip(plain.values, ::withDiscriminators)).toMap()
    else -> plain
}

private fun discriminatorOf(value: Any): Pair<String, String>? {
    val configuration = DittoJson.formats.writing.configuration
    if (configuration.classDiscriminatorMode == ClassDiscriminatorMode.NONE || configuration.useArrayPolymorphism) return null
    val base = baseSerializerOf(value)?.descriptor ?: return null
    val subclass = serializerOfClass(value.javaClass)?.let { base.subclass(it.descriptor.serialName) } ?: return null
    return base.discriminator to subclass.serialName
}

/** The name of the field in which this polymorphic type has the name of the subclass. */
internal val SerialDescriptor.discriminator: String
    get() = annotations.filterIsInstance<JsonClassDiscriminator>().firstOrNull()?.discriminator
        ?: DittoJson.formats.writing.configuration.classDiscriminator

/** Returns the subclass of this polymorphic type that has the name. */
internal fun SerialDescriptor.subclass(name: String): SerialDescriptor? {
    val subclasses = when (kind) {
        PolymorphicKind.SEALED -> child("value")?.elementDescriptors
        else -> DittoJson.serializersModule.getPolymorphicDescriptors(this)
    }
    return subclasses?.find { it.serialName == name }
}

internal fun SerialDescriptor.child(name: String) = getElementIndex(name).takeIf { it >= 0 }?.let(::getElementDescriptor)
