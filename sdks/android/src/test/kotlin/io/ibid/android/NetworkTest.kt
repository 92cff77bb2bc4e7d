package io.ibid.android

import android.content.pm.PackageManager
import android.net.ConnectivityManager
import android.os.Build
import io.ibid.DittoConfig
import io.ibid.DittoLogLevel
import io.ibid.DittoLogger
import io.ibid.kotlin.transports.DittoSyncPermissions
import io.ibid.peer.platform.Platform
import io.ibid.peer.platform.TlsProvider
import io.ibid.transports.DittoTransportConfig
import java.net.InetAddress
import java.net.ServerSocket
import java.util.concurrent.CompletableFuture
import java.util.concurrent.atomic.AtomicInteger
import org.assertj.core.api.Assertions.assertThat
import org.junit.Before
import org.junit.Test
import org.robolectric.annotation.Config
import org.robolectric.shadow.api.Shadow
import org.robolectric.shadows.ShadowConnectivityManager
import org.robolectric.shadows.ShadowLog
import org.robolectric.shadows.ShadowNetwork
import org.robolectric.shadows.ShadowPackageManager

class NetworkTest : AndroidFixture() {
    private val connectivity: ShadowConnectivityManager = Shadow.extract(app.getSystemService(ConnectivityManager::class.java))

    private fun changeNetwork() = connectivity.networkCallbacks.first().onAvailable(ShadowNetwork.newInstance(7))

    @Before
    fun removeWifiAware() {
        Shadow.extract<ShadowPackageManager>(app.packageManager).setSystemFeature(PackageManager.FEATURE_WIFI_AWARE, false)
    }

    @Test
    fun two_devices_find_each_other_and_sync_over_tls_under_one_multicast_lock() {
        assertThat(Platform.current().tls()).isEqualTo(if (Build.VERSION.SDK_INT < 29) TlsProvider.CONSCRYPT else TlsProvider.SYSTEM)
        val (one, other) = listOf(open("one"), open("other")).onEach { it.startSync() }
        other.sync.registerSubscription("SELECT * FROM notes")
        one.json("INSERT INTO notes DOCUMENTS ({'_id': 'hello'})")
        waitUntil { "hello" in other.json("SELECT * FROM notes") }
        waitUntil { other.presence.graph.remotePeers.any { it.os == "Android" && it.deviceName == Build.MODEL } }

        one.close()
        settle()
        assertThat(multicastLocks).isOne()
        other.transportConfig = DittoTransportConfig()
        settle()
        waitUntil { multicastLocks == 0 }
        other.stopSync()
        settle()
        assertThat(connectivity.networkCallbacks).isEmpty()
        assertThat(shadowApp.registeredReceivers).noneMatch { it.broadcastReceiver is DozeMonitor }
    }

    @Test
    fun the_power_profile_follows_the_screen_unless_the_app_configures_it() {
        val ditto = open().apply { startSync() }
        val pinned = open("pinned") { systemParameters(mapOf("POWER_PROFILE" to "FOREGROUND")) }
        val activity = showActivity()
        assertThat(ditto.json("SHOW power_profile")).contains("FOREGROUND")
        activity.stop()
        settle()
        assertThat(ditto.json("SHOW power_profile")).contains("BACKGROUND")
        assertThat(pinned.json("SHOW power_profile")).contains("FOREGROUND")
        waitUntil { multicastLocks == 1 }
        setDoze(true)
        waitUntil { multicastLocks == 0 }
        setDoze(false)
        waitUntil { multicastLocks == 1 }
    }

