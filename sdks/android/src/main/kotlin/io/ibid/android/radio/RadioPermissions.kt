package io.ibid.android.radio

import android.Manifest.permission.ACCESS_COARSE_LOCATION
import android.Manifest.permission.ACCESS_FINE_LOCATION
import android.Manifest.permission.ACCESS_WIFI_STATE
import android.Manifest.permission.BLUETOOTH
import android.Manifest.permission.BLUETOOTH_ADMIN
import android.Manifest.permission.CHANGE_NETWORK_STATE
import android.Manifest.permission.CHANGE_WIFI_STATE
import android.content.Context
import android.content.pm.PackageManager
import android.os.Build
import android.provider.Settings
import io.ibid.kotlin.transports.DittoSyncPermissions
import io.ibid.kotlin.transports.declaredPermissions
import io.ibid.kotlin.transports.enforcedApi
import io.ibid.kotlin.transports.localNetworkPermissions
import io.ibid.transports.DittoRadio.Problem

/** The permissions that each use of a radio needs on this version of Android. */
internal class RadioPermissions(private val context: Context) {
    private val hasNearbyBluetooth = Build.VERSION.SDK_INT >= NEARBY_BLUETOOTH_API

    val connect = if (hasNearbyBluetooth) listOf("android.permission.BLUETOOTH_CONNECT") else listOf(BLUETOOTH, BLUETOOTH_ADMIN)
    val scan = if (hasNearbyBluetooth) listOf("android.permission.BLUETOOTH_SCAN") else LOCATION
    val advertise = if (hasNearbyBluetooth) listOf("android.permission.BLUETOOTH_ADVERTISE") else emptyList()
    val bluetooth = connect + scan + advertise
    val wifiAware = listOf(ACCESS_WIFI_STATE, CHANGE_WIFI_STATE, CHANGE_NETWORK_STATE) + context.localNetworkPermissions +
        if (context.enforcedApi >= NEARBY_WIFI_API) listOf("android.permission.NEARBY_WIFI_DEVICES") else LOCATION

    val canUseBluetooth get() = canUse(PackageManager.FEATURE_BLUETOOTH_LE, bluetooth)
    val canUseWifiAware get() = canUse(PackageManager.FEATURE_WIFI_AWARE, wifiAware)

    /** An app does without a radio by removing one of its permissions from the manifest. */
    private fun canUse(feature: String, permissions: List<String>) =
        context.packageManager.hasSystemFeature(feature) && context.declaredPermissions.containsAll(permissions)

    /** Where Android asks for the location permission, it also withholds all results, without an error, while location is off. */
    fun problem(use: String, permissions: List<String>, kind: Problem.Kind = Problem.Kind.NO_SCAN_PERMISSION): Problem? {
        val missing = DittoSyncPermissions(context).missingPermissions(permissions)
        return when {
            missing.isNotEmpty() -> Problem(
                kind,
                "$use needs ${missing.joinToString()}, which the user has not granted.",
                "Request DittoSyncPermissions.missingPermissions() from the user.",
            )
            ACCESS_FINE_LOCATION in permissions && isLocationOff() ->
                Problem(kind, "$use needs location on this version of Android, and location is off.", "Switch location on in the settings.")
            else -> null
        }
    }

    private fun isLocationOff() =
        Settings.Secure.getInt(context.contentResolver, Settings.Secure.LOCATION_MODE, -1) == Settings.Secure.LOCATION_MODE_OFF

    private companion object {
        const val NEARBY_BLUETOOTH_API = 31
        const val NEARBY_WIFI_API = 33

        /** Android 12 ignores a request for the fine location alone. */
        val LOCATION = listOf(ACCESS_COARSE_LOCATION, ACCESS_FINE_LOCATION)
    }
}
