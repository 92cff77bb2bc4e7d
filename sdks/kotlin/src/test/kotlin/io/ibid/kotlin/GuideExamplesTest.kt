package io.ibid.kotlin

import io.ibid.kotlin.example.addPhoto
import io.ibid.kotlin.example.archiveTasks
import io.ibid.kotlin.example.changeUser
import io.ibid.kotlin.example.countUndelivered
import io.ibid.kotlin.example.editTask
import io.ibid.kotlin.example.finishTask
import io.ibid.kotlin.example.main
import io.ibid.kotlin.example.orderSoup
import io.ibid.kotlin.example.readPhoto
import io.ibid.kotlin.example.startSync
import io.ibid.peer.runtime.OpenDatabase
import io.ibid.peer.runtime.folder.DatabaseOptions
import io.ibid.server.Server
import io.ibid.server.ServerOptions
import io.ibid.testkit.GuideTabs
import io.ibid.testkit.Wait
import java.io.ByteArrayOutputStream
import java.io.File
import java.io.PipedInputStream
import java.io.PipedOutputStream
import java.io.PrintStream
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.flow.first
import kotlinx.coroutines.launch
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test

@Tag("slow")
class GuideExamplesTest : Databases() {
    @Test
    fun the_kotlin_blocks_of_the_guide_are_the_compiled_examples() {
        val sources = File("src/test/kotlin/io/ibid/kotlin/example").listFiles()!!.joinToString { it.readText() }
        val block = Regex("```kotlin\n(.*?)```", RegexOption.DOT_MATCHES_ALL)
        val ofPage = block.findAll(File("../../docs/guide/kotlin.md").readText()).map { it.groupValues[1] }.toList()
        assertThat(ofPage).isNotEmpty()
        assertThat(ofPage + GuideTabs.snippets("kotlin")).allMatch { it in sources }
    }

    @Test
    fun the_local_snippets_archive_a_task_and_read_a_photo() = test {
        assertThat(finishTask(ditto)).containsExactly("buy milk")
        editTask(ditto)
        assertThat(store.execute("SELECT title FROM tasks").items.single().value["title"].string).isEqualTo("buy oat milk")
        archiveTasks(ditto)
        assertThat(store.ids("archive")).containsExactly("t1")
        addPhoto(ditto, "pixels".byteInputStream())
        assertThat(readPhoto(ditto)?.decodeToString()).isEqualTo("pixels")
    }

    @Test
    fun the_snippets_for_a_server_deliver_an_order_and_change_the_user() = test {
        ShopServer(folder.resolve("server")).use { server ->
            val connect = DittoConfig.Connect.Server(server.url)
            open(DittoConfig("shop", connect, persistenceDirectory = "$folder/device", serverCaPem = server.caPem)).use { device ->
                startSync(device) { "orders:3600" }
                orderSoup(device)
                countUndelivered(device).first { it == 0 }
                changeUser(device, "ben:3600")
                assertThat(device.auth?.status?.userId).isEqualTo("ben")
            }
        }
    }

    @Test
    fun a_note_that_is_typed_into_the_app_reaches_another_device() = test {
        OpenDatabase.open(DatabaseOptions.server(folder.resolve("server"), "notes")).use { database ->
            Server.start(database, ServerOptions("127.0.0.1", 0).developmentToken("PASTE_TOKEN")).use { server ->
                database.sync().start(emptyList(), emptyList())
                val url = "http://127.0.0.1:${server.port()}"
                val bob = open(DittoConfig("notes", DittoConfig.Connect.Server(url), persistenceDirectory = "$folder/bob"))
                bob.auth?.expirationHandler = { _, _ -> bob.auth?.login("PASTE_TOKEN", DittoAuthenticationProvider.development()) }
                bob.sync.registerSubscription("SELECT * FROM notes")
                bob.sync.start()

                val (keyboard, console) = System.`in` to System.out
                val printed = ByteArrayOutputStream()
                val keys = PipedOutputStream()
                System.setIn(PipedInputStream(keys))
                System.setOut(PrintStream(printed))
                val ann = launch(Dispatchers.IO) { main(arrayOf("$folder/ann", url)) }
                try {
                    keys.write("buy milk\n".toByteArray())
                    keys.flush()
                    bob.store.observe("SELECT * FROM notes WHERE text = 'buy milk'") { it.items.size }.first { it == 1 }
                    Wait.until { "text=buy milk" in "$printed" }
                } finally {
                    keys.close()
                    ann.join()
                    System.setIn(keyboard)
                    System.setOut(console)
                }
            }
        }
    }
}
