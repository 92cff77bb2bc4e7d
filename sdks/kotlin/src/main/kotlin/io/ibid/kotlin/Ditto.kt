package io.ibid.kotlin

import io.ibid.kotlin.transports.DittoTransportConfig
import io.ibid.kotlin.transports.UnsupportedSettings
import io.ibid.kotlin.transports.toJavaConfig
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.SharedFlow
import kotlinx.coroutines.flow.asSharedFlow

/** An open database, from [DittoFactory]. Thread-safe. */
class Ditto internal constructor(val config: DittoConfig, private val bridge: Bridge) : DittoResource {
    /** The same database in the Java SDK, whose calls may block. Close it and configure its transports through this class only. */
    val javaInstance: io.ibid.Ditto = bridge.ditto

    val store: DittoStore = DittoStore(bridge)
    val sync: DittoSync = DittoSync(bridge, store)
    val presence: DittoPresence = DittoPresence(bridge)
    val diskUsage: DittoDiskUsage = DittoDiskUsage(bridge)
    val smallPeerInfo: DittoSmallPeerInfo = DittoSmallPeerInfo(bridge)

    /** Null for [DittoConfig.Connect.SmallPeersOnly]. */
    val auth: DittoAuthenticator? = javaInstance.auth?.let { DittoAuthenticator(this, bridge, it) }

    val absolutePersistenceDirectory: String get() = javaInstance.absolutePersistenceDirectory

    /** Always true: Ibid needs no licence. */
    val isActivated: Boolean get() = javaInstance.isActivated
    val isClosed: Boolean get() = bridge.isClosed

    /**
     * Failures that no call could throw: of a command that Android's main thread has queued, such as [DittoSync.start], and of a
     * registered observer. They are also logged. A new collector first gets the latest 16.
     */
    val backgroundFailures: SharedFlow<DittoException> = bridge.failures.asSharedFlow()

    /** The name that other peers see from the next start of sync. */
    var deviceName: String
        get() = javaInstance.deviceName
        set(name) = offMainThread { javaInstance.deviceName = name }

    private val transportLock = Any()
    private val unsupportedSettings = UnsupportedSettings()

    /** Takes effect while sync is active too. A part that fails then, such as a port in use, shows in [transportCondition]. */
    @Volatile
    var transportConfig: DittoTransportConfig = DittoTransportConfig.STANDARD
        set(config) {
            bridge.checkOpen()
            translating { config.toJavaConfig() } // rejects invalid values while the caller can still catch that
            field = config
            unsupportedSettings.warnOf(config)
            bridge.command("Configuring the transports") {
                synchronized(transportLock) { javaInstance.transportConfig = field.toJavaConfig() }
            }
        }

    /** The condition of each transport, and then each change. */
    val transportCondition: Flow<DittoTransportConditionEvent> = bridge.watch { emit ->
        javaInstance.observeTransportConditions { emit(DittoTransportConditionEvent(it)) }
    }

    /** Edits a copy of [transportConfig], and applies it. */
    fun updateTransportConfig(block: (DittoTransportConfig.Builder) -> Unit) {
        transportConfig = DittoTransportConfig.Builder(transportConfig).also(block).build()
    }

    /** Accepts any token that is not blank, since Ibid needs no licence. */
    fun setOfflineOnlyLicenseToken(token: String): Unit = translating { javaInstance.setOfflineOnlyLicenseToken(token) }

    /** Makes the transports use an Android permission that the user has just granted. A JVM has no such permissions. */
    fun refreshPermissions(): Unit = javaInstance.refreshPermissions()

    /** The older name of [DittoSync.start]. */
    fun startSync(): Unit = sync.start()

    /** The older name of [DittoSync.stop]. */
    fun stopSync(): Unit = sync.stop()

    /** The older name of [DittoSync.isActive]. */
    val isSyncActive: Boolean get() = sync.isActive

    /**
     * Rejects new calls, ends observers and flows, gives submitted statements and transactions 10 s to finish, and unlocks the directory.
     * Android's main thread and a transaction's block do not wait for that; the next [DittoFactory.create] does.
     */
    override fun close(): Unit = bridge.close()

    /** Like [close], but suspends until the directory is unlocked. */
    suspend fun closeAndJoin(): Unit = bridge.closeAndJoin()

    companion object {
        const val VERSION: String = io.ibid.Ditto.VERSION
    }
}
