package io.ibid.android

import android.app.Application
import android.content.ComponentCallbacks2
import android.content.pm.ApplicationInfo
import android.content.res.Configuration
import io.ibid.android.aware.AwareDriver
import io.ibid.android.bluetooth.BluetoothDriver
import io.ibid.kotlin.transports.DittoForegroundService
import io.ibid.kotlin.transports.DittoSyncPermissions
import io.ibid.kotlin.transports.declaredPermissions
import io.ibid.kotlin.transports.localNetworkPermissions
import io.ibid.peer.engine.ProcessMemory
import io.ibid.peer.platform.HostedDatabase
import io.ibid.peer.platform.Platform
import io.ibid.runtime.sync.PowerState
import java.util.concurrent.atomic.AtomicBoolean

/**
 * Keeps the open databases in step with the device's state. After every change, [reconcile] compares the desired state
 * with the actual one. Any thread may report events without blocking, and one worker thread owns the state.
 */
internal class Supervisor(private val application: Application) {
    private val worker = Platform.current().newIoExecutor("ibid-android", 1)
    private val isReconcileDue = AtomicBoolean()
    private val isReconnectDue = AtomicBoolean()
    private val databases = mutableSetOf<HostedDatabase>()
    private val activities = VisibleActivities(::reconcileSoon)
    private val doze = DozeMonitor(application, ::reconcileSoon)
    private val networks = NetworkMonitor(application, ::reconnectSoon)
    private val lan = LanAccess(application)
    private val service = ForegroundServiceControl(application)
    private var missingPermissions = emptyList<String>()
    val wakefulness = Wakefulness(application, ::reconnectSoon)
    val bluetooth = BluetoothDriver(application)
    val wifiAware = AwareDriver(application)

    init {
        application.registerActivityLifecycleCallbacks(activities)
        application.registerComponentCallbacks(MemoryCallbacks())
    }

    fun add(database: HostedDatabase) = submit {
        databases += database
        reconcileSoon()
        warnIfBackedUp(database)
    }

    fun remove(database: HostedDatabase) = submit {
        databases -= database
        reconcileSoon()
    }

    fun onServiceStarted(started: DittoForegroundService) = submit {
        service.onStarted(started)
        reconcileSoon()
    }

    fun onServiceDestroyed() = submit {
        service.onDestroyed()
        reconcileSoon()
    }

    fun reconnectSoon() {
        isReconnectDue.set(true)
        reconcileSoon()
    }

    fun reconcileSoon() {
        if (!isReconcileDue.getAndSet(true)) submit(::reconcile)
    }

    fun submit(task: () -> Unit) = worker.execute { attempt("Following the device's state", task) }

    private fun reconcile() {
        isReconcileDue.set(false)
        val isSyncing = databases.any { it.isSyncActive }
        if (isSyncing) attempt("Checking the permissions", ::checkPermissions)
        val reconnects = isReconnectDue.getAndSet(false)
        attempt("Watching the networks") { networks.setEnabled(isSyncing) }
        attempt("Watching for Doze") { doze.setEnabled(isSyncing) }
        attempt("Starting the foreground service") { service.reconcile(isSyncing, activities.appearances) }
        attempt("Keeping the processor awake") { wakefulness.setMode(if (isSyncing) service.wakeMode else Wakefulness.Mode.OFF) }
        val power = when {
            activities.isAnyVisible -> PowerState.FOREGROUND
            isSyncing && doze.withholdsNetwork && !service.isRunning -> PowerState.SUSPENDED
            else -> PowerState.BACKGROUND
        }
        attempt("Taking the multicast lock") { lan.setNeeded(power != PowerState.SUSPENDED && databases.any { it.needsMulticast() }) }
        attempt("Updating the radios") {
            val isResponsive = activities.isAnyVisible || (isSyncing && service.isAnyInForeground)
            for (driver in listOf(bluetooth, wifiAware)) {
                driver.isDiscoverable = isResponsive
                driver.recheck()
            }
        }
        for (database in databases) {
            database.setPowerState(power)
            if (reconnects) database.reconnect()
        }
    }

    /** Android reports no granted permission, and dials that failed without it are in their backoff. */
    private fun checkPermissions() {
        val missing = DittoSyncPermissions(application).missingPermissions().toList()
        if (!missing.containsAll(missingPermissions)) isReconnectDue.set(true)
        warnIfUndeclared(missing - missingPermissions.toSet())
        missingPermissions = missing
    }

    /** Android denies the request for an undeclared permission without asking the user. */
    private fun warnIfUndeclared(missing: List<String>) {
        for (permission in missing.filter { it in application.localNetworkPermissions && it !in application.declaredPermissions }) {
            log.warn(
                "Android blocks peers and servers on the local network, and Wi-Fi Aware. To use them, " +
                    "add <uses-permission android:name=\"{}\" /> to the app's manifest, and request that permission from the user",
                permission,
            )
        }
    }

    /**
     * Runs a call that a system service may reject. An uncaught exception would end the app, which can sync without
     * these services.
     */
    private fun attempt(operation: String, task: () -> Unit) {
        try {
            task()
        } catch (e: RuntimeException) {
            log.warn("{} failed, and will be retried when the app is next shown", operation, e)
        }
    }

    private fun warnIfBackedUp(database: HostedDatabase) {
        val allowsBackup = application.applicationInfo.flags and ApplicationInfo.FLAG_ALLOW_BACKUP != 0
        val folder = database.directory().toFile()
        if (allowsBackup && listOf(application.noBackupFilesDir, application.cacheDir).none { folder.startsWith(it) }) {
            log.warn(
                "Android may back up {}, and a restored copy would be a second device with the same key. " +
                    "Use a relative persistenceDirectory, or exclude this one in the app's backup rules",
                folder,
            )
        }
    }

    private inner class MemoryCallbacks : ComponentCallbacks2 {
        override fun onTrimMemory(level: Int) = onLowMemory()

        override fun onLowMemory() = submit { ProcessMemory.BUDGET.emptyCaches() }

        override fun onConfigurationChanged(configuration: Configuration) = Unit
    }
}
