package io.ibid.android.radio

import java.io.IOException

/** The data that a dial needs about the most recently seen devices, by handle. Thread-safe. */
internal class Sightings<T : Any> {
    private val byHandle = LinkedHashMap<String, T>()

    @Synchronized
    fun put(handle: String, sighting: T) {
        byHandle -= handle
        byHandle[handle] = sighting
        if (byHandle.size > SIZE_MAX) byHandle.remove(byHandle.keys.first())
    }

    @Synchronized
    fun require(handle: String) = byHandle[handle] ?: throw IOException("the device is out of range")

    @Synchronized
    fun remove(handle: String) {
        byHandle -= handle
    }

    @Synchronized
    fun snapshot() = byHandle.toMap()

    companion object {
        const val SIZE_MAX = 512
    }
}
