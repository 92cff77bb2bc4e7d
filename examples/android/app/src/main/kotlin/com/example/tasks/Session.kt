package com.example.tasks

import io.ibid.kotlin.Ditto
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.withContext

class Session(private val ditto: Ditto) {
    private val auth = checkNotNull(ditto.auth) { "A login needs a server: add server.txt to the assets" }

    /** Tells the screen who is logged in. */
    val status = auth.observeStatus()

    /** Ibid calls [currentToken] whenever it needs a login. It keeps the last one, so this works offline too. */
    suspend fun start(currentToken: suspend () -> String) {
        auth.expirationHandler = { _, _ -> auth.login(token = currentToken(), provider = "staff") }
        ditto.sync.start()
    }

    /** Stops sync. Work that has not been synced stays on the phone. */
    suspend fun signOut() = withContext(Dispatchers.IO) { auth.logout() }
}
