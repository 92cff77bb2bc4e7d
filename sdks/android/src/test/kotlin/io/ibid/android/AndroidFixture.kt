package io.ibid.android

import android.app.Activity
import android.app.Application
import android.content.Intent
import android.net.wifi.WifiManager
import android.os.Build
import android.os.PowerManager
import io.ibid.Ditto
import io.ibid.DittoConfig
import io.ibid.kotlin.transports.DittoSyncPermissions
import io.ibid.testkit.Wait
import java.io.File
import java.security.KeyPairGenerator
import java.security.Security
import java.util.Base64
import java.util.concurrent.CompletableFuture
import java.util.concurrent.TimeUnit
import org.junit.After
import org.junit.Before
import org.junit.runner.RunWith
import org.robolectric.Robolectric
import org.robolectric.RobolectricTestRunner
import org.robolectric.RuntimeEnvironment
import org.robolectric.android.controller.ActivityController
import org.robolectric.annotation.Config
import org.robolectric.shadow.api.Shadow
import org.robolectric.shadows.ShadowApplication
import org.robolectric.shadows.ShadowLog
import org.robolectric.shadows.ShadowLooper
import org.robolectric.shadows.ShadowPackageManager
import org.robolectric.shadows.ShadowPowerManager
import org.robolectric.shadows.ShadowWifiManager

const val NEWEST_API = 37
const val LOCAL_NETWORK = "android.permission.ACCESS_LOCAL_NETWORK"

/** An app whose process has just started. Its tests run on the main thread, at the oldest API and at the newest. */
@RunWith(RobolectricTestRunner::class)
@Config(
    sdk = [26, NEWEST_API],
    // Robolectric loads Android anew for each set of shadows, so all tests have the same.
    shadows = [
        FakeBluetooth::class, FakeAdapter::class, FakeScanner::class, FakeAdvertiser::class, FakeDevice::class, FakeGatt::class,
        FakeGattServer::class, FakeSocket::class, FakeServerSocket::class, FakeAware::class, FakeConnectivity::class,
        FakeNetwork::class,
    ],
)
abstract class AndroidFixture {
    val app: Application = RuntimeEnvironment.getApplication()
    val shadowApp: ShadowApplication = Shadow.extract(app)
    val keystore = FakeKeystore()
    val multicastLocks get() = Shadow.extract<ShadowWifiManager>(app.getSystemService(WifiManager::class.java)).activeLockCount
    val sharedKey: String by lazy {
        Base64.getEncoder().encodeToString(KeyPairGenerator.getInstance("EC").apply { initialize(256) }.generateKeyPair().private.encoded)
    }
    private val opened = mutableListOf<Ditto>()

    @Before
    fun startProcess() {
        app.applicationInfo.targetSdkVersion = NEWEST_API
        shadowApp.grantPermissions(*DittoSyncPermissions(app).requiredPermissions().toTypedArray())
        Security.addProvider(keystore)
        Robolectric.buildContentProvider(ContextProvider::class.java).create("app.ibid-context")
    }

    @After
    fun endProcess() {
        Security.removeProvider(keystore.name)
        opened.forEach(Ditto::close)
        settle()
    }

    /** Merges the library's manifest with that of an app, which declares its [own] permissions. */
    fun declarePermissions(own: List<String> = listOf(LOCAL_NETWORK), removed: String? = null) {
        val entry = Regex("""<uses-permission android:name="(.+?)"(?: android:maxSdkVersion="(\d+)")?""")
        val declared = entry.findAll(File("src/main/AndroidManifest.xml").readText()).map { it.destructured }
            .filter { (name, lastApi) -> name != removed && Build.VERSION.SDK_INT <= (lastApi.toIntOrNull() ?: NEWEST_API) }
        Shadow.extract<ShadowPackageManager>(app.packageManager).getInternalMutablePackageInfo(app.packageName).requestedPermissions =
            (own + declared.map { (name) -> name }).toTypedArray()
    }

    fun open(folder: String? = null, configure: DittoConfig.Builder.() -> Unit = {}): Ditto {
        val config = DittoConfig.Builder("shop").persistenceDirectory(folder).smallPeersOnlyConnect(sharedKey).apply(configure)
        return Ditto(config.build()).also(opened::add)
    }

    fun showActivity(): ActivityController<Activity> = Robolectric.buildActivity(Activity::class.java).create().start().also { settle() }

    fun setDoze(isIdle: Boolean) {
        Shadow.extract<ShadowPowerManager>(app.getSystemService(PowerManager::class.java)).setIsDeviceIdleMode(isIdle)
        app.sendBroadcast(Intent(PowerManager.ACTION_DEVICE_IDLE_MODE_CHANGED))
        settle()
    }

    /** Waits until the events so far are handled, and the reconciliation that they have queued. */
    fun settle() = repeat(2) {
        ShadowLooper.idleMainLooper()
        val reached = CompletableFuture<Unit>()
        AndroidHost.installed().supervisor.submit { reached.complete(Unit) }
        reached.get(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)
    }

    fun logcat(): String = ShadowLog.getLogsForTag("Ibid").joinToString("\n") { it.msg }

    fun waitUntil(condition: () -> Boolean) = Wait.explained(::logcat).untilTrue {
        ShadowLooper.idleMainLooper()
        condition()
    }

    fun Ditto.json(query: String) = store.execute(query).items.joinToString { it.jsonString() }
}
