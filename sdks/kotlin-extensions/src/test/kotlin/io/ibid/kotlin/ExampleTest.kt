package io.ibid.kotlin

import io.ibid.kotlin.example.main
import java.io.ByteArrayOutputStream
import java.io.PrintStream
import java.nio.file.Path
import kotlin.io.path.Path
import kotlin.io.path.readText
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.io.TempDir

class ExampleTest {

    @Test
    fun the_only_kotlin_block_of_the_manual_is_the_compiled_example() {
        val source = Path("src/test/kotlin/io/ibid/kotlin/example/Garage.kt").readText()
        val page = Path("../../sdks/kotlin-extensions/README.md").readText()
        val blocks = Regex("```kotlin\n(.*?)```", RegexOption.DOT_MATCHES_ALL).findAll(page)
        assertThat(blocks.map { it.groupValues[1] }.toList()).containsExactly(source.substring(source.indexOf("import ")))
    }

    @Test
    fun the_example_prints_the_sold_car(@TempDir directory: Path) {
        val console = System.out
        val printed = ByteArrayOutputStream()
        System.setOut(PrintStream(printed))
        try {
            main(arrayOf(directory.toString()))
        } finally {
            System.setOut(console)
        }
        assertThat(printed.toString()).contains("Sold: [Car(_id=c1, color=blue, isSold=true)]")
    }
}
