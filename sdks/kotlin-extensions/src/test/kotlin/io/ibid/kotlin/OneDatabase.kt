package io.ibid.kotlin

import io.ibid.Ditto
import io.ibid.DittoConfig
import io.ibid.DittoFactory
import java.nio.file.Path
import kotlin.time.Duration.Companion.seconds
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withTimeout
import org.junit.jupiter.api.AfterEach
import org.junit.jupiter.api.BeforeEach
import org.junit.jupiter.api.io.TempDir

const val CARS = "SELECT * FROM cars ORDER BY _id"
const val INSERT = "INSERT INTO cars DOCUMENTS (:car)"

/** Gives each test an open database. */
abstract class OneDatabase {
    lateinit var ditto: Ditto

    @BeforeEach
    fun open(@TempDir directory: Path) {
        ditto = DittoFactory.create(DittoConfig.Builder("shop").persistenceDirectory(directory).build())
    }

    @AfterEach
    fun close() = ditto.close()

    fun suspending(body: suspend CoroutineScope.() -> Unit) = runBlocking { withTimeout(300.seconds, body) }
}
