package io.ibid.distribution;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Command;
import io.ibid.testkit.OpenTerminal;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Reads;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Types the README's commands for a first app. Only the ports differ. The checkout builds the SDKs, unless
 * {@code -Dibid.release=DIR} names a release.
 */
@Reads({"ibid", "README.md", "examples", "dev/distribution", "sdks/junit", "sdks/js", "hosts/wasm"})
class FirstAppTest {
    private static final String RELEASE = System.getProperty("ibid.release");

    private Path clone;
    private String server;

    @BeforeEach
    void linkLauncher(@TempDir Path folder) throws IOException {
        clone = Files.createDirectories(folder.resolve("my café/ibid"));
        Files.createSymbolicLink(clone.resolve("ibid"), Project.ROOT.resolve("ibid"));
        server = "127.0.0.1:" + Project.freePort();
    }

    @ParameterizedTest
    @ValueSource(strings = {"java", "react"})
    void the_readme_and_the_guide_have_the_same_five_commands(String template) throws IOException {
        List<String> readme = commandsOfReadme(template).stream()
                .map(command -> command.replace("../", "").replace("./ibid", "ibid"))
                .toList();

        assertThat(commands(Project.ROOT.resolve("docs/guide/getting-started.md"), template))
                .hasSize(5)
                .isEqualTo(readme);
    }

    /** The path of the class cache in {@code java.options} is relative to the app's folder. */
    @Test
    void the_java_apps_start_from_the_class_cache() throws IOException {
        assertThat(commandsOfReadme("java").subList(3, 5))
                .allSatisfy(command -> assertThat(command).startsWith("cd ../todo && java \"@java.options\" "));
    }

    @Test
    @Tag("long")
    void two_java_apps_sync() throws Exception {
        List<String> commands = commandsOfReadme("java");
        writeApp(commands.get(0));
        try (OpenTerminal serve = open(commands.get(1))) {
            typed(commands.get(2)).output();
            serve.awaitText("ready http=");
            try (OpenTerminal ann = open(commands.get(3));
                    OpenTerminal bob = open(commands.get(4))) {
                ann.type("add buy milk");
                bob.awaitEnding(Project.codeBlock(clone.resolveSibling("todo/README.md"), "--- Online"));
                bob.type("done 1");
                ann.awaitEnding("--- Online\n1 [x] buy milk\n");
            }
        }
        assertThat(writeApp("./ibid new ../again --template java")).doesNotContain("building");
    }

    @ParameterizedTest
    @ValueSource(strings = {"java", "spring"})
    @Tag("long")
    void a_build_that_writes_no_class_cache_deletes_the_old_one(String template) throws Exception {
        writeApp("./ibid new ../todo --template " + template);
        Path target = Files.createDirectories(clone.resolveSibling("todo/target"));
        Path cache = Files.writeString(target.resolve("app.aot"), "the classes of an earlier jar");

        typed("mvn -q -f ../todo package -DskipTests -P '!class-cache'").output();

        assertThat(cache).doesNotExist();
        assertThat(target.resolve("todo.jar")).exists();
    }

    @Test
    @Tag("long")
    @EnabledForJreRange(minVersion = 25)
    void the_class_cache_is_written_after_a_field_becomes_required() throws Exception {
        writeApp("./ibid new ../todo --template java");
        Path schema = clone.resolveSibling("todo/schema.dql");
        Files.writeString(schema, Files.readString(schema).replace("createdAt INTEGER", "createdAt INTEGER REQUIRED"));
        assertThat(schema).content().contains("createdAt INTEGER REQUIRED");

        typed("mvn -q -f ../todo package").output();

        assertThat(clone.resolveSibling("todo/target/app.aot")).isNotEmptyFile();
    }

    /** The tests of the npm package use such an app in two browsers. */
    @Test
    @Tag("long")
    void the_react_app_is_served() throws Exception {
        List<String> commands = commandsOfReadme("react");
        String node = "PATH='" + Programs.requireNode().getParent() + "':$PATH\n";
        String inApp = node + commands.get(2) + "\n";
        int port = Project.freePort();
        writeApp(node + commands.get(0));
        typed(inApp + commands.get(3)).output();
        try (OpenTerminal serve = open(commands.get(1));
                OpenTerminal app = open(inApp + commands.get(4) + " -- --host 127.0.0.1 --port " + port)) {
            serve.awaitText("ready http=");
            app.awaitText("http://127.0.0.1:");
            try (InputStream page =
                    URI.create("http://127.0.0.1:" + port).toURL().openStream()) {
                assertThat(new String(page.readAllBytes(), UTF_8)).contains("<title>Tasks");
            }
        }
    }

    private static List<String> commandsOfReadme(String template) throws IOException {
        return commands(Project.ROOT.resolve("README.md"), template);
    }

    private static List<String> commands(Path page, String template) throws IOException {
        return Project.codeBlock(page, "--template " + template)
                .lines()
                .map(line -> line.replaceFirst(" +#.*", ""))
                .toList();
    }

    private String writeApp(String command) throws Exception {
        return typed(RELEASE == null ? command : command + " --release '" + RELEASE + "'")
                .output();
    }

    private OpenTerminal open(String command) throws IOException {
        return OpenTerminal.of(typed(command), clone);
    }

    private Command typed(String script) {
        return Command.of("bash", "-ec", script)
                .in(clone)
                .with("JAVA_HOME", Command.JDK)
                .with("PATH", Command.JDK.resolve("bin") + ":" + System.getenv("PATH"))
                .with("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1")
                .with("IBID_LAN_INTERFACES", "none")
                .with("IBID_HTTP", server)
                .with("TASKS_SERVER", "http://" + server);
    }
}
