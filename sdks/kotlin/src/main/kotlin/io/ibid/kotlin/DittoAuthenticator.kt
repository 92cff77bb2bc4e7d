package io.ibid.kotlin

import java.util.concurrent.CompletableFuture
import kotlinx.coroutines.ExperimentalForInheritanceCoroutinesApi
import kotlinx.coroutines.flow.FlowCollector
import kotlinx.coroutines.flow.MutableStateFlow
import kotlinx.coroutines.flow.StateFlow
import kotlinx.coroutines.runBlocking

/** Logs in at the server of [DittoConfig.Connect.Server]. */
class DittoAuthenticator internal constructor(
    private val ditto: Ditto,
    private val bridge: Bridge,
    private val delegate: io.ibid.DittoAuthenticator,
) {
    private val statuses = Statuses()

    /**
     * A handler that must call [login], and must be set before sync starts. It runs halfway through a login's lifetime
     * with the seconds left, and every 5 s with 0.0 while no user is logged in. Its exceptions are logged. It is
     * cancelled when sync stops, or if it hangs for 20 s.
     */
    @Volatile
    var expirationHandler: (suspend (ditto: Ditto, timeUntilExpiration: Double) -> Unit)? = null
        set(handler) {
            field = handler
            delegate.expirationHandler = handler?.let {
                io.ibid.DittoAuthenticator.ExpirationHandler { _, left ->
                    // The Java SDK gives each call a thread, and interrupts it to cancel the call.
                    runBlocking(bridge.handlers.coroutineContext) { handler(ditto, left.toMillis() / 1000.0) }
                    CompletableFuture.completedFuture(null)
                }
            }
        }

    val status: DittoAuthenticationStatus get() = delegate.status.let { DittoAuthenticationStatus(it.isAuthenticated, it.userId) }

    /** Returns the login status. Collectors see a login, a logout or an expiry at once. */
    fun observeStatus(): StateFlow<DittoAuthenticationStatus> = statuses

    /**
     * Logs in, and returns the server's client info as JSON, if it has any. Cancellation ends the wait; [logout] also discards the login.
     *
     * @throws DittoException.AuthenticationException if the server rejects the token or cannot be reached
     */
    suspend fun login(token: String, provider: DittoAuthenticationProvider): String? = login(token, provider.rawValue)

    /** Logs in at the provider with this name in the server's configuration. */
    suspend fun login(token: String, provider: String): String? {
        val result = bridge.await { delegate.login(token, provider) }
        statuses.refresh()
        val failure = result.exception() ?: return result.clientInfoJson()
        throw if (failure is io.ibid.DittoException.AuthenticationException) {
            DittoException.AuthenticationException(failure.code, failure.message, failure, result.clientInfoJson())
        } else {
            translate(failure)
        }
    }

    /** Stops sync, discards the login, and then runs [cleanupFn] on this thread. Documents and undelivered work stay on the device. */
    @JvmOverloads
    fun logout(cleanupFn: ((Ditto) -> Unit)? = null) {
        bridge.checkOpen()
        bridge.afterQueue { delegate.logout() }
        statuses.refresh()
        cleanupFn?.invoke(ditto)
    }

    /** The users to whom [switchTo] can change, in ascending order. */
    val rememberedUsers: List<String> get() = delegate.rememberedUsers

    /** Remembers the present login and its renewals under a PIN or key, so that its user can return by [switchTo]. */
    suspend fun remember(secret: String) {
        bridge.await { delegate.remember(secret) }
    }

    /** Works like [logout], but keeps the user's remembered login. */
    fun lock() {
        bridge.checkOpen()
        bridge.afterQueue { delegate.lock() }
        statuses.refresh()
    }

    /**
     * Changes to a remembered user, without the server. Start sync again if a lock has stopped it.
     *
     * @throws DittoException.AuthenticationException if the user is not among the [rememberedUsers], or the secret is wrong. The tenth wrong
     *   secret in a row erases the login
     */
    suspend fun switchTo(userId: String, secret: String) {
        bridge.await { delegate.switchTo(userId, secret) }
        statuses.refresh()
    }

    /** Polls only while it is collected, and yet never has a stale value. `stateIn` offers only one of the two. */
    @OptIn(ExperimentalForInheritanceCoroutinesApi::class)
    private inner class Statuses : StateFlow<DittoAuthenticationStatus> {
        private val latest = MutableStateFlow(status)
        override val value get() = status
        override val replayCache get() = listOf(status)

        @Synchronized
        fun refresh() {
            latest.value = status
        }

        override suspend fun collect(collector: FlowCollector<DittoAuthenticationStatus>): Nothing {
            refresh()
            delegate.observeStatus { refresh() }.use { latest.collect(collector) }
        }
    }
}

/** A provider that checks the token of a login. [rawValue] is its name in the server's configuration. */
data class DittoAuthenticationProvider(val rawValue: String) {
    companion object {
        /** The provider of `ibid serve --dev-token`. */
        @JvmStatic
        fun development(): DittoAuthenticationProvider = custom(io.ibid.DittoAuthenticationProvider.development().rawValue)

        @JvmStatic
        fun custom(name: String): DittoAuthenticationProvider = DittoAuthenticationProvider(name)
    }
}

/** Whether this peer has a login that has not expired, and whose it is. */
data class DittoAuthenticationStatus(val isAuthenticated: Boolean, val userId: String?)
