package io.ibid.kotlin.example

import io.ibid.kotlin.DittoAuthenticationProvider
import io.ibid.kotlin.DittoConfig
import io.ibid.kotlin.DittoFactory
import kotlinx.serialization.Serializable

@Serializable
data class Note(val author: String, val text: String)

suspend fun main(args: Array<String>) {
    val name = args[0]
    val server = DittoConfig.Connect.Server(url = args.getOrElse(1) { "http://127.0.0.1:4080" })
    DittoFactory.open(DittoConfig(databaseId = "notes", connect = server, persistenceDirectory = name)).use { ditto ->
        // The SDK calls this handler whenever the app needs a login.
        ditto.auth?.expirationHandler = { _, _ -> ditto.auth?.login("PASTE_TOKEN", DittoAuthenticationProvider.development()) }

        // A subscription says which documents to fetch from other peers.
        ditto.sync.registerSubscription("SELECT * FROM notes")
        ditto.sync.start()

        // An observer is called whenever its local result changes.
        ditto.store.registerObserver("SELECT author, text FROM notes ORDER BY at") { result -> println(result.decode<Note>()) }

        // Each line that you type is a local, durable write.
        for (text in generateSequence(::readlnOrNull)) {
            ditto.store.execute(
                "INSERT INTO notes DOCUMENTS ({'author': :name, 'text': :text, 'at': clock()})",
                mapOf("name" to name, "text" to text),
            )
        }
    }
}
