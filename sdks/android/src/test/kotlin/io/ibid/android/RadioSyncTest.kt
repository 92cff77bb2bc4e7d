package io.ibid.android

import android.app.ActivityManager
import android.content.Context
import android.content.pm.PackageManager
import android.os.Build
import io.ibid.android.aware.AwareDriver
import io.ibid.android.bluetooth.BluetoothDriver
import io.ibid.kotlin.DittoConfig
import io.ibid.kotlin.DittoConnectionType
import io.ibid.kotlin.DittoFactory
import io.ibid.kotlin.DittoTransportCondition
import io.ibid.kotlin.DittoTransportCondition.Source
import io.ibid.kotlin.transports.DittoSyncPermissions
import io.ibid.peer.platform.Host
import io.ibid.peer.sdk.PublicRadio
import java.util.concurrent.ConcurrentHashMap
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.launch
import org.assertj.core.api.Assertions.assertThat
import org.junit.Before
import org.junit.Test
import org.robolectric.annotation.Config
import org.robolectric.shadow.api.Shadow
import org.robolectric.shadows.ShadowActivityManager
import org.robolectric.shadows.ShadowContextImpl
import org.robolectric.shadows.ShadowPackageManager

/** The app runs on the near phone, with the library's manifest and the Kotlin API. There is no LAN. */
class RadioSyncTest : RadioFixture() {
    private val packages: ShadowPackageManager = Shadow.extract(app.packageManager)
    private val permissions = DittoSyncPermissions(app)

    @Before
    fun install() {
        declarePermissions()
        packages.setSystemFeature(PackageManager.FEATURE_BLUETOOTH_LE, true)
        packages.setSystemFeature(PackageManager.FEATURE_WIFI_AWARE, true)
        for (service in listOf(Context.BLUETOOTH_SERVICE, Context.WIFI_AWARE_SERVICE)) {
            Shadow.extract<ShadowContextImpl>(app.baseContext).setSystemService(service, near.getSystemService(service))
        }
    }

    /** A database takes its drivers from the host when its sync starts. */
    private fun startOnFarPhone() = open("far").apply {
        closeables += this
        transportConfig = transportConfig.apply { peerToPeer.lan.isEnabled = false }
        sync.registerSubscription("SELECT * FROM notes")
        val own = Host.current()
        Host.install(
            object : Host() {
                override fun tls() = own.tls()

                override fun bluetooth() = PublicRadio.adapt(BluetoothDriver(far))

                override fun wifiAware() = PublicRadio.adapt(AwareDriver(far))
            },
        )
        try {
            startSync()
        } finally {
            Host.install(own)
        }
    }

    @Test
    fun two_phones_sync_by_bluetooth_once_permitted_then_by_wifi_aware_and_then_by_bluetooth_again() {
        val activity = showActivity().resume()
        val other = startOnFarPhone()
        val ditto = DittoFactory.create(DittoConfig("shop", DittoConfig.Connect.SmallPeersOnly(sharedKey))).also(closeables::add)
        val conditions = ConcurrentHashMap<Source, DittoTransportCondition>()
        CoroutineScope(Dispatchers.IO).launch { ditto.transportCondition.collect { conditions[it.subsystem] = it.condition } }
        fun syncsOver(type: DittoConnectionType, note: String) {
            waitUntil { ditto.presence.graph.localPeer.connections.map { it.connectionType } == listOf(type) }
            ditto.javaInstance.json("INSERT INTO notes DOCUMENTS ({'_id': '$note'})")
            waitUntil { note in other.json("SELECT * FROM notes") }
        }
        ditto.updateTransportConfig { it.peerToPeer.lan.enabled = false }
        ditto.sync.start()
        waitUntil { conditions[Source.Bluetooth] == DittoTransportCondition.NoBleCentralPermission }
        assertThat(near.held).isEmpty()

        shadowApp.grantPermissions(*permissions.requiredBluetoothPermissions().toTypedArray())
        ditto.refreshPermissions()
        syncsOver(DittoConnectionType.Bluetooth, "tea")

        activity.pause() // as the dialog for a permission does
        shadowApp.grantPermissions(*permissions.missingPermissions())
        activity.resume()
        syncsOver(DittoConnectionType.P2PWiFi, "coffee")
        waitUntil { listOf(Source.Bluetooth, Source.Awdl).all { conditions[it] == DittoTransportCondition.Ok } }

        far.aware.setPower(false)
        syncsOver(DittoConnectionType.Bluetooth, "juice")
        assertThat(logcat()).doesNotContain("has no effect")
    }

    @Test
    @Config(sdk = [NEWEST_API])
    fun an_app_that_android_may_freeze_withdraws_its_advertisements() {
        fun awaitAdvertisements(count: Int) = waitUntil {
            near.adapter.advertiser.sets.size == count && near.aware.sessions.values.count { it.published != null } == count
        }
        shadowApp.grantPermissions(*permissions.missingPermissions())
        val activity = showActivity()
        val ditto = open().also(closeables::add)
        ditto.transportConfig = ditto.transportConfig.apply { peerToPeer.lan.isEnabled = false }
        ditto.startSync()
        awaitAdvertisements(1)
        activity.stop()
        awaitAdvertisements(0)
        val again = showActivity()
        awaitAdvertisements(1)
        again.stop()
        awaitAdvertisements(0)

        val ownService = ActivityManager.RunningServiceInfo().apply { foreground = true }
        Shadow.extract<ShadowActivityManager>(app.getSystemService(ActivityManager::class.java)).setServices(listOf(ownService))
        ditto.refreshPermissions()
        awaitAdvertisements(1)
    }

    @Test
    fun an_app_is_asked_only_for_the_radios_that_its_phone_and_its_manifest_have() {
        assertThat(permissions.missingPermissions().any { "LOCATION" in it }).isEqualTo(Build.VERSION.SDK_INT < 33)
        packages.setSystemFeature(PackageManager.FEATURE_WIFI_AWARE, false)
        assertThat(permissions.missingPermissions().toList()).isNotEmpty().isEqualTo(permissions.requiredBluetoothPermissions())
        declarePermissions(removed = permissions.requiredBluetoothPermissions().last())
        assertThat(permissions.missingPermissions()).isEmpty()
        assertThat(listOf(Host.current().bluetooth(), Host.current().wifiAware())).containsOnlyNulls()
    }
}
