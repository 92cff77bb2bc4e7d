@file:OptIn(ExperimentalSerializationApi::class)

package io.ibid.kotlin

import com.fasterxml.jackson.databind.ObjectMapper
import io.ibid.kotlin.serialization.DittoCborSerializable
import io.ibid.kotlin.serialization.DittoJson
import io.ibid.kotlin.serialization.encodeToDittoCbor
import io.ibid.kotlin.serialization.toDittoCbor
import java.math.BigDecimal
import java.time.Instant
import java.time.LocalDate
import java.util.UUID
import kotlin.time.Duration.Companion.minutes
import kotlinx.serialization.Contextual
import kotlinx.serialization.ExperimentalSerializationApi
import kotlinx.serialization.KSerializer
import kotlinx.serialization.SerialName
import kotlinx.serialization.Serializable
import kotlinx.serialization.descriptors.PrimitiveKind
import kotlinx.serialization.descriptors.PrimitiveSerialDescriptor
import kotlinx.serialization.encoding.Decoder
import kotlinx.serialization.encoding.Encoder
import kotlinx.serialization.json.Json
import kotlinx.serialization.json.JsonBuilder
import kotlinx.serialization.json.JsonClassDiscriminator
import kotlinx.serialization.json.JsonElement
import kotlinx.serialization.json.JsonNamingStrategy
import kotlinx.serialization.json.JsonObject
import kotlinx.serialization.json.JsonPrimitive
import kotlinx.serialization.json.jsonArray
import kotlinx.serialization.json.jsonObject
import kotlinx.serialization.modules.SerializersModule
import kotlinx.serialization.modules.contextual
import kotlinx.serialization.modules.polymorphic
import kotlinx.serialization.modules.subclass
import kotlinx.serialization.serializer
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.AfterEach
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.assertThrows

/** Compares what the SDK stores with what `Json` writes, in each position of a value. */
@Tag("slow")
class JsonDifferentialTest : Databases() {
    /** The SDK's one different setting is deliberate: queries must see defaults. */
    private var json = Json { encodeDefaults = true }

    @Serializable
    @JsonClassDiscriminator("kind")
    sealed interface Animal

    @Serializable
    @SerialName("dog")
    data class Dog(val age: Int = 3, val voice: String? = null) : Animal

    @Serializable
    @SerialName("stray")
    data object Stray : Animal

    @Serializable
    sealed class Outcome<out T> {
        @Serializable
        @SerialName("done")
        data class Done<T>(val value: T) : Outcome<T>()

        @Serializable
        @SerialName("failed")
        data class Failed(val reason: String) : Outcome<Nothing>()
    }

    interface Payment

    @Serializable
    @SerialName("card")
    data class Card(val lastDigits: Int, @Contextual val validUntil: LocalDate? = null, val feeRate: Float = 0.5f) : Payment

    @Serializable
    enum class Fuel {
        @SerialName("ev")
        Electric,
    }

    @Serializable
    @JvmInline
    value class Cents(val amount: Long)

    @Serializable(Csv.Serializer::class)
    data class Csv(val cells: List<String>) : List<String> by cells {
        object Serializer : AsText<Csv>("Csv", { it.joinToString(",") }, { Csv(it.split(",")) })
    }

    open class AsText<T>(name: String, val write: (T) -> String, val read: (String) -> T) : KSerializer<T> {
        override val descriptor = PrimitiveSerialDescriptor(name, PrimitiveKind.STRING)

        override fun serialize(encoder: Encoder, value: T) = encoder.encodeString(write(value))

        override fun deserialize(decoder: Decoder) = read(decoder.decodeString())
    }

    @Serializable
    data class Box<T>(val content: T)

    @Serializable
    data class Counts(
        val tiny: Byte = 10,
        val usual: Int? = 10,
        val unsigned: ULong = 10u,
        val cents: Cents = Cents(10),
        val list: List<Long> = listOf(10),
        val animal: Animal = Dog(10),
        val raw: JsonElement = JsonPrimitive(10.0),
    )

    @AfterEach
    fun restoreTheSettings() = DittoJson.configure {}

    private fun configure(settings: JsonBuilder.() -> Unit) {
        json = Json(json, settings)
        DittoJson.configure(settings)
    }

    private fun valueOf(text: String) = encodeToDittoCbor(Json.parseToJsonElement(text))

    private suspend inline fun <reified T> compare(value: T) = compare(json.serializersModule.serializer<T>(), value)

    /** Stores the value in each position, finds it by its value, and reads it back. */
    private suspend fun <T> compare(type: KSerializer<T>, value: T, expected: String = json.encodeToString(type, value)) {
        val id = UUID.randomUUID().toString()
        val document = mapOf(
            "_id" to id,
            "entry" to value,
            "list" to listOf(value),
            "typed" to encodeToDittoCbor(type, value),
            "box" to encodeToDittoCbor(Box.serializer(type), Box(value)),
        )
        store.execute("INSERT INTO things DOCUMENTS (:d)", mapOf("d" to document))
        val isEqual = if (expected == "null") "IS NULL" else "= :v"
        val query = "SELECT :v AS bare, entry, list[0] AS item, typed, box.content AS property FROM things " +
            "WHERE _id = :id AND entry $isEqual AND box.content $isEqual"
        val rows = store.execute(query, mapOf("id" to id, "v" to value)).items
        assertThat(rows).describedAs(expected).hasSize(1)
        val parsed = Json.parseToJsonElement(expected)
        val row = Json.parseToJsonElement(rows[0].jsonString()).jsonObject
        assertThat(row).isEqualTo(JsonObject(listOf("bare", "entry", "item", "typed", "property").associateWith { parsed }))
        assertThat(rows[0].value["entry"].decode(type) as Any?).isEqualTo(value)
        if (parsed is JsonObject) {
            val whole = store.execute("INSERT INTO things DOCUMENTS (:d) RETURNING *", mapOf("d" to value)).items[0]
            assertThat(Json.parseToJsonElement(whole.jsonString()).jsonObject - "_id").isEqualTo(parsed)
        }
    }

