package io.ibid.kotlin

import io.ibid.kotlin.generated.Names
import io.ibid.kotlin.generated.Work
import io.ibid.kotlin.generated.WorkId2
import io.ibid.kotlin.generated.WorkItemsElement
import io.ibid.kotlin.generated.WorkRoomsElement
import java.io.File
import kotlinx.serialization.json.JsonPrimitive
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test

/** The classes come from `ibid types --kotlin`, which `TypesCommandTest` checks. */
@Tag("slow")
class GeneratedTypesTest : Databases() {
    private suspend fun declareSchema() {
        val schema = File("../../cli/src/test/resources/io/ibid/cli/types/shapes.dql").readText()
        store.execute("ALTER SYSTEM SET schema = :text", mapOf("text" to schema))
    }

    @Test
    fun `a document loses nothing in the SDK`() = test {
        declareSchema()
        val photo = store.newAttachment(ByteArray(2).inputStream())
        val work = Work(
            _id = WorkId2("acme"),
            status = "open",
            serial = Long.MIN_VALUE,
            price = 2.5,
            minutes = 30,
            position = JsonPrimitive("roof"),
            rooms = mapOf("hall" to WorkRoomsElement(2.5)),
            grid = listOf(listOf(1L)),
            items = listOf(WorkItemsElement("a", null, true, photo.token)),
        )
        store.execute("INSERT INTO work DOCUMENTS (:work)", mapOf("work" to work))
        assertThat(store.execute("SELECT * FROM work").decode<Work>()).containsExactly(work)
        assertThat(store.execute("SELECT * FROM work WHERE balance IS MISSING").items).hasSize(1)
    }

    @Test
    fun `an adapted name keeps its stored form`() = test {
        declareSchema()
        val names = Names(JsonPrimitive("a"), class_2 = "x", `$ref` = "y", user = "z")
        store.execute("INSERT INTO names DOCUMENTS (:names)", mapOf("names" to names))
        assertThat(store.execute("SELECT * FROM names WHERE `class` = 'x'").decode<Names>()).containsExactly(names)
    }
}
