package io.ibid.kotlin

import java.time.Instant
import kotlinx.serialization.Contextual
import kotlinx.serialization.SerialName
import kotlinx.serialization.Serializable
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test

private const val SCHEMA = """ALTER SYSTEM SET schema = 'COLLECTION orders (guests COUNTER, lines LIST (dish STRING),
    seats MAP OF STRING, note STRING, tip INTEGER, due STRING, price NUMBER, photo ATTACHMENT)'"""
private const val INSERT = """INSERT INTO orders DOCUMENTS ({'_id': 'o1', 'guests': 2, 'lines': [{'_id': 'a', 'dish': 'pie'}],
    'seats': {'a': 'ann', 'b': 'ben'}, 'note': 'window', 'due': '2026-03-15T10:30:45Z',
    'price': 10.0, 'photo': :photo})"""
private const val COLLEAGUE = """UPDATE orders APPLY guests INCREMENT BY 5
    SET lines = array_append(lines, {'_id': 'b', 'dish': 'tea'}), seats.c = 'cy', tip = 3"""
private const val SAVE = "UPDATE orders APPLY CHANGES FROM :read TO :edited WHERE _id = :id"
private const val SAVED = """SELECT [guests, lines[0].dish, lines[1].dish, seats, coalesce(note, 'none'), tip, due, price / 4,
    photo.len] AS saved FROM orders"""

@Tag("slow")
class SavingTest : Databases() {
    @Serializable
    data class Line(@SerialName("_id") val id: String, val dish: String)

    @Serializable
    data class Order(
        @SerialName("_id") val id: String,
        val guests: Long,
        val lines: List<Line>,
        val seats: Map<String, String>,
        val note: String?,
        val tip: Int = 0,
        @Contextual val due: Instant,
        val price: Double,
        val photo: DittoAttachmentToken,
    )

    @Test
    fun `a save writes only what differs between two objects`() = test {
        val (photo, retaken) = listOf(1, 2).map { store.newAttachment(ByteArray(it).inputStream()) }
        store.execute(SCHEMA)
        store.execute(INSERT, mapOf("photo" to photo))
        val read = store.execute("SELECT * FROM orders").decode<Order>().single()
        val edited = read.copy(
            guests = read.guests + 1,
            lines = read.lines.map { it.copy(dish = "tart") },
            seats = read.seats - "b",
            note = null,
            photo = retaken.token,
        )

        store.execute(COLLEAGUE)
        store.execute(SAVE, mapOf("read" to read, "edited" to edited, "id" to read.id))

        assertThat(store.execute(SAVED).items.single().jsonString())
            .isEqualTo("""{"saved":[8,"tart","tea",{"a":"ann","c":"cy"},"none",3,"2026-03-15T10:30:45Z",2.5,2]}""")
    }
}
