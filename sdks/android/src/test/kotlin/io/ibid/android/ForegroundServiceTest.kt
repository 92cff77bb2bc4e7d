package io.ibid.android

import android.app.Notification
import android.app.Service
import android.content.pm.ServiceInfo
import android.os.Bundle
import io.ibid.kotlin.transports.DefaultDittoForegroundService
import org.assertj.core.api.Assertions.assertThat
import org.junit.Test
import org.robolectric.Robolectric
import org.robolectric.android.controller.ServiceController
import org.robolectric.annotation.Config
import org.robolectric.shadow.api.Shadow
import org.robolectric.shadows.ShadowPackageManager
import org.robolectric.shadows.ShadowService

class ForegroundServiceTest : AndroidFixture() {
    private val ServiceController<out Service>.shadow: ShadowService get() = Shadow.extract(get())

    private fun declareService() {
        shadowApp.grantPermissions("android.permission.FOREGROUND_SERVICE", "android.permission.FOREGROUND_SERVICE_CONNECTED_DEVICE")
        for (className in listOf("app.NotInstalled", DefaultDittoForegroundService::class.java.name)) {
            val info = ServiceInfo().apply {
                name = className
                packageName = app.packageName
                metaData = Bundle().apply {
                    putString("notificationTitle", "Tasks")
                    putInt("notificationText", android.R.string.ok)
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
