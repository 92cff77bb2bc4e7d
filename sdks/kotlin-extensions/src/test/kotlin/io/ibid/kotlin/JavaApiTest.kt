package io.ibid.kotlin

import io.ibid.DittoDiff
import io.ibid.DittoTransaction
import io.ibid.kotlin.example.Car
import kotlinx.coroutines.channels.Channel
import kotlinx.coroutines.future.await
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Test

/** The Java API as Kotlin calls it: above all, these overloads must resolve. */
class JavaApiTest : OneDatabase() {

    @Test
    fun statements_take_maps_data_classes_and_handlers() = suspending {
        val store = ditto.getStore()
        store.execute(INSERT, mapOf("car" to Car("c1", "blue", isSold = true))).await()
        store.execute(INSERT, mutableMapOf("car" to mapOf("_id" to "c2", "color" to "red", "note" to null))).await()
        ditto.store.execute(INSERT, mapOf("car" to Car("c3", "red")))
        store.transaction { tx ->
            tx.execute(INSERT, mapOf("car" to Car("c4", "red"))).thenApply { DittoTransaction.Result.commit(Unit) }
        }.await()

        val byColor = "SELECT * FROM cars WHERE color = :color"
        assertThat(store.execute(CARS) { it.items.size }.await()).isEqualTo(4)
        assertThat(store.execute(byColor, mapOf("color" to "red")) { it.items.size }.await()).isEqualTo(3)
        assertThat(store.executeRaw(byColor, mapOf("color" to "red")).await().items).hasSize(3)
        assertThat(store.executeRaw(byColor, Car("any", "blue")).await().items.single().`as`(Car::class.java))
            .isEqualTo(Car("c1", "blue", isSold = true))
    }

    @Test
    fun listeners_and_configuration_take_lambdas() = suspending {
        val heard = Channel<String>(Channel.UNLIMITED)
        val none = emptyMap<String, Any>()
        ditto.store.registerObserver(CARS) { heard.trySend("blocking ${it.items.size}") }
        ditto.store.registerObserver(CARS, none) { result -> heard.trySend("arguments ${result.items.size}") }
        ditto.getStore().registerObserver(CARS, none) { heard.trySend("staged ${it.items.size}") }
        ditto.getStore().registerObserver(CARS, none) { _, diff: DittoDiff -> heard.trySend("diff ${diff.moves.size}") }
        ditto.getStore().registerObserver(CARS, none) { _, _: Runnable -> heard.trySend("signal") }
        ditto.getStore().registerObserver(CARS, none) { _, diff, _ -> heard.trySend("both ${diff.moves.size}") }
        assertThat(List(6) { heard.receive() })
            .containsExactlyInAnyOrder("blocking 0", "arguments 0", "staged 0", "diff 0", "signal", "both 0")

        ditto.updateTransportConfig { it.connect().addTcpServers("127.0.0.1:4040") }
        assertThat(ditto.transportConfig.connect.tcpServers).containsExactly("127.0.0.1:4040")
    }
}
