package io.ibid.android

import android.app.Application
import android.content.Context
import android.os.Build
import android.os.Handler
import android.os.Looper
import android.util.Log
import com.fasterxml.jackson.databind.Module
import com.fasterxml.jackson.module.androidrecord.AndroidRecordModule
import io.ibid.core.env.Logs
import io.ibid.kotlin.platform.DittoPlatform
import io.ibid.peer.platform.Host
import io.ibid.peer.platform.HostedDatabase
import io.ibid.peer.platform.MainThread
import io.ibid.peer.platform.TlsProvider
import io.ibid.peer.sdk.PublicRadio
import io.ibid.runtime.radio.Radio
import java.io.File
import java.net.InetAddress
import java.net.Socket
import kotlinx.coroutines.android.asCoroutineDispatcher
import org.slf4j.Logger
import org.slf4j.event.Level

internal val log: Logger = Logs.of("io.ibid.android")

/**
 * The SDK's host on Android. Installing it does no I/O and starts no thread, because it delays every start of the app.
 */
internal class AndroidHost private constructor(private val application: Application) : Host() {
    private val mainLooper = Looper.getMainLooper()
    private val mainThread = mainLooper.thread
    private val localNetworks = LocalNetworks(application)
    val supervisor = Supervisor(application)

    override fun operatingSystem() = "Android"

    override fun deviceName(): String = Build.MODEL

    override fun rootDirectory(): File = MainThread.callOff { application.noBackupFilesDir }

    /** Five eighths of two fifths are a quarter of the heap. */
    override fun budgetedHeapBytes() = Runtime.getRuntime().maxMemory() / 5 * 2

    override fun isMainThread() = Thread.currentThread() === mainThread

    override fun tryLog(level: Level, message: String): Boolean {
        val priority = when (level) {
            Level.ERROR -> Log.ERROR
            Level.WARN -> Log.WARN
            Level.INFO -> Log.INFO
            Level.DEBUG -> Log.DEBUG
            Level.TRACE -> Log.VERBOSE
        }
        message.lineSequence().flatMap { it.chunked(LOGCAT_CHARS) }.forEach { Log.println(priority, "Ibid", it) }
        return true
    }

    override fun tls() = if (Build.VERSION.SDK_INT >= TLS_13_API) TlsProvider.SYSTEM else TlsProvider.CONSCRYPT

    override fun jacksonModules(): List<Module> = listOf(AndroidRecordModule())

    override fun bluetooth(): Radio.Driver? = supervisor.bluetooth.takeIf { it.permissions.canUseBluetooth }?.let(PublicRadio::adapt)

    override fun wifiAware(): Radio.Driver? = supervisor.wifiAware.takeIf { it.permissions.canUseWifiAware }?.let(PublicRadio::adapt)

    override fun resolve(name: String) = localNetworks.resolve(name)

    override fun chooseNetwork(socket: Socket, destination: InetAddress) = localNetworks.bind(socket, destination)

    override fun onSyncWork() = supervisor.wakefulness.onWork()

    override fun beginSyncWork() = supervisor.wakefulness.beginWork()

    override fun onOpened(database: HostedDatabase) = supervisor.add(database)

    override fun onSyncChanged(database: HostedDatabase) = supervisor.reconcileSoon()

    override fun onPermissionsChanged() = supervisor.reconnectSoon()

    override fun onClosed(database: HostedDatabase) = supervisor.remove(database)

    private inner class KotlinPlatform : DittoPlatform {
        override val isMainThread get() = this@AndroidHost.isMainThread()

        // Dispatchers.Main would search the APK for its provider.
        override val dispatcher by lazy { Handler(mainLooper).asCoroutineDispatcher() }
    }

    companion object {
        private const val TLS_13_API = 29

        /** Logcat cuts an entry at about 4,000 bytes, and a character takes up to three. */
        private const val LOGCAT_CHARS = 1_300

        @Synchronized
        fun install(context: Context): AndroidHost {
            // In attachBaseContext there is no applicationContext yet.
            val application = requireNotNull((context.applicationContext ?: context) as? Application) {
                "Cannot initialize Ibid with $context, which has no Application; call this in Application.onCreate"
            }
            val installed = current()
            if (installed is AndroidHost && installed.application === application) return installed
            return AndroidHost(application).also {
                Host.install(it)
                DittoPlatform.current = it.KotlinPlatform()
            }
        }

        fun installed() = checkNotNull(current() as? AndroidHost) {
            "Ibid has no Context in this process; call DittoInitializer.initialize(context) in Application.onCreate"
        }
    }
}
