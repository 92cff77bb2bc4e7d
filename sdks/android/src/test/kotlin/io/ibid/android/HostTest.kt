package io.ibid.android

import android.content.ComponentCallbacks2
import android.content.pm.ApplicationInfo
import android.util.Log
import com.android.tools.r8.RecordTag
import io.ibid.core.memory.MemoryUse
import io.ibid.kotlin.DittoConfig
import io.ibid.kotlin.transports.DittoSyncPermissions
import io.ibid.peer.engine.ProcessMemory
import io.ibid.serialization.DittoCborSerializable
import java.io.File
import kotlinx.coroutines.Job
import kotlinx.serialization.KSerializer
import kotlinx.serialization.json.Json
import org.assertj.core.api.Assertions.assertThat
import org.junit.Test
import org.robolectric.shadows.ShadowLog

class HostTest : AndroidFixture() {
    @Test
    fun folders_stay_out_of_backups_or_get_a_warning() {
        app.applicationInfo.flags = app.applicationInfo.flags or ApplicationInfo.FLAG_ALLOW_BACKUP
        assertThat(open().absolutePersistenceDirectory).isEqualTo("${app.noBackupFilesDir}/ditto-shop")
        assertThat(open("a/b").absolutePersistenceDirectory).isEqualTo("${app.noBackupFilesDir}/a/b")
        open("${app.filesDir}/own")
        settle()
        assertThat(logcat()).containsOnlyOnce("Android may back up").contains("${app.filesDir}/own")
    }

    @Test
    fun the_manifest_declares_the_provider_and_the_permissions() {
        assertThat(File("src/main/AndroidManifest.xml").readText())
            .contains(DittoSyncPermissions(app).requiredPermissions() - LOCAL_NETWORK)
            .doesNotContain(LOCAL_NETWORK)
            .contains(ContextProvider::class.java.name)
            .contains("WAKE_LOCK")
            .contains("ACCESS_COARSE_LOCATION\" />") // a limit would not merge with another one of the app
    }

    /** A compiler reads the metadata of one version beyond its own. */
    @Test
    fun kotlin_2_0_can_read_the_sdk_and_its_libraries() {
        val classes = listOf(ContextProvider::class, DittoConfig::class, Regex::class, Job::class, Json::class, KSerializer::class)
        assertThat(classes.map { it.java.getAnnotation(Metadata::class.java).metadataVersion.take(2).joinToString(".") })
            .isSubsetOf("1.9", "2.0", "2.1")
    }

    @Test
    fun logcat_gets_a_long_line_whole_with_its_level_and_cause() {
        open()
        log.error("€".repeat(5_000), IllegalStateException("the cause"))
        waitUntil { "the cause" in logcat() }
        assertThat(logcat().count { it == '€' }).isEqualTo(5_000)
        assertThat(ShadowLog.getLogs().filter { '€' in it.msg }).allMatch { it.type == Log.ERROR && it.msg.toByteArray().size < 4_000 }
    }

    @Test
    fun the_budget_is_a_quarter_of_the_heap() {
        ProcessMemory.BUDGET.openAccounts().use { accounts ->
            MemoryUse.entries.map(accounts::of).forEach { it.reserve(it.freeBytes()) }
            assertThat(ProcessMemory.BUDGET.usedBytes().toDouble() / Runtime.getRuntime().maxMemory()).isBetween(0.24, 0.25)
        }
    }

    @Test
    fun trimming_empties_the_caches_and_keeps_the_documents() {
        val notes = List(1_000) { mapOf("_id" to it, "text" to "$it".repeat(300)) }
        open().use { it.store.execute("INSERT INTO notes DOCUMENTS (:notes)", mapOf("notes" to notes)) }
        val ditto = open()
        val cold = ProcessMemory.BUDGET.usedBytes()
        val all = ditto.json("SELECT * FROM notes")
        repeat(100) { ditto.json("SELECT * FROM notes WHERE _id = ${it * 10}") }
        assertThat(ProcessMemory.BUDGET.usedBytes()).isGreaterThan(cold + 500_000)
        app.onTrimMemory(ComponentCallbacks2.TRIM_MEMORY_UI_HIDDEN)
        settle()
        assertThat(ProcessMemory.BUDGET.usedBytes()).isLessThanOrEqualTo(cold)
        assertThat(ditto.json("SELECT * FROM notes")).isEqualTo(all)
    }

    /** The class that Android's build tools generate for `record Car(String color, int doors)`. */
    data class Car(private val color: String, private val doors: Int) : RecordTag() {
        fun color() = color

        fun doors() = doors
    }

    @Test
    fun a_desugared_record_maps_both_ways() {
        val value = DittoCborSerializable.from(Car("red", 4))
        assertThat(value).isEqualTo(DittoCborSerializable.from(mapOf("color" to "red", "doors" to 4)))
        assertThat(value.`as`(Car::class.java)).isEqualTo(Car("red", 4))
    }
}
