package io.ibid.kotlin.platform

import io.ibid.kotlin.translating
import kotlinx.coroutines.CoroutineDispatcher
import kotlinx.coroutines.Dispatchers

/**
 * The parts of the SDK's behaviour that `ibid-android` changes. The defaults are those of a JVM. Applications do not
 * use this.
 */
interface DittoPlatform {
    /** Whether the calling thread must stay free of disk and network work. */
    val isMainThread: Boolean get() = false

    /** Runs the application's handlers, unless it gives a scope of its own. */
    val dispatcher: CoroutineDispatcher get() = Dispatchers.Default

    companion object {
        @Volatile
        @JvmStatic
        var current: DittoPlatform = object : DittoPlatform {}
    }
}

/** Runs a call of the Java SDK, and throws its failure as an `io.ibid.kotlin.DittoException`. */
fun <T> withKotlinErrors(call: () -> T): T = translating(call)