    /** In Doze, the backoff alone would put off the eighth request beyond the deadline of a wait. */
    @Test
    fun a_new_network_and_a_new_permission_retry_the_login_at_once() {
        ServerSocket(0, 1, InetAddress.getLoopbackAddress()).use { server ->
            val ditto = open { connect(DittoConfig.Connect.Server("http://127.0.0.1:${server.localPort}")) }
            val requests = AtomicInteger()
            ditto.auth!!.setExpirationHandler { _, _ -> CompletableFuture.runAsync { requests.incrementAndGet() } }
            setDoze(true)
            ditto.startSync()
            waitUntil { requests.get() > 0 }
            settle()
            for (event in List(8) { ::changeNetwork } + List(8) { ditto::refreshPermissions }) {
                val before = requests.get()
                event()
                waitUntil { requests.get() > before }
            }
        }
    }

    @Test
    fun a_new_network_and_the_end_of_doze_cut_the_backoff_of_a_dial_short_and_restart_discovery() {
        DittoLogger.setMinimumLogLevel(DittoLogLevel.DEBUG)
        try {
            val closedPort = ServerSocket(0, 1, InetAddress.getLoopbackAddress()).use { it.localPort }
            val ditto = open()
            ditto.transportConfig = ditto.transportConfig.apply { connect.tcpServers.add("127.0.0.1:$closedPort") }
            ditto.startSync()
            settle()
            waitUntil { "Dialing -> BackingOff" in logcat() && "Discovery starts" in logcat() }
            for (event in listOf({ listOf(true, false).forEach(::setDoze) }, ::changeNetwork)) {
                settle()
                ShadowLog.clear()
                waitUntil {
                    event()
                    "BackingOff -> BackingOff" in logcat() && "Discovery starts" in logcat()
                }
            }
        } finally {
            DittoLogger.setMinimumLogLevel(DittoLogLevel.INFO)
        }
    }

    @Test
    fun a_denied_permission_is_named_and_takes_effect_once_granted() {
        val name = if (Build.VERSION.SDK_INT == NEWEST_API) "ACCESS_LOCAL_NETWORK" else "CHANGE_WIFI_MULTICAST_STATE"
        val permission = "android.permission.$name"
        declarePermissions()
        shadowApp.denyPermissions(permission, LOCAL_NETWORK)
        assertThat(DittoSyncPermissions(app).missingPermissions()).containsExactly(permission)
        open().startSync()
        val activity = showActivity().resume().pause()
        settle()
        assertThat(logcat()).containsOnlyOnce(permission)
        assertThat(multicastLocks).isZero()
        shadowApp.grantPermissions(permission)
        activity.resume()
        settle()
        waitUntil { multicastLocks == 1 }
    }

    @Test
    @Config(sdk = [NEWEST_API])
    fun the_library_leaves_an_older_target_its_implicit_access_to_the_local_network() {
        app.applicationInfo.targetSdkVersion = 36
        declarePermissions(own = emptyList())
        assertThat(DittoSyncPermissions(app).requiredPermissions()).noneMatch { "LOCAL_NETWORK" in it }
        open().startSync()
        waitUntil { multicastLocks == 1 }
        assertThat(logcat()).doesNotContain(LOCAL_NETWORK)
    }

    @Test
    @Config(sdk = [NEWEST_API])
    fun an_older_target_that_declares_the_local_network_must_request_it() {
        app.applicationInfo.targetSdkVersion = 36
        declarePermissions()
        shadowApp.denyPermissions(LOCAL_NETWORK)
        assertThat(DittoSyncPermissions(app).missingPermissions()).containsExactly(LOCAL_NETWORK)
        open().startSync()
        waitUntil { LOCAL_NETWORK in logcat() }
    }

    @Test
    @Config(sdk = [NEWEST_API])
    fun the_log_has_the_line_that_the_manifest_lacks_also_without_discovery() {
        declarePermissions(own = emptyList())
        shadowApp.denyPermissions(LOCAL_NETWORK)
        open().apply { transportConfig = DittoTransportConfig() }.startSync()
        waitUntil { LOCAL_NETWORK in logcat() }
        showActivity()
        assertThat(logcat()).containsOnlyOnce("""<uses-permission android:name="$LOCAL_NETWORK" />""")
    }
}
