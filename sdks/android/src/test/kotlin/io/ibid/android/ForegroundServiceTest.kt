package io.ibid.android

import android.app.AlarmManager
import android.app.Notification
import android.app.Service
import android.content.pm.ServiceInfo
import android.os.Bundle
import io.ibid.kotlin.transports.DefaultDittoForegroundService
import java.net.InetAddress
import java.net.ServerSocket
import java.time.Duration
import org.assertj.core.api.Assertions.assertThat
import org.junit.Test
import org.robolectric.Robolectric
import org.robolectric.android.controller.ServiceController
import org.robolectric.annotation.Config
import org.robolectric.shadow.api.Shadow
import org.robolectric.shadows.ShadowAlarmManager
import org.robolectric.shadows.ShadowLooper
import org.robolectric.shadows.ShadowPackageManager
import org.robolectric.shadows.ShadowPowerManager
import org.robolectric.shadows.ShadowService
import org.robolectric.shadows.ShadowSystemClock

class ForegroundServiceTest : AndroidFixture() {
    private val ServiceController<out Service>.shadow: ShadowService get() = Shadow.extract(get())

    private val alarmManager: ShadowAlarmManager = Shadow.extract(app.getSystemService(AlarmManager::class.java))
    private val alarms get() = alarmManager.scheduledAlarms
    private val isAwake get() = ShadowPowerManager.getLatestWakeLock()?.isHeld == true

    private fun pass(ms: Long) = ShadowLooper.shadowMainLooper().idleFor(Duration.ofMillis(ms))

    private fun awaitSleep() = waitUntil {
        ShadowSystemClock.advanceBy(Duration.ofMillis(Wakefulness.HOLD_MS + 1))
        !isAwake
    }

    private fun declareService(staysAwake: Boolean = false) {
        shadowApp.grantPermissions("android.permission.WAKE_LOCK")
        shadowApp.grantPermissions("android.permission.FOREGROUND_SERVICE", "android.permission.FOREGROUND_SERVICE_CONNECTED_DEVICE")
        for (className in listOf("app.NotInstalled", DefaultDittoForegroundService::class.java.name)) {
            val info = ServiceInfo().apply {
                name = className
                packageName = app.packageName
                metaData = Bundle().apply {
                    putString("notificationTitle", "Tasks")
                    putInt("notificationText", android.R.string.ok)
                    putBoolean("staysAwake", staysAwake)
                }
            }
            Shadow.extract<ShadowPackageManager>(app.packageManager).addOrUpdateService(info)
        }
    }

    private fun createRequestedService(): ServiceController<out Service> {
        settle()
        assertThat(shadowApp.nextStartedService?.component?.className).isEqualTo(DefaultDittoForegroundService::class.java.name)
        return Robolectric.buildService(DefaultDittoForegroundService::class.java).create()
    }

    private fun assertNoneRequested() {
        settle()
        assertThat(shadowApp.nextStartedService).isNull()
    }

    @Test
    fun an_app_that_declares_none_gets_none() {
        open().startSync()
        assertNoneRequested()
        assertThat(logcat()).doesNotContain("service")
        assertThat(isAwake).isFalse()
        assertThat(alarms).isEmpty()
    }

    @Test
    fun a_write_a_dial_and_the_alarm_keep_the_processor_awake_for_a_while() {
        declareService()
        val ditto = open().apply { startSync() }
        createRequestedService().startCommand(0, 1)
        settle()
        awaitSleep()
        ditto.json("INSERT INTO notes DOCUMENTS ({'_id': 'hello'})")
        assertThat(isAwake).isTrue()

        awaitSleep()
        val first = alarms.single()
        assertThat(first.isAllowWhileIdle && first.getType() == AlarmManager.ELAPSED_REALTIME_WAKEUP).isTrue()
        ShadowSystemClock.advanceBy(Duration.ofMillis(Wakefulness.ALARM_INTERVAL_MS))
        alarmManager.fireAlarm(first)
        waitUntil { isAwake && alarms.single().triggerAtMs > first.triggerAtMs }

        awaitSleep()
        ServerSocket(0, 1, InetAddress.getLoopbackAddress()).use { server ->
            ditto.transportConfig = ditto.transportConfig.apply { connect.tcpServers.add("127.0.0.1:${server.localPort}") }
            waitUntil { isAwake }
        }
        ditto.stopSync()
        settle()
        assertThat(isAwake).isFalse()
        assertThat(alarms).isEmpty()
    }

