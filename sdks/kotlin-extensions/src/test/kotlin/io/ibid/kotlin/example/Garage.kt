package io.ibid.kotlin.example

import io.ibid.DittoConfig
import io.ibid.DittoFactory
import io.ibid.kotlin.execute
import io.ibid.kotlin.observe
import io.ibid.kotlin.query
import io.ibid.kotlin.transaction
import kotlinx.coroutines.async
import kotlinx.coroutines.flow.first
import kotlinx.coroutines.runBlocking

data class Car(val _id: String, val color: String, val isSold: Boolean = false)

fun main(args: Array<String>) = runBlocking {
    val config = DittoConfig.Builder("garage").persistenceDirectory(args.firstOrNull()).build()
    DittoFactory.create(config).use { ditto ->
        val sold = async {
            ditto.observe<Car>("SELECT * FROM cars WHERE isSold").first { it.isNotEmpty() }
        }

        ditto.execute("INSERT INTO cars DOCUMENTS (:car) ON ID CONFLICT DO UPDATE", mapOf("car" to Car("c1", "blue")))

        ditto.transaction {
            val car = query<Car>("SELECT * FROM cars WHERE color = :color", mapOf("color" to "blue")).first()
            execute("UPDATE cars SET isSold = true WHERE _id = :_id", car)
        }
        println("Sold: ${sold.await()}")
    }
}
