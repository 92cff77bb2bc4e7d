package io.ibid.examples.android;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.runtime.version.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The guide's code is the example's, so the tests that build the example cover it. */
class GuideTest {
    private static final Path EXAMPLE = Path.of("../android");

    @Test
    void the_guide_shows_each_source_file_of_the_example_whole() throws IOException {
        List<String> blocks = blocks("kotlin");
        try (Stream<Path> files = Files.list(EXAMPLE.resolve("app/src/main/kotlin/com/example/tasks"))) {
            Path test = EXAMPLE.resolve("app/src/test/kotlin/com/example/tasks/TaskListTest.kt");
            List<Path> sources = Stream.concat(files, Stream.of(test)).toList();
            assertThat(blocks).hasSameSizeAs(sources);
            for (Path source : sources) {
                assertThat(blocks).contains(Files.readString(source).replaceAll("(?m)^(package|import) .*\n+", ""));
            }
        }
    }

    @Test
    void the_guide_has_the_gradle_lines_of_the_example() throws IOException {
        StringBuilder scripts = new StringBuilder();
        for (String name : List.of("settings.gradle.kts", "build.gradle.kts", "app/build.gradle.kts")) {
            scripts.append(Files.readString(EXAMPLE.resolve(name)));
        }
        assertThat(blocks("kts").stream()
                        .flatMap(String::lines)
                        .map(String::strip)
                        .filter(line -> !line.startsWith("//")))
                .contains("implementation(\"io.ibid:ibid-android:" + Release.VERSION + "\")")
                .allMatch(scripts.toString()::contains);
    }

    @Test
    void the_guide_and_the_example_declare_the_permission_for_the_local_network() throws IOException {
        String line = "<uses-permission android:name=\"android.permission.ACCESS_LOCAL_NETWORK\" />\n";
        assertThat(blocks("xml")).contains(line);
        assertThat(EXAMPLE.resolve("app/src/main/AndroidManifest.xml"))
                .content()
                .contains(line);
    }

    private static List<String> blocks(String language) throws IOException {
        return Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(Path.of("../../docs/guide/android.md")))
                .results()
                .map(block -> block.group(1))
                .toList();
    }
}
