package io.ibid.android

import io.ibid.kotlin.Ditto
import io.ibid.kotlin.DittoInitializer
import java.lang.reflect.Constructor
import java.lang.reflect.Field
import java.lang.reflect.Member
import java.lang.reflect.Method
import java.lang.reflect.Modifier
import java.nio.file.FileSystems
import java.nio.file.Path
import java.nio.file.Paths
import kotlin.io.path.extension
import kotlin.io.path.isDirectory
import kotlin.io.path.readLines
import kotlin.io.path.relativeTo
import kotlin.io.path.walk
import kotlin.io.path.writeLines
import kotlin.reflect.KFunction
import kotlin.reflect.KType
import kotlin.reflect.KVisibility
import kotlin.reflect.jvm.kotlinFunction
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Test

/**
 * Apps for a release still link and compile against the AAR, which includes the Kotlin SDK: additions pass, removals and changes fail.
 * `-Dibid.api.write=FILE` writes the file of a new release.
 */
class PublicApiTest {

    @Test
    fun every_member_of_a_release_is_still_there() {
        val classes = classesBeside(Ditto::class.java) + classesBeside(DittoInitializer::class.java)
        val current = classes.filter(::isPublic).flatMap(::describe).toSortedSet()
        System.getProperty("ibid.api.write")?.let { Paths.get(it).writeLines(current) }
        val released = Paths.get("src/test/resources/public-api-0.6.0.txt").readLines()
        assertThat(released).hasSizeGreaterThan(500)
        assertThat(released - current).isEmpty()
    }

    private fun classesBeside(type: Class<*>): List<Class<*>> {
        val library = Paths.get(type.protectionDomain.codeSource.location.toURI())
        if (library.isDirectory()) {
            return classesBelow(library)
        }
        return FileSystems.newFileSystem(library, javaClass.classLoader).use { classesBelow(it.getPath("/")) }
    }

    private fun classesBelow(root: Path): List<Class<*>> = root.walk()
        .filter { it.extension == "class" }
        .map { it.relativeTo(root).joinToString(".").removeSuffix(".class") }
        .filter { it.startsWith("io.ibid.") && !it.startsWith("io.ibid.android.") }
        .map { Class.forName(it, false, javaClass.classLoader) }
        .toList()

    /** To the JVM, internal classes are public too. */
    private fun isPublic(type: Class<*>): Boolean = when (type.getAnnotation(Metadata::class.java)?.kind) {
        CLASS -> type.kotlin.visibility == KVisibility.PUBLIC && type.declaringClass?.let(::isPublic) != false
        FILE -> true
        else -> false
    }

    private fun describe(type: Class<*>): List<String> {
        val members = listOf<Member>() + type.declaredConstructors + type.declaredMethods + type.declaredFields
        val lines = members.filter { Modifier.isPublic(it.modifiers) || Modifier.isProtected(it.modifiers) }.mapNotNull(::describe)
        val isClass = type.getAnnotation(Metadata::class.java).kind == CLASS
        val supertypes = if (isClass) listOfNotNull(type.superclass) + type.interfaces else listOf()
        val ancestry = supertypes.map { "${type.name} < ${it.name}" }
        return (ancestry + lines).map { it.replace(COMMON_PACKAGES, "") }
    }

    /** A `$` marks an internal member, or an accessor of the compiler. */
    private fun describe(member: Member): String? = when {
        (member is Constructor<*> && member.isSynthetic) || (member is Method && '$' in member.name) -> null
        member is Method -> describe(member.toGenericString(), member.kotlinFunction)
        member is Constructor<*> -> describe(member.toGenericString(), member.kotlinFunction)
        else -> (member as Field).toGenericString()
    }

    /** The JVM's signature, which compiled apps need, and Kotlin's, with the names that named arguments need. */
    private fun describe(signature: String, function: KFunction<*>?): String? {
        if (function == null || function.visibility == KVisibility.INTERNAL) {
            return signature.takeIf { function == null }
        }
        val parameters = function.parameters.joinToString {
            "${it.name ?: "this"}: ${describe(it.type)}${if (it.isOptional) " = default" else ""}"
        }
        return "$signature | ($parameters): ${function.returnType}"
    }

    /** Prints function types as kotlin-reflect 2.2 did for the releases' files. The JVM's signature has what that leaves out. */
    private fun describe(type: KType): String {
        if (type.toString().removePrefix("(").startsWith("suspend ")) return "???"
        return type.toString().replace(RECEIVER, "($1) ->").replace(FUNCTION_REFERENCE, "KFunction<$1>")
    }

    private companion object {
        /** The kinds of [Metadata]. */
        const val CLASS = 1
        const val FILE = 2

        val RECEIVER = Regex("""^([\w.]+)\.\(\) ->""")
        val FUNCTION_REFERENCE = Regex("""KFunction1<([\w.]+), T>""")
        val COMMON_PACKAGES = Regex("""\b(io\.ibid\.kotlin|java\.lang|java\.util|kotlin)\.""")
    }
}
