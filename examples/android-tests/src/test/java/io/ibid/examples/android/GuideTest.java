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
    void each_kotlin_block_of_the_guide_is_a_part_of_the_example() throws IOException {
        StringBuilder sources = new StringBuilder();
        try (Stream<Path> files = Files.list(EXAMPLE.resolve("app/src/main/kotlin/com/example/tasks"))) {
            for (Path source : files.toList()) {
                sources.append(withoutIndentation(Files.readString(source)));
            }
        }
        assertThat(blocks("kotlin"))
                .isNotEmpty()
                .map(GuideTest::withoutIndentation)
                .allMatch(sources.toString()::contains);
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

    private static String withoutIndentation(String code) {
        return code.replaceAll("(?m)^ +", "");
    }

    private static List<String> blocks(String language) throws IOException {
        return Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(Path.of("../../docs/guide/android.md")))
                .results()
                .map(block -> block.group(1))
                .toList();
    }
}
