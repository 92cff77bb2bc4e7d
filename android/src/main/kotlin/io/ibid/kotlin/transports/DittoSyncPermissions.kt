package io.ibid.kotlin.transports

import android.Manifest
import android.content.Context
import android.content.pm.PackageManager
import android.os.Build

/** The newest API level whose rules Android applies to this app. */
internal val Context.enforcedApi get() = minOf(Build.VERSION.SDK_INT, applicationInfo.targetSdkVersion)

/**
 * The permissions that sync needs. The library's manifest declares them, and the user is asked only for `ACCESS_LOCAL_NETWORK`, from API 37
 * on. Request the [missingPermissions], and call `Ditto.refreshPermissions` with the answer.
 */
class DittoSyncPermissions(private val context: Context) {
    fun requiredPermissions(): List<String> =
        listOf(Manifest.permission.INTERNET, Manifest.permission.ACCESS_NETWORK_STATE) + requiredMulticastPermissions()

    /** Those that finding peers on the LAN needs. */
    fun requiredMulticastPermissions(): List<String> = listOfNotNull(
        Manifest.permission.CHANGE_WIFI_MULTICAST_STATE,
        "android.permission.ACCESS_LOCAL_NETWORK".takeIf { context.enforcedApi >= LOCAL_NETWORK_API },
    )

    /** Those of the [permissions] that are not granted. Often none, and `requestPermissions` rejects an empty array. */
    @JvmOverloads
    fun missingPermissions(permissions: List<String> = requiredPermissions()): Array<String> =
        permissions.filter { isMissing(it, context) }.toTypedArray()

    companion object {
        private const val LOCAL_NETWORK_API = 37

        @JvmStatic
        fun isMissing(permission: String, context: Context) = context.checkSelfPermission(permission) != PackageManager.PERMISSION_GRANTED
    }
}
