package io.ibid.distribution;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ibid.testkit.Programs;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A user has only the files of {@code ./ibid package --all}, and follows the READMEs of the archive's examples.
 * {@code GradleBuildTest} builds the Android example.
 */
@Tag("long")
class ReleaseTest {
    private static final Pattern CODE_BLOCK = Pattern.compile("```\\w*\\n(.*?)```", Pattern.DOTALL);

    /** Runs a command where it finds Swift, which may be in a chroot. */
    private static final Path SWIFT_TOOLCHAIN = Project.ROOT.resolve("sdks/swift/toolchain.sh");

    private static Path release;

    @TempDir
    private Path folder;

    private Archive archive;

    @BeforeAll
    static void buildInAClone(@TempDir Path shared) throws Exception {
        release = ReleaseFiles.buildIn(shared);
    }

    /** The folder's name has no blanks, which the output of pkg-config cannot carry through a shell. */
    @BeforeEach
    void unpackTheArchive() throws Exception {
        new Command(folder, "tar", "-xzf", release.resolve(Archive.NAME + ".tar.gz")).output();
        archive = new Archive(folder.resolve(Archive.NAME), Command.JDK);
    }

    @Test
    void every_file_has_its_checksum_and_is_documented() throws Exception {
        String verified = new Command(folder, "sh", "-c", "cd \"$0\" && sha256sum -c SHA256SUMS", release).output();
        String page = Files.readString(archive.home().resolve("docs/guide/install.md"))
                + Files.readString(archive.home().resolve("docs/reference/packaging.md"));
        assertThat(release.toFile().list())
                .filteredOn(name -> !name.equals("SHA256SUMS"))
                .hasSize(17)
                .allMatch(name -> verified.contains(name + ": OK"))
                .allMatch(name -> name.endsWith(".zip") || page.contains("`" + name + "`"));
    }

    @Test
    void the_sbom_lists_the_shipped_libraries() throws Exception {
        JsonNode sbom = new ObjectMapper()
                .readTree(release.resolve(Archive.NAME + ".cdx.json").toFile());
        assertThat(sbom.get("components"))
                .map(library -> library.get("name").asText() + "-"
                        + library.get("version").asText() + ".jar")
                .contains(archive.home().resolve("lib").toFile().list())
                .anyMatch(jar -> jar.startsWith("conscrypt-android-"))
                .anyMatch(jar -> jar.startsWith("teavm-classlib-"))
                .anyMatch(jar -> jar.startsWith("re2j-"))
                .anyMatch(jar -> jar.startsWith("preact-"))
                .noneMatch(jar -> jar.matches("(junit|robolectric|ibid-testkit)-.*"));
    }

    @Test
    void the_maven_repository_has_the_libraries_and_no_program() throws Exception {
        new Command(folder, "tar", "-xzf", release.resolve("ibid-maven-" + Project.VERSION + ".tar.gz")).output();
        Path group = folder.resolve("ibid-maven/io/ibid");
        assertThat(group.toFile().list())
                .contains("ibid", "ibid-peer", "ibid-lite", "ibid-server", "ibid-kotlin-sdk")
                .doesNotContain("ibid-cli", "ibid-bench", "ibid-simulation", "ibid-calls", "ibid-web", "ibid-native");
        assertThat(group.resolve("ibid-android/%1$s/ibid-android-%1$s.aar".formatted(Project.VERSION)))
                .isNotEmptyFile();
    }

    @ParameterizedTest
    @CsvSource({"c, cc", "cpp, cmake", "csharp, dotnet", "dart, dart", "go, go", "rust, cargo", "swift, swift"})
    void the_to_do_list_takes_a_task(String example, String program) throws Exception {
        if (!example.equals("swift")
                || new Command(folder, SWIFT_TOOLCHAIN, "check").run().code() != 0) {
            Programs.require(program);
        }
        List<String> commands = commandsOf(example, "--listen");
        String start = commands.removeLast().replace("4061", String.valueOf(Project.freePort()));
        String script = "{\n" + String.join("\n", commands) + "\n} </dev/null >&2\n" + start;
        Process list = shell(example, script).start();
        try {
            list.getOutputStream().write("add milk\n".getBytes(UTF_8));
            list.getOutputStream().flush();
            assertThat(list.inputReader().lines().anyMatch(line -> line.contains("[ ] milk")))
                    .as("the list shows the task")
                    .isTrue();
        } finally {
            Command.end(list);
        }
    }

    @ParameterizedTest
    @CsvSource({"react", "vue", "svelte"})
    void an_app_from_a_web_template_builds(String template) throws Exception {
        Path node = Programs.requireNode();
        Path app = folder.resolve("todo");
        new Command(
                        folder,
                        archive.home().resolve("bin/ibid"),
                        "new",
                        app,
                        "--template",
                        template,
                        "--release",
                        release)
                .with("JAVA_HOME", Command.JDK)
                .output();
        new Command(app, "sh", "-c", "npm install && npm run build")
                .with("PATH", node.getParent() + File.pathSeparator + System.getenv("PATH"))
                .output();
        assertThat(app.resolve("dist/assets")).isDirectoryContaining("glob:**.wasm");
    }

    /** Maven's local repository is a new one, so that it neither supplies Ibid nor keeps it. */
    @Test
    void the_service_passes_its_tests() throws Exception {
        Path cache = folder.resolve("cache");
        FreshCloneTest.linkCachedLibraries(cache);
        new Command(example("service"), "tar", "-xzf", release.resolve("ibid-maven-" + Project.VERSION + ".tar.gz"))
                .output();
        assertThat(new Command(example("service"), "mvn", "-B", "-Dmaven.repo.local=" + cache, "test")
                        .with("PATH", archive.home().resolve("bin") + File.pathSeparator + System.getenv("PATH"))
                        .output())
                .containsPattern("Tests run: [1-9]");
    }

    private Path example(String name) {
        return archive.home().resolve("examples").resolve(name);
    }

    /** The lines of the README's code blocks, up to the first that contains {@code last}. */
    private List<String> commandsOf(String example, String last) throws IOException {
        List<String> lines = CODE_BLOCK
                .matcher(Files.readString(example(example).resolve("README.md")))
                .results()
                .flatMap(block -> block.group(1).lines())
                .collect(Collectors.toCollection(ArrayList::new));
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).contains(last)) {
                return lines.subList(0, i + 1);
            }
        }
        throw new AssertionError("the README of the example " + example + " has no command with " + last);
    }

    /** NuGet gets a cache of its own, because it would prefer an older package of the same version. */
    private Command shell(String example, String script) {
        List<Object> words = new ArrayList<>(example.equals("swift") ? List.of(SWIFT_TOOLCHAIN, "run") : List.of());
        words.addAll(List.of("bash", "-e", "-c", script.replace("~/ibid-release", "\"$RELEASE\"")));
        return new Command(example(example), words.toArray())
                .with("RELEASE", release)
                .with("NUGET_PACKAGES", folder.resolve("nuget"));
    }
}
