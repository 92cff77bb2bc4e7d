package io.ibid.android.aware

import android.content.Context
import android.net.wifi.aware.WifiAwareManager
import io.ibid.android.radio.AndroidDriver
import io.ibid.android.radio.RadioPermissions
import io.ibid.transports.DittoRadio
import io.ibid.transports.DittoRadio.Problem

/**
 * Wi-Fi Aware. An advertisement is a published service, a scan is a subscription, and a stream is a TCP connection on a data path.
 *
 * @param timeoutMs how long each step of a dial may take
 */
internal class AwareDriver(context: Context, val timeoutMs: Long = 10_000) :
    AndroidDriver(context, "ibid-android-aware", WifiAwareManager.ACTION_WIFI_AWARE_STATE_CHANGED),
    DittoRadio.Driver {
    val permissions get() = RadioPermissions(context)
    val manager: WifiAwareManager? get() = context.getSystemService(WifiAwareManager::class.java)

    override fun open(listener: DittoRadio.Listener): DittoRadio = add(AwareRadio(this, listener))

    override fun obstacle(): Problem? {
        val aware = manager ?: return Problem(Problem.Kind.NO_ADAPTER, "Android reports no Wi-Fi Aware.", "Use Bluetooth or the LAN.")
        return permissions.problem("Wi-Fi Aware", permissions.wifiAware)
            ?: SWITCHED_OFF.takeUnless { aware.isAvailable }
    }

    companion object {
        /** The same for all apps and databases, so that it reveals nothing to other devices. */
        const val SERVICE_NAME = "ibid"

        private val SWITCHED_OFF = Problem(
            Problem.Kind.SWITCHED_OFF,
            "Wi-Fi is switched off, or a hotspot, Wi-Fi Direct or Doze keeps Wi-Fi Aware from running.",
            "Switch Wi-Fi on and the hotspot off; no access point is needed.",
        )
    }
}
