package io.ibid.kotlin

import io.ibid.kotlin.serialization.toDittoCbor
import io.ibid.kotlin.serialization.toDittoCborOrThrow
import java.time.Instant
import java.time.LocalDate
import java.util.concurrent.TimeUnit
import kotlin.time.ExperimentalTime
import kotlinx.serialization.Contextual
import kotlinx.serialization.KSerializer
import kotlinx.serialization.SerialName
import kotlinx.serialization.Serializable
import kotlinx.serialization.descriptors.PrimitiveKind
import kotlinx.serialization.descriptors.PrimitiveSerialDescriptor
import kotlinx.serialization.encoding.Decoder
import kotlinx.serialization.encoding.Encoder
import kotlinx.serialization.json.JsonArray
import kotlinx.serialization.json.JsonElement
import kotlinx.serialization.json.JsonObject
import kotlinx.serialization.json.JsonPrimitive
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.assertThrows

@Tag("slow")
class ValuesTest : Databases() {
    @Serializable
    enum class Fuel {
        @SerialName("ev")
        Electric,
    }

    @Serializable
    sealed interface Part {
        @Serializable
        @SerialName("chip")
        class Chip(val firmware: ByteArray?) : Part
    }

    @Serializable
    data class Car(
        @SerialName("_id") val id: String,
        val owner: String?,
        val isSold: Boolean = false,
        val wear: Float = 0.1f,
        val serial: Long = Long.MAX_VALUE,
        val fuel: Fuel = Fuel.Electric,
        val parts: List<Part> = emptyList(),
        val extra: JsonElement = JsonObject(mapOf("doors" to JsonArray(listOf(JsonPrimitive(4))))),
    )

    /** Stands in for the serializer that kotlinx.serialization has from 1.9 on. The SDK builds against an older release. */
    @OptIn(ExperimentalTime::class)
    object KotlinInstant : KSerializer<kotlin.time.Instant> {
        override val descriptor = PrimitiveSerialDescriptor("kotlin.time.Instant", PrimitiveKind.STRING)

        override fun serialize(encoder: Encoder, value: kotlin.time.Instant) = encoder.encodeString(value.toString())

        override fun deserialize(decoder: Decoder) = kotlin.time.Instant.parse(decoder.decodeString())
    }

    @Serializable
    @OptIn(ExperimentalTime::class)
    data class Trip(
        @Contextual val start: Instant,
        @Contextual val day: LocalDate?,
        @Serializable(KotlinInstant::class) val end: kotlin.time.Instant,
    )

    private suspend fun stored(document: Any) =
        store.execute("INSERT INTO cars DOCUMENTS (:d) RETURNING *", mapOf("d" to document)).items[0]

    @Test
    fun a_class_is_stored_with_its_defaults_as_a_map_would_be() = test {
        val car = Car("a", null)
        assertThat(stored(car).decode<Car>()).isEqualTo(car)
        val query = "SELECT * FROM cars WHERE NOT isSold AND owner IS NULL AND wear = :wear AND fuel = :fuel AND extra = :extra"
        assertThat(store.execute(query, mapOf("wear" to 0.1f, "fuel" to car.fuel, "extra" to car.extra)).decode<Car>()).containsExactly(car)

        val parts = listOf(Part.Chip(byteArrayOf(1, -2)))
        for (item in listOf(stored(Car("b", "ann", parts = parts)), stored(mapOf("parts" to parts)))) {
            assertThat(item.value["parts"][0]["firmware"].byteArray).containsExactly(1, -2)
            assertThat((item.decode<Car>().parts[0] as Part.Chip).firmware).containsExactly(1, -2)
        }
    }

    @Test
    fun decoding_accepts_other_versions_of_a_document_and_names_one_that_does_not_fit() = test {
        assertThat(stored(mapOf("_id" to "a", "unknown" to 1)).decode<Car>()).isEqualTo(Car("a", null))
        val failure = assertThrows<DittoException.ValidationException> { stored(mapOf("_id" to "b7", "serial" to 1.5)).decode<Car>() }
        assertThat(failure).hasMessageContainingAll("b7", "Car", "serial")
    }

    @Test
    @OptIn(ExperimentalTime::class)
    fun the_times_of_a_class_are_text_of_a_fixed_width() = test {
        val trip = Trip(Instant.EPOCH, LocalDate.of(2026, 3, 15), kotlin.time.Instant.fromEpochSeconds(1))
        for (item in listOf(stored(trip), stored(mapOf("start" to trip.start, "day" to trip.day, "end" to trip.end)))) {
            assertThat(listOf("start", "day", "end").map { item.value[it].string })
                .containsExactly("1970-01-01T00:00:00.000Z", "2026-03-15", "1970-01-01T00:00:01.000Z")
            assertThat(item.decode<Trip>()).isEqualTo(trip)
        }
        assertThat(stored(mapOf("start" to 0, "day" to trip.day, "end" to trip.end)).decode<Trip>()).isEqualTo(trip)
    }

    @Test
    fun a_value_that_cannot_be_stored_is_rejected() {
        val cycle = mutableListOf<Any>().apply { add(this) }
        for (value in listOf(java.util.Date(), mapOf(listOf(1) to 2), cycle, 1 to 2)) {
            assertThrows<IllegalArgumentException> { listOf(value).toDittoCbor() }
        }
        for (value in listOf(Double.NaN, ULong.MAX_VALUE, Car("a", null, wear = Float.NaN))) {
            assertThrows<DittoException.StoreException> { listOf(value).toDittoCbor() }
        }
    }

    @Test
    fun accessors_widen_numbers_and_never_truncate_them() {
        val value = mapOf("n" to 200, "minus" to -1, "half" to 7.5f, "none" to null, "unit" to TimeUnit.DAYS).toDittoCborOrThrow()
        assertThat(listOf(value["n"].uByte.toInt(), value["n"].double, value["half"].float, value["unit"].string))
            .isEqualTo(listOf(200, 200.0, 7.5f, "DAYS"))
        assertThat(listOf(value["n"].byteOrNull, value["minus"].uIntOrNull, value["half"].longOrNull, value["x"]["y"].nullableInt))
            .containsOnlyNulls()
        assertThat(value.containsKey("none") to value.containsKey("x")).isEqualTo(true to false)
        assertThat(value.keys.map { it.string }).contains("n")
        assertThat(value["n".toDittoCbor()]).isEqualTo(200L.toDittoCbor())
        assertThrows<DittoException.FatalException> { value["n"].nullableString }
    }
}
