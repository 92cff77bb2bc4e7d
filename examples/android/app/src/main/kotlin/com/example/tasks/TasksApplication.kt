package com.example.tasks

import android.app.Application
import io.ibid.kotlin.Ditto
import io.ibid.kotlin.DittoAuthenticationProvider
import io.ibid.kotlin.DittoConfig
import io.ibid.kotlin.DittoFactory
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.Deferred
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.async

/** Opens the database once, for the life of the process. */
open class TasksApplication : Application() {
    lateinit var ditto: Deferred<Ditto>

    override fun onCreate() {
        super.onCreate()
        ditto = CoroutineScope(Dispatchers.IO).async { open() }
    }

    private suspend fun open(): Ditto {
        val connect = when (val url = asset("server.txt")) {
            null -> DittoConfig.Connect.SmallPeersOnly(privateKey = asset("shared-key.pem"))
            else -> DittoConfig.Connect.Server(url = url)
        }
        val ditto = DittoFactory.open(DittoConfig(databaseId = "tasks", connect = connect, serverCaPem = asset("ca.pem")))
        asset("schema.dql")?.let { ditto.store.execute("ALTER SYSTEM SET schema = :text", mapOf("text" to it)) }
        val token = asset("token.txt") ?: "PASTE_TOKEN"
        val provider = asset("provider.txt") ?: DittoAuthenticationProvider.development().rawValue
        ditto.auth?.expirationHandler = { expiring, _ -> expiring.auth?.login(token, provider) }
        ditto.sync.registerSubscription("SELECT * FROM tasks")
        ditto.sync.start()
        return ditto
    }

    protected open fun asset(name: String): String? =
        if (name in assets.list("").orEmpty()) assets.open(name).reader().use { it.readText().trim() } else null
}
