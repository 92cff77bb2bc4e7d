package io.ibid.examples.android

import com.example.tasks.TaskList
import com.example.tasks.TasksApplication
import com.example.tasks.TasksState
import io.ibid.android.ContextProvider
import io.ibid.kotlin.transports.DittoSyncPermissions
import java.io.File
import kotlinx.coroutines.MainScope
import kotlinx.coroutines.flow.first
import kotlinx.coroutines.launch
import org.robolectric.Robolectric
import org.robolectric.shadow.api.Shadow
import org.robolectric.shadows.ShadowApplication

/** The example with lines of text in place of its screen. Its files lie in the working directory, so that they outlive the process. */
class ScriptedApplication : TasksApplication() {
    override fun asset(name: String) = File("assets", name).takeIf(File::exists)?.readText()

    override fun getNoBackupFilesDir(): File = File("no_backup").absoluteFile.apply { mkdirs() }

    /** First does what Android does with the manifest, but withholds one permission that the LAN needs. */
    override fun onCreate() {
        applicationInfo.targetSdkVersion = 37
        grant(DittoSyncPermissions(this).requiredPermissions().dropLast(1))
        Robolectric.buildContentProvider(ContextProvider::class.java).create("tasks.ibid-context")
        super.onCreate()
        MainScope().launch { TaskList(ditto.await()).observe().collect { println("screen: " + describe(it)) } }
    }

    fun grant(permissions: List<String>) = Shadow.extract<ShadowApplication>(this).grantPermissions(*permissions.toTypedArray())

    /** Calls the SDK on the main thread, as the `ViewModel` does. */
    fun perform(verb: String, title: String, then: Runnable) {
        MainScope().launch {
            val list = TaskList(ditto.await())
            suspend fun id() = list.observe().first().tasks.single { it.title == title }.id
            when (verb) {
                "add" -> list.add(title)
                "tick" -> list.setDone(id(), true)
                "remove" -> list.remove(id())
                "resume" -> ditto.await().refreshPermissions()
                "reflect" -> useReflection(ditto.await())
                else -> error("unknown command $verb")
            }
            then.run()
        }
    }

    /** A star marks a task that is not synced. */
    private fun describe(state: TasksState): String {
        val tasks = state.tasks.map { it.title + (if (it.done) " done" else "") + (if (it.id in state.unsyncedIds) "*" else "") }.sorted()
        return "$tasks nearby=${state.nearby.size} server=${state.hasServer}"
    }
}
