package io.ibid.kotlin

import io.ibid.testkit.Wait
import java.nio.file.Path
import java.util.concurrent.CopyOnWriteArrayList
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.Job
import kotlinx.coroutines.launch
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withTimeout
import org.junit.jupiter.api.AfterEach
import org.junit.jupiter.api.io.TempDir

/** Opens databases in a temporary folder, and closes them after the test. */
abstract class Databases {
    @TempDir
    lateinit var folder: Path
    private val opened = CopyOnWriteArrayList<Ditto>()
    val ditto by lazy { open(config()) }
    val store get() = ditto.store

    fun config(name: String = "device") = DittoConfig("shop", persistenceDirectory = folder.resolve(name).toString())

    fun open(config: DittoConfig, scope: CoroutineScope? = null) = DittoFactory.create(config, scope).also(opened::add)

    @AfterEach
    fun closeDatabases() = opened.forEach(Ditto::close)
}

/** Runs a test on one thread, so that a call that blocks that thread stalls the test. */
fun test(body: suspend CoroutineScope.() -> Unit) = runBlocking { withTimeout(Wait.LIMIT_MS.toLong(), body) }

suspend fun DittoQueryExecuting.insert(id: String, collection: String = "cars") =
    execute("INSERT INTO $collection DOCUMENTS ({'_id': :id})", mapOf("id" to id))

val DittoQueryResult.ids get() = items.map { it.value["_id"].string }

suspend fun DittoQueryExecuting.ids(collection: String = "cars") = execute("SELECT * FROM $collection ORDER BY _id").ids

/** Starts a transaction that inserts `held`, and keeps the write lock until [release] completes. */
suspend fun CoroutineScope.holdWriteLock(store: DittoStore, release: Job): Job {
    val holds = Job()
    val transaction = launch {
        store.transaction {
            it.insert("held")
            holds.complete()
            release.join()
            DittoTransaction.Result.Commit()
        }
    }
    holds.join()
    return transaction
}