    @Test
    fun the_wake_lock_ends_with_the_work() {
        shadowApp.grantPermissions("android.permission.WAKE_LOCK")
        val wakefulness = Wakefulness(app) {}
        wakefulness.setMode(Wakefulness.Mode.FOR_WORK)
        awaitSleep()

        wakefulness.onWork()
        assertThat(isAwake).isTrue()
        pass(Wakefulness.LINGER_MS + 1)
        assertThat(isAwake).isFalse()

        val endWork = wakefulness.beginWork()
        pass(Wakefulness.HOLD_MS / 2)
        assertThat(isAwake).isTrue()
        endWork.run()
        pass(Wakefulness.LINGER_MS + 1)
        assertThat(isAwake).isFalse()

        wakefulness.beginWork()
        pass(Wakefulness.HOLD_MS - 1)
        assertThat(isAwake).isTrue()
        pass(Wakefulness.LINGER_MS + 1)
        assertThat(isAwake).isFalse()
    }

    @Test
    fun an_app_can_stay_awake_for_as_long_as_it_syncs() {
        declareService(staysAwake = true)
        val ditto = open().apply { startSync() }
        createRequestedService().startCommand(0, 1)
        settle()
        ShadowSystemClock.advanceBy(Duration.ofHours(1))
        assertThat(isAwake).isTrue()
        ditto.stopSync()
        settle()
        assertThat(isAwake).isFalse()
    }

    @Test
    fun it_runs_while_any_database_syncs_and_keeps_the_lan_in_doze() {
        declareService()
        val (one, other) = listOf(open("one"), open("other")).onEach { it.startSync() }
        val service = createRequestedService().startCommand(0, 1)
        val extras = service.shadow.lastForegroundNotification.extras
        assertThat(listOf(Notification.EXTRA_TITLE, Notification.EXTRA_TEXT).map(extras::getString)).containsExactly("Tasks", "OK")
        one.stopSync()
        setDoze(true)
        assertThat(multicastLocks).isOne()
        assertThat(service.shadow.isStoppedBySelf).isFalse()
        other.close()
        assertNoneRequested()
        assertThat(service.shadow.isStoppedBySelf).isTrue()
    }

    @Test
    fun a_quick_stop_waits_for_the_notification_and_a_quick_start_for_the_end() {
        declareService()
        val ditto = open().apply { startSync() }
        val service = createRequestedService()
        ditto.stopSync()
        settle()
        assertThat(shadowApp.nextStoppedService).isNull()
        service.startCommand(0, 1)
        settle()
        assertThat(service.shadow.lastForegroundNotificationId).isEqualTo(1001)
        assertThat(service.shadow.isStoppedBySelf).isTrue()
        ditto.startSync()
        assertNoneRequested()
        service.destroy()
        createRequestedService()
    }

    @Test
    fun a_refused_service_is_tried_again_when_the_app_is_shown() {
        declareService()
        open().startSync()
        val service = createRequestedService()
        service.shadow.setThrowInStartForeground(IllegalStateException("not allowed in the background"))
        service.startCommand(0, 1).destroy()
        waitUntil { "not allowed in the background" in logcat() }
        assertNoneRequested()
        showActivity()
        createRequestedService()
    }

    @Test
    @Config(sdk = [NEWEST_API])
    fun a_permission_that_the_manifest_lacks_is_named() {
        declareService()
        shadowApp.denyPermissions("android.permission.FOREGROUND_SERVICE_CONNECTED_DEVICE")
        open().startSync()
        assertNoneRequested()
        assertThat(logcat()).contains("FOREGROUND_SERVICE_CONNECTED_DEVICE")
    }
}
