package io.ibid.kotlin.transports

import android.Manifest
import android.content.Context
import android.content.pm.PackageManager
import android.os.Build
import io.ibid.android.radio.RadioPermissions

/** The newest API level whose rules Android applies to this app. */
internal val Context.enforcedApi get() = minOf(Build.VERSION.SDK_INT, applicationInfo.targetSdkVersion)

/** The permissions of the app's merged manifest, and those that Android adds for an older target. */
internal val Context.declaredPermissions
    get() = packageManager.getPackageInfo(packageName, PackageManager.GET_PERMISSIONS).requestedPermissions.orEmpty().toSet()

private const val LOCAL_NETWORK_API = 37
private const val ACCESS_LOCAL_NETWORK = "android.permission.ACCESS_LOCAL_NETWORK"

/** Android grants this permission implicitly to an app with an older target, unless the app or one of its libraries declares it. */
internal val Context.localNetworkPermissions: List<String>
    get() = when {
        Build.VERSION.SDK_INT < LOCAL_NETWORK_API -> emptyList()
        enforcedApi >= LOCAL_NETWORK_API || ACCESS_LOCAL_NETWORK in declaredPermissions -> listOf(ACCESS_LOCAL_NETWORK)
        else -> emptyList()
    }

/**
 * The permissions that sync needs. An app that targets API 37 or higher declares `ACCESS_LOCAL_NETWORK`, and the library's manifest
 * declares the others. Request the [missingPermissions]. Ibid notices the user's response when an activity resumes, or the app calls
 * `Ditto.refreshPermissions`.
 */
class DittoSyncPermissions(private val context: Context) {
    fun requiredPermissions(): List<String> = listOf(
        listOf(Manifest.permission.INTERNET, Manifest.permission.ACCESS_NETWORK_STATE),
        requiredBluetoothPermissions(),
        requiredWifiAwarePermissions(),
        requiredMulticastPermissions(),
    ).flatten().distinct()

    /**
     * Returns the permissions for Bluetooth LE. Empty if the device lacks it, or the app has removed one of them from
     * its manifest.
     */
    fun requiredBluetoothPermissions(): List<String> = with(RadioPermissions(context)) { if (canUseBluetooth) bluetooth else emptyList() }

    /**
     * Returns the permissions for Wi-Fi Aware. Empty if the device lacks it, or the app's merged manifest lacks one
     * of them.
     */
    fun requiredWifiAwarePermissions(): List<String> = with(RadioPermissions(context)) { if (canUseWifiAware) wifiAware else emptyList() }

    /** Returns the permissions for finding peers on the LAN. */
    fun requiredMulticastPermissions(): List<String> =
        listOf(Manifest.permission.CHANGE_WIFI_MULTICAST_STATE) + context.localNetworkPermissions

    /**
     * Returns those of the [permissions] that are not granted. The result is often empty, and `requestPermissions`
     * rejects an empty array.
     */
    @JvmOverloads
    fun missingPermissions(permissions: List<String> = requiredPermissions()): Array<String> =
        permissions.filter { isMissing(it, context) }.toTypedArray()

    companion object {
        @JvmStatic
        fun isMissing(permission: String, context: Context) = context.checkSelfPermission(permission) != PackageManager.PERMISSION_GRANTED
    }
}
