package io.ibid.kotlin.example

import io.ibid.kotlin.Ditto
import io.ibid.kotlin.DittoAuthenticationProvider
import io.ibid.kotlin.DittoConfig
import io.ibid.kotlin.DittoFactory

fun connect(url: String, token: String, caPem: String? = null, directory: String? = null): Ditto {
    val config = DittoConfig(
        databaseId = "shop",
        connect = DittoConfig.Connect.Server(url = url),
        persistenceDirectory = directory,
        serverCaPem = caPem,
    )
    return DittoFactory.create(config = config).apply {
        auth?.expirationHandler = { ditto, _ ->
            ditto.auth?.login(token = token, provider = DittoAuthenticationProvider.development())
        }
        updateTransportConfig { it.peerToPeer.lan { enabled = false } } // only through the server
        sync.registerSubscription("SELECT * FROM cars")
        sync.start()
    }
}