    @Test
    fun a_value_is_stored_as_json_writes_it_and_reads_back() = test {
        compare<Animal>(Dog())
        compare<Animal>(Stray)
        compare(listOf(Dog(1, "woof"), Stray))
        compare<Outcome<Int>>(Outcome.Failed("late"))
        compare<String?>(null)
        compare('c')
        compare(Long.MIN_VALUE)
        compare(7u)
        compare(90.minutes)
        compare(Fuel.Electric)
        compare(Cents(250))
        compare(Csv(listOf("a", "b")))
        compare(mapOf(1 to "a"))
        compare(mapOf(0.1f to true))
        compare(mapOf(Fuel.Electric to mapOf(Cents(1) to setOf(ULong.MIN_VALUE))))
        val tree = Json.parseToJsonElement("""{"a":[1,2.5,"x",true,null,[],{}],"big":9007199254740993,"none":null}""")
        for (element in tree.jsonObject.getValue("a").jsonArray.plusElement(tree)) compare(element)
    }

    @Test
    fun the_settings_of_the_application_apply_in_every_position() = test {
        configure {
            namingStrategy = JsonNamingStrategy.SnakeCase
            classDiscriminator = "class"
            serializersModule = SerializersModule {
                contextual(AsText<UUID>("Uuid", { "$it" }, UUID::fromString))
                contextual(AsText<BigDecimal>("Decimal", { "$it" }, { BigDecimal(it) }))
                contextual(AsText<Instant>("Seconds", { "${it.epochSecond}s" }, { Instant.ofEpochSecond(it.dropLast(1).toLong()) }))
                polymorphic(Payment::class) { subclass(Card::class) }
            }
        }
        compare(UUID(1, 2))
        compare(BigDecimal("12345678901234567.89"))
        compare(Instant.ofEpochSecond(7))
        compare(mapOf(UUID(1, 2) to mapOf(Instant.EPOCH to 1)))
        compare<Payment>(Card(42))
        val card = encodeToDittoCbor(Card(42, LocalDate.of(2026, 3, 15), 0.1f))
        assertThat(listOf(card["class"].string, card["valid_until"].string, card["fee_rate"].double))
            .isEqualTo(listOf("card", "2026-03-15", 0.1f.toDouble()))
    }

    @Test
    fun these_differences_from_json_are_deliberate() = test {
        // An instant has a fixed width, and a float keeps its exact value.
        compare(DittoJson.serializersModule.serializer<Instant>(), Instant.EPOCH, "\"1970-01-01T00:00:00.000Z\"")
        compare(serializer<Float>(), 0.1f, "0.10000000149011612")
        // Json writes bytes as an array of numbers.
        assertThat(encodeToDittoCbor(Box(byteArrayOf(1)))["content"].byteArray).containsExactly(1)
        // Json leaves out the discriminator where the static type is the subclass.
        assertThat(encodeToDittoCbor(Dog()).decode<Animal>()).isEqualTo(Dog())
        assertThat(encodeToDittoCbor(mapOf("a" to listOf(Dog()))) as Any).isEqualTo(mapOf("a" to listOf(Dog())).toDittoCbor())
        assertThat(encodeToDittoCbor(Outcome.Done(1)) as Any).isEqualTo(valueOf("""{"type":"done","value":1}"""))
    }

    @Test
    fun a_null_clears_its_field() = test {
        store.execute("INSERT INTO dogs DOCUMENTS (:d)", mapOf("d" to mapOf("_id" to 1, "pet" to Dog(voice = "woof"))))
        store.execute("INSERT INTO dogs DOCUMENTS (:d) ON ID CONFLICT DO UPDATE", mapOf("d" to mapOf("_id" to 1, "pet" to Dog())))
        assertThat(store.execute("SELECT * FROM dogs").items[0].value["pet"].decode<Animal>()).isEqualTo(Dog())
    }

    @Test
    fun a_whole_float_reads_into_every_integer_type_and_a_fraction_into_none() {
        val shapes = listOf("tiny", "usual", "unsigned", "cents").associateWith { "#" } +
            mapOf("list" to "[#]", "animal" to """{"age":#,"kind":"dog"}""")
        for ((field, shape) in shapes) {
            fun decoded(number: String) = valueOf("""{"raw":10.0,"$field":${shape.replace("#", number)}}""").decode<Counts>()
            assertThat(decoded("10.0")).isEqualTo(Counts())
            for (number in listOf("10.5", "1.0e20")) assertThrows<DittoException.ValidationException>(field) { decoded(number) }
        }
        assertThat(valueOf("1.0e18").decode<Long>()).isEqualTo(1_000_000_000_000_000_000)
        assertThat(listOf(10.0, 10.5, 1e19).map { DittoCborSerializable.DoubleValue(it).longOrNull }).containsExactly(10, null, null)
    }

    @Test
    fun a_value_that_would_lose_its_content_is_rejected_with_its_path() {
        val jackson = ObjectMapper().readTree("""{"a":[1]}""")
        for (value in listOf(jackson, UUID(1, 2), sequenceOf(1), Box(1), Outcome.Done(1), mapOf(1 to 1, "1" to 2), mapOf(null to 1))) {
            val failure = assertThrows<IllegalArgumentException> { mapOf("d" to mapOf("content" to listOf(value))).toDittoCbor() }
            assertThat(failure).hasMessageContaining("in the field d.content")
        }
    }
}
