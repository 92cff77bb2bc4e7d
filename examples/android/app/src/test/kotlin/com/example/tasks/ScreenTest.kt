package com.example.tasks

import android.Manifest.permission.ACCESS_LOCAL_NETWORK
import android.content.pm.PackageManager.PERMISSION_DENIED
import android.content.pm.PackageManager.PERMISSION_GRANTED
import android.os.Looper
import androidx.compose.ui.test.SemanticsMatcher
import androidx.compose.ui.test.hasText
import androidx.compose.ui.test.isOff
import androidx.compose.ui.test.isOn
import androidx.compose.ui.test.junit4.createAndroidComposeRule
import androidx.compose.ui.test.onNodeWithText
import androidx.compose.ui.test.performClick
import androidx.compose.ui.test.performTextInput
import kotlinx.coroutines.runBlocking
import org.junit.After
import org.junit.Assert.assertEquals
import org.junit.Rule
import org.junit.Test
import org.junit.runner.RunWith
import org.robolectric.RobolectricTestRunner
import org.robolectric.Shadows.shadowOf
import org.robolectric.annotation.Config

/** Has no credentials, so that a test never writes to your real list. */
class OfflineApplication : TasksApplication() {
    override fun asset(name: String) = null
}

@RunWith(RobolectricTestRunner::class)
@Config(application = OfflineApplication::class, sdk = [26, 37])
class ScreenTest {
    @get:Rule
    val screen = createAndroidComposeRule<MainActivity>()

    @After
    fun close() = runBlocking { (screen.activity.application as TasksApplication).ditto.await().closeAndJoin() }

    @Test
    fun a_task_is_added_ticked_off_and_removed() {
        add("milk")
        await(hasText("not synced"))
        screen.onNode(isOff()).performClick()
        await(isOn())
        screen.onNodeWithText("Remove").performClick()
        await(hasText("milk"), count = 0)
        await(hasText("Not synced: 1"))
    }

    @Test
    @Config(sdk = [37])
    fun the_permission_is_offered_until_it_is_granted() {
        requestPermission(PERMISSION_DENIED)
        add("milk")
        requestPermission(PERMISSION_GRANTED)
        await(hasText("Find nearby devices"), count = 0)
    }

    private fun add(title: String) {
        screen.onNodeWithText("New task").performTextInput(title)
        screen.onNodeWithText("Add").performClick()
        await(isOff())
    }

    @Suppress("DEPRECATION") // Android delivers the user's answer through this method
    private fun requestPermission(answer: Int) {
        screen.onNodeWithText("Find nearby devices").performClick()
        val activity = shadowOf(screen.activity)
        val request = activity.lastRequestedPermission
        assertEquals(listOf(ACCESS_LOCAL_NETWORK), request.requestedPermissions.toList())
        if (answer == PERMISSION_GRANTED) activity.grantPermissions(ACCESS_LOCAL_NETWORK)
        screen.activity.onRequestPermissionsResult(request.requestCode, request.requestedPermissions, intArrayOf(answer))
    }

    private fun await(matcher: SemanticsMatcher, count: Int = 1) = screen.waitUntil(matcher.description, 120_000) {
        shadowOf(Looper.getMainLooper()).idle()
        screen.onAllNodes(matcher).fetchSemanticsNodes().size == count
    }
}
