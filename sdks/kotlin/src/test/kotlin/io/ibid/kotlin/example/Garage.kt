package io.ibid.kotlin.example

import io.ibid.kotlin.DittoConfig
import io.ibid.kotlin.DittoFactory
import io.ibid.kotlin.DittoTransaction
import kotlinx.coroutines.flow.first
import kotlinx.serialization.Serializable

@Serializable
data class Car(val _id: String, val color: String, val isSold: Boolean = false)

suspend fun main(args: Array<String>) {
    DittoFactory.open(DittoConfig(databaseId = "garage", persistenceDirectory = args.firstOrNull())).use { ditto ->
        ditto.store.execute("INSERT INTO cars DOCUMENTS (:car) ON ID CONFLICT DO UPDATE", mapOf("car" to Car("c1", "blue")))

        ditto.store.transaction { transaction ->
            val car = transaction.execute("SELECT * FROM cars WHERE color = 'blue'").decode<Car>().first()
            transaction.execute("UPDATE cars SET isSold = true WHERE _id = :_id", car)
            DittoTransaction.Result.Commit()
        }

        val sold = ditto.store.observe("SELECT * FROM cars WHERE isSold") { result -> result.decode<Car>() }
        println("Sold: ${sold.first()}")
    }
}
