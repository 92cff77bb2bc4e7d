package io.ibid.kotlin

import com.fasterxml.jackson.databind.Module
import com.fasterxml.jackson.databind.module.SimpleModule
import com.fasterxml.jackson.module.kotlin.KotlinFeature
import com.fasterxml.jackson.module.kotlin.kotlinModule
import io.ibid.DittoQueryResult
import io.ibid.DittoQueryResultItem

/**
 * Returns the item as a data class. Fields that the class does not have are ignored, and missing fields take the
 * defaults of the constructor.
 *
 * @throws io.ibid.DittoException `validation/type-mismatch` when the class cannot hold the item
 */
inline fun <reified T : Any> DittoQueryResultItem.decode(): T = `as`(T::class.java)

/** Returns all items, each decoded by [DittoQueryResultItem.decode]. */
inline fun <reified T : Any> DittoQueryResult.decode(): List<T> = items.map { it.decode<T>() }

/** The content as plain values: `String`, `Long`, `Double`, `Boolean`, `ByteArray`, `List`, `Map` and null. */
val DittoQueryResultItem.fields: Map<String, Any?>
    get() = value

/** Teaches the SDK's Jackson to read and write Kotlin classes. The SDK loads this class by its name; applications do not use it. */
@PublishedApi
internal class DataClassModule : SimpleModule("ibid-kotlin") {
    // A field is named exactly like its property. The rules for Java getters would turn `xOffset` into `xoffset`.
    override fun getDependencies(): Iterable<Module> = listOf(kotlinModule { enable(KotlinFeature.KotlinPropertyNameAsImplicitName) })
}
