package io.ibid.kotlin.serialization

import kotlinx.serialization.json.Json
import kotlinx.serialization.json.JsonBuilder
import kotlinx.serialization.modules.SerializersModule
import kotlinx.serialization.modules.overwriteWith

/** Configures the `Json` that converts arguments and results, for all databases of the process. */
object DittoJson {
    @Volatile
    internal var formats = Formats {}
        private set

    /** The application's contextual and polymorphic serializers, and the SDK's for `java.time`. */
    val serializersModule: SerializersModule get() = formats.writing.serializersModule

    /**
     * Adds the application's settings, such as a `serializersModule`, to those of the SDK, and replaces an earlier configuration. They apply
     * to a value wherever it stands, also as a bare argument. Call this before the first statement.
     */
    fun configure(settings: JsonBuilder.() -> Unit) {
        formats = Formats(settings)
    }
}

internal class Formats(settings: JsonBuilder.() -> Unit) {
    val appSerializers = Json(builderAction = settings).serializersModule

    /** Defaults and nulls are written, because queries and other peers know nothing of the class. */
    val writing = Json {
        encodeDefaults = true
        allowSpecialFloatingPointValues = true
        settings()
        serializersModule = timeSerializers overwriteWith appSerializers
    }

    /** Older and newer versions of an app write documents with fewer or more fields. */
    val reading = Json {
        ignoreUnknownKeys = true
        explicitNulls = false
        settings()
        serializersModule = writing.serializersModule
    }
}
