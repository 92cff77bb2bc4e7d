package io.ibid.android

import android.content.BroadcastReceiver
import android.content.Context
import android.content.Intent
import android.content.IntentFilter
import android.os.PowerManager

/**
 * Reports when Doze begins and ends, which it also does around each maintenance window. Confined to the supervisor's
 * worker.
 */
internal class DozeMonitor(private val context: Context, private val onChange: () -> Unit) : BroadcastReceiver() {
    private var isEnabled = false

    val withholdsNetwork: Boolean
        get() {
            val power = context.getSystemService(PowerManager::class.java)
            return power.isDeviceIdleMode && !power.isIgnoringBatteryOptimizations(context.packageName)
        }

    fun setEnabled(enabled: Boolean) {
        if (enabled && !isEnabled) context.registerReceiver(this, IntentFilter(PowerManager.ACTION_DEVICE_IDLE_MODE_CHANGED))
        if (!enabled && isEnabled) context.unregisterReceiver(this)
        isEnabled = enabled
    }

    override fun onReceive(context: Context, intent: Intent) = onChange()
}
