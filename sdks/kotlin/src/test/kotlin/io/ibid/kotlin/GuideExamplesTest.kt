package io.ibid.kotlin

import io.ibid.kotlin.example.connect
import io.ibid.kotlin.example.main
import java.io.ByteArrayOutputStream
import java.io.File
import java.io.PrintStream
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test

@Tag("slow")
class GuideExamplesTest : Databases() {
    @Test
    fun the_kotlin_blocks_of_the_guide_are_the_compiled_examples() {
        val sources = File("src/test/kotlin/io/ibid/kotlin/example").listFiles()!!.joinToString { it.readText() }
        val blocks = Regex("```kotlin\n(.*?)```", RegexOption.DOT_MATCHES_ALL).findAll(File("../../docs/guide/kotlin.md").readText())
        assertThat(blocks.map { it.groupValues[1] }.toList()).hasSize(2).allMatch { it in sources }
    }

    @Test
    fun the_first_example_prints_the_sold_car() = test {
        val console = System.out
        val printed = ByteArrayOutputStream()
        System.setOut(PrintStream(printed))
        try {
            main(arrayOf("$folder"))
        } finally {
            System.setOut(console)
        }
        assertThat("$printed").contains("Sold: [Car(_id=c1, color=blue, isSold=true)]")
    }

    @Test
    fun the_second_example_syncs() = test {
        ShopServer(folder.resolve("server")).use { server ->
            connect(server.url, ShopServer.TOKEN, server.caPem, "$folder/device").use {
                it.sync.awaitSyncedToServer(it.store.insert("a").commitId!!)
                assertThat(it.auth?.status?.isAuthenticated).isTrue()
            }
        }
    }
}
