package io.ibid.examples.android

import android.net.ConnectivityManager
import android.net.wifi.WifiManager
import io.ibid.kotlin.transports.DittoSyncPermissions
import java.time.Duration
import java.util.concurrent.SynchronousQueue
import java.util.concurrent.TimeUnit.MILLISECONDS
import kotlin.concurrent.thread
import kotlin.system.exitProcess
import org.junit.Test
import org.junit.runner.RunWith
import org.robolectric.RobolectricTestRunner
import org.robolectric.RuntimeEnvironment
import org.robolectric.annotation.Config
import org.robolectric.shadow.api.Shadow
import org.robolectric.shadows.ShadowConnectivityManager
import org.robolectric.shadows.ShadowLooper
import org.robolectric.shadows.ShadowNetwork
import org.robolectric.shadows.ShadowWifiManager

/** Simulates Android, and reads commands from stdin. It is a test only because Robolectric runs nothing else. */
@RunWith(RobolectricTestRunner::class)
@Config(application = ScriptedApplication::class, sdk = [26, 37])
class PhoneProcess {
    private val app = RuntimeEnvironment.getApplication() as ScriptedApplication
    private val connectivity = Shadow.extract<ShadowConnectivityManager>(app.getSystemService(ConnectivityManager::class.java))
    private val wifi = Shadow.extract<ShadowWifiManager>(app.getSystemService(WifiManager::class.java))
    private var networkId = 100

    @Test
    fun run() {
        Thread.setDefaultUncaughtExceptionHandler { _, crash ->
            crash.printStackTrace()
            exitProcess(1)
        }
        val commands = SynchronousQueue<String>()
        thread {
            generateSequence(::readlnOrNull).forEach(commands::put)
            exitProcess(0)
        }
        while (true) {
            commands.poll(20, MILLISECONDS)?.let(::perform)
            ShadowLooper.shadowMainLooper().idleFor(Duration.ofMillis(20))
        }
    }

    private fun perform(command: String) {
        val (number, verb, argument) = "$command ".split(" ")
        val acknowledge = Runnable { println("performed $number.") }
        when (verb) {
            "connect" -> {
                val network = ShadowNetwork.newInstance(++networkId)
                connectivity.networkCallbacks.toList().forEach { it.onAvailable(network) }
            }
            "disconnect" -> connectivity.networkCallbacks.toList().forEach { it.onLost(ShadowNetwork.newInstance(networkId)) }
            "grant" -> app.grant(DittoSyncPermissions(app).requiredPermissions())
            "await-locks" -> while (wifi.activeLockCount != argument.toInt()) Thread.sleep(20)
            else -> return app.perform(verb, argument, acknowledge)
        }
        acknowledge.run()
    }
}
