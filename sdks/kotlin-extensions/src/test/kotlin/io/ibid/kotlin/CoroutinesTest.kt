package io.ibid.kotlin

import io.ibid.DittoException
import io.ibid.kotlin.example.Car
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.awaitCancellation
import kotlinx.coroutines.cancelAndJoin
import kotlinx.coroutines.flow.first
import kotlinx.coroutines.flow.onEach
import kotlinx.coroutines.flow.take
import kotlinx.coroutines.flow.toList
import kotlinx.coroutines.launch
import kotlinx.coroutines.withContext
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.assertThrows

class CoroutinesTest : OneDatabase() {
    private val blue = Car("c1", "blue")
    private val red = Car("c2", "red", isSold = true)

    enum class Fuel { PETROL }

    @JvmInline value class Plate(val text: String)

    data class Engine(val kW: Int, val fuel: Fuel)

    data class Van(
        val _id: String,
        val isSold: Boolean,
        val xOffset: Double,
        val plate: Plate,
        val engines: List<Engine>,
        val note: String?,
    )

    private suspend fun insert(car: Any) = ditto.execute(INSERT, mapOf("car" to car))

    @Test
    fun a_data_class_is_stored_under_the_names_of_its_properties_and_read_back() = suspending {
        val van = Van("v1", true, 1.5, Plate("B-1"), listOf(Engine(90, Fuel.PETROL)), null)
        insert(van)
        val item = ditto.execute(CARS).items.single()
        assertThat(item.jsonString).isEqualTo(
            """{"_id":"v1","engines":[{"fuel":"PETROL","kW":90}],"isSold":true,"note":null,"plate":"B-1","xOffset":1.5}""",
        )
        assertThat(item.decode<Van>()).isEqualTo(van)
        assertThat(item.fields["plate"] as String).isEqualTo("B-1")
    }

    @Test
    fun a_missing_field_takes_its_default_or_is_named_in_the_error() = suspending {
        insert(mapOf("_id" to "c1", "color" to "blue", "unknown" to 1))
        assertThat(ditto.query<Car>(CARS)).containsExactly(blue)
        assertThat(ditto.query<Engine>("SELECT 'PETROL' AS fuel")).containsExactly(Engine(0, Fuel.PETROL))
        val failure = assertThrows<DittoException> { ditto.query<Car>("SELECT _id FROM cars") }
        assertThat(failure.code).isEqualTo("validation/type-mismatch")
        assertThat(failure).hasMessageContaining("color")
    }

    @Test
    fun a_failed_statement_throws_its_own_exception() = suspending {
        assertThat(assertThrows<DittoException> { ditto.execute("SELEKT") }.code).isEqualTo("query/invalid")
        assertThat(assertThrows<DittoException> { ditto.observe<Car>("SELEKT").first() }.code).isEqualTo("query/invalid")
        assertThat(assertThrows<IllegalArgumentException> { ditto.execute(CARS, 7) }).hasMessageContaining("a map or a data class")
    }

    @Test
    fun a_transaction_commits_across_threads_and_returns_its_value() = suspending {
        val seen = ditto.transaction {
            withContext(Dispatchers.Default) { execute(INSERT, mapOf("car" to blue)) }
            query<Car>(CARS)
        }
        assertThat(seen).containsExactly(blue).isEqualTo(ditto.query<Car>(CARS))
    }

    @Test
    fun an_exception_or_a_cancellation_rolls_back_and_frees_the_write_lock() = suspending {
        assertThrows<ArithmeticException> {
            ditto.transaction<Unit> {
                execute(INSERT, mapOf("car" to blue))
                throw ArithmeticException()
            }
        }
        val written = CompletableDeferred<Unit>()
        val holder = launch {
            ditto.transaction<Unit> {
                execute(INSERT, mapOf("car" to blue))
                written.complete(Unit)
                awaitCancellation()
            }
        }
        written.await()
        val waiter = launch(Dispatchers.Unconfined) { ditto.transaction { execute(INSERT, mapOf("car" to blue)) } }
        waiter.cancelAndJoin()
        holder.cancelAndJoin()
        insert(red)
        assertThat(ditto.query<Car>(CARS)).containsExactly(red)
    }

    @Test
    fun a_transaction_refuses_what_it_cannot_do_at_once() = suspending {
        assertThrows<IllegalStateException> { ditto.transaction { withContext(Dispatchers.Default) { insert(blue) } } }
        assertThrows<IllegalStateException> { ditto.transaction { ditto.transaction {} } }
        val readOnly = assertThrows<DittoException> {
            ditto.transaction(isReadOnly = true) { execute(INSERT, mapOf("car" to blue)) }
        }
        assertThat(readOnly.code).isEqualTo("store/transaction-read-only")
        ditto.close()
        assertThat(assertThrows<DittoException> { ditto.transaction {} }.code).isEqualTo("store/closed")
    }

    @Test
    fun a_slow_collector_skips_to_the_newest_result_and_its_observer_ends_with_it() = suspending {
        val results = ditto.observeChanges<Car>(CARS)
            .onEach { if (it.items.isEmpty()) listOf(blue, red).forEach { car -> insert(car) } }
            .take(2)
            .toList()
        assertThat(results.last().items).containsExactly(blue, red)
        assertThat(results.last().diff.insertions).containsExactlyInAnyOrder(0, 1)
        assertThat(ditto.getStore().observers).isEmpty()
    }

    @Test
    fun a_large_result_decodes_only_its_changed_rows() = suspending {
        val query = "SELECT * FROM numbers WHERE n >= 0 ORDER BY n"
        ditto.execute("INSERT INTO numbers DOCUMENTS (:all)", mapOf("all" to List(1100) { mapOf("_id" to it, "n" to 2 * it - 2) }))
        val change = "UPDATE numbers SET n = CASE _id WHEN 0 THEN 41 WHEN 5 THEN -1 WHEN 7 THEN 901 ELSE 17 END WHERE _id IN (0, 5, 7, 9)"
        val (first, second) = ditto.observe<Map<String, Any?>>(query).onEach { ditto.execute(change) }.take(2).toList()
        assertThat(second).isNotEqualTo(first).isEqualTo(ditto.query<Map<String, Any?>>(query))
        assertThat(second.last()).isSameAs(first.last())
    }

    @Test
    fun a_flow_completes_when_the_database_is_closed() = suspending {
        assertThat(ditto.presence.observe().asFlow().first().remotePeers).isEmpty()
        assertThat(ditto.observe(CARS) { it.items.size }.onEach { ditto.close() }.toList()).containsExactly(0)
    }
}
