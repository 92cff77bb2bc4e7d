package io.ibid;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Command;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An app's build may impose its own Jackson and SLF4J. The module's {@code pom.xml} fetches these versions. */
@Tag("slow")
class OldLibrariesTest {
    @TempDir
    private Path folder;

    @Test
    void the_oldest_versions_of_the_guide_store_records_and_optionals() throws Exception {
        assertThat(run("2.15.0", "2.0.0")).contains("logged", "map: 1", "texts: true", "numbers: true");
    }

    @Test
    void an_older_jackson_is_named_when_a_conversion_fails() throws Exception {
        assertThat(run("2.13.5", "2.0.0"))
                .contains("map: 1", "texts: true", "numbers: Ibid needs Jackson 2.15", "jackson-databind 2.13.5");
    }

    @Test
    void an_older_slf4j_is_named_before_the_folder_is_written() throws Exception {
        assertThat(run("2.15.0", "1.7.36")).contains("open: Ibid needs SLF4J 2.0");
        assertThat(folder).isEmptyDirectory();
    }

    private String run(String jackson, String slf4j) throws Exception {
        List<Path> old = Stream.of(
                        "jackson-annotations-" + jackson,
                        "jackson-core-" + jackson,
                        "jackson-databind-" + jackson,
                        "jackson-datatype-jdk8-" + jackson,
                        "slf4j-api-" + slf4j)
                .map(name -> Path.of("target/old-libraries", name + ".jar"))
                .toList();
        assertThat(old).allSatisfy(jar -> assertThat(jar).exists());
        Stream<Path> others = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(Path::of)
                .filter(entry -> !entry.getFileName().toString().matches("(jackson|slf4j|logback)-.*"));
        String classPath =
                Stream.concat(old.stream(), others).map(Path::toString).collect(Collectors.joining(File.pathSeparator));
        return Command.java("-XX:TieredStopAtLevel=1", "-cp", classPath)
                .arguments(OldLibrariesApp.class.getName(), folder)
                .output();
    }
}
