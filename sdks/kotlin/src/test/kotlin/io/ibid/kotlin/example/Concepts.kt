package io.ibid.kotlin.example

import io.ibid.kotlin.Ditto
import io.ibid.kotlin.DittoAttachmentToken
import io.ibid.kotlin.DittoConfig
import io.ibid.kotlin.DittoEncryptionKey
import io.ibid.kotlin.DittoFactory
import io.ibid.kotlin.DittoSyncSubscription
import io.ibid.kotlin.DittoSyncSubscriptionOptions
import io.ibid.kotlin.DittoSyncSubscriptionPriority
import io.ibid.kotlin.DittoTransaction
import java.io.InputStream
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.map
import kotlinx.coroutines.withContext
import kotlinx.serialization.Serializable

suspend fun finishTask(ditto: Ditto): List<String> {
    ditto.store.execute("INSERT INTO tasks DOCUMENTS (:task)", mapOf("task" to mapOf("_id" to "t1", "title" to "buy milk")))
    ditto.store.execute("UPDATE tasks SET done = true WHERE _id = :id", mapOf("id" to "t1"))
    return ditto.store.execute("SELECT * FROM tasks WHERE done").items.map { it.value["title"].string }
}

fun countOpenTasks(ditto: Ditto): Flow<Int> = ditto.store.observe("SELECT * FROM tasks WHERE NOT done") { it.items.size }

@Serializable
data class TaskForm(val title: String, val done: Boolean)

suspend fun editTask(ditto: Ditto) {
    // When the form opens:
    val read = ditto.store.execute("SELECT * FROM tasks WHERE _id = 't1'").decode<TaskForm>().single()

    val edited = read.copy(title = "buy oat milk")

    // When the user saves:
    val copies = mapOf("read" to read, "edited" to edited)
    ditto.store.execute("UPDATE tasks APPLY CHANGES FROM :read TO :edited WHERE _id = 't1'", copies)
}

suspend fun archiveTasks(ditto: Ditto) {
    ditto.store.transaction { tx ->
        tx.execute("INSERT INTO archive SELECT * FROM tasks WHERE done")
        tx.execute("DELETE FROM tasks WHERE done")
        DittoTransaction.Result.Commit()
    }
}

suspend fun beginDay(ditto: Ditto, day: String, yesterday: DittoSyncSubscription?): DittoSyncSubscription {
    yesterday?.cancel()
    val today = ditto.sync.registerSubscription("SELECT * FROM orders WHERE _id.shop = 'north' AND day >= :day", mapOf("day" to day))
    ditto.store.execute("EVICT FROM orders o WHERE NOT subscribed(o)")
    return today
}

fun subscribeToProducts(ditto: Ditto): DittoSyncSubscription {
    val options = DittoSyncSubscriptionOptions(DittoSyncSubscriptionPriority.Bulk)
    return ditto.sync.registerSubscription("SELECT * FROM products", emptyMap(), options)
}

suspend fun startSync(ditto: Ditto, currentToken: suspend () -> String) {
    ditto.auth?.expirationHandler = { _, _ -> ditto.auth?.login(currentToken(), "staff") }
    ditto.sync.start()
}

suspend fun addPhoto(ditto: Ditto, content: InputStream) {
    ditto.store.newAttachment(content, mapOf("name" to "cat.jpg")).use { photo ->
        ditto.store.execute("INSERT INTO tasks DOCUMENTS ({'_id': 'cat', 'photo': :photo})", mapOf("photo" to photo))
    }
}

@Serializable
data class Illustrated(val photo: DittoAttachmentToken)

// On the other device, once the document has arrived:
suspend fun readPhoto(ditto: Ditto): ByteArray? {
    val task = ditto.store.execute("SELECT photo FROM tasks WHERE _id = 'cat'").decode<Illustrated>().single()
    return ditto.store.fetchAttachment(task.photo).asCompleted()?.attachment?.use { it.getData() }
}

fun countUndelivered(ditto: Ditto): Flow<Int> = ditto.sync.observeUndelivered().map { it.size }

suspend fun orderSoup(ditto: Ditto) {
    val written = ditto.store.execute("INSERT INTO orders DOCUMENTS ({'dish': 'soup'})")
    ditto.sync.awaitSyncedToServer(written.commitId!!)
    println("The server has the order")
}

suspend fun changeUser(ditto: Ditto, token: String) {
    withContext(Dispatchers.IO) { ditto.auth?.logout() } // stops sync
    ditto.auth?.login(token, "staff") // throws if it fails
    ditto.sync.start() // and only now show Ben's screen
}

suspend fun joinMesh(folder: String, sharedKey: String): Ditto {
    val shop = DittoFactory.open(DittoConfig("shop", DittoConfig.Connect.SmallPeersOnly(sharedKey), persistenceDirectory = folder))
    shop.sync.registerSubscription("SELECT * FROM orders")
    shop.sync.start()
    return shop
}

suspend fun openEncrypted(folder: String, key: ByteArray): Ditto =
    DittoFactory.open(DittoConfig("shop", persistenceDirectory = folder, encryptionKey = DittoEncryptionKey.raw(key)))
