package io.ibid.cli;

import static io.ibid.runtime.version.Release.VERSION;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code ibid new} from a tiny archive, which was unpacked in the folder of its release. */
class NewCommandTest {
    private static final String WHEEL = "tiny-" + VERSION + "-any.whl";
    private static final String MAVEN_ARCHIVE = "ibid-maven-" + VERSION + ".tar.gz";
    private static final String LONG_ID = "ibid-library-whose-path-exceeds-a-tar-header";

    @TempDir
    private Path release;

    @TempDir
    private Path work;

    @BeforeEach
    void writeRelease() throws IOException {
        System.setProperty("ibid.home", release.resolve("ibid").toString());
        write("ibid/docs/README.md", "[the example](../examples/wheel/README.md), [a source](../cli/Main.java)");
        write(
                "ibid/examples/wheel/template.properties",
                "name=wheel\ndescription=a wheel\nfiles=tiny-{version}-*.whl\npackage=--sdk tiny\nrun=go ibid-tasks");
        write(
                "ibid/examples/wheel/README.md",
                "Café [guide](../../docs/README.md#top) [name](name.txt) [other](../jar/pom.xml)");
        write("ibid/examples/wheel/name.txt", "ibid-tasks");
        write("ibid/examples/wheel/.gitignore", "# Data\nditto-*/\n*.pem\nsrc/local.txt\n");
        write(WHEEL, "wheel");

        write(
                "ibid/examples/jar/template.properties",
                "name=jar\ndescription=a jar\nlibraries=ibid-lite\nunsupported=% :");
        write("ibid/examples/jar/pom.xml", "<ibid.version>" + VERSION + "</ibid.version>");
        write("ibid/examples/jar/.gitignore", "");
        write(artifact("ibid-lite", ".pom"), """
                <project>
                  <parent><groupId>io.ibid</groupId><artifactId>ibid</artifactId><version>%1$s</version></parent>
                  <dependencies>
                    <dependency><groupId>io.ibid</groupId><artifactId>%2$s</artifactId></dependency>
                    <dependency><groupId>io.ibid</groupId><artifactId>ibid-server</artifactId><scope>test</scope></dependency>
                    <dependency><groupId>other</groupId><artifactId>other</artifactId><version>%1$s</version></dependency>
                  </dependencies>
                </project>""".formatted(VERSION, LONG_ID));
        write(artifact("ibid-lite", ".jar"), "classes");
        for (String id : List.of("ibid", "ibid-server", LONG_ID)) {
            write(artifact(id, ".pom"), "<project/>");
        }
    }

    @AfterEach
    void clearHome() {
        System.clearProperty("ibid.home");
    }

    @Test
    void the_app_gets_only_the_files_that_it_needs() throws IOException {
        for (String leftover : List.of("ditto-ann/data", "src/key.pem", "src/local.txt", "vendor/old.whl")) {
            write("ibid/examples/wheel/" + leftover, "");
        }
        byte[] image = {(byte) 0x89, 0, (byte) 0xff, '\r', '\n'};
        Files.createSymbolicLink(
                release.resolve("ibid/examples/wheel/icon.png"), Files.write(release.resolve("icon"), image));

        create(".", "wheel").output();
        Files.delete(release.resolve("icon"));

        assertThat(names(".")).containsExactly(".gitignore", "README.md", "icon.png", "name.txt", "vendor");
        assertThat(names("vendor")).containsExactly("ibid-manual", WHEEL);
        assertThat(work.resolve("icon.png")).hasBinaryContent(image);
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void a_build_calls_the_launcher_by_its_path_if_the_path_lacks_it() throws Exception {
        write("ibid/examples/wheel/pom.xml", "<executable>ibid</executable>");
        write("ibid/examples/wheel/package.json", "\"lint\": \"ibid lint src\"");
        write("ibid/examples/wheel/test.py", "run([\"ibid\", \"lint\"])");
        Path home = Files.move(release.resolve("ibid"), release.resolve("R&D \"x\""))
                .toRealPath();

        Command.java(Main.class, "-XX:TieredStopAtLevel=1", "-Dibid.home=" + home)
                .arguments("new", work, "--template=wheel")
                .with("PATH", work)
                .output();

        Path parent = home.getParent();
        assertThat(work.resolve("pom.xml"))
                .hasContent("<executable>" + parent + "/R&amp;D \"x\"/bin/ibid</executable>");
        assertThat(work.resolve("package.json"))
                .hasContent("\"lint\": \"'" + parent + "/R&D \\\"x\\\"/bin/ibid' lint src\"");
        assertThat(work.resolve("test.py")).hasContent("run([\"" + parent + "/R&D \\\"x\\\"/bin/ibid\", \"lint\"])");
    }

    @Test
    void each_app_has_secrets_of_its_own() throws IOException {
        write("ibid/examples/wheel/server.yaml", "# api-key: PASTE_KEY\n# dev-token: PASTE_TOKEN\n");
        write("ibid/examples/wheel/login.txt", "dev-token: PASTE_TOKEN");
        create("one", "wheel").output();
        create("other", "wheel").output();

        List<String> secrets = Files.readAllLines(work.resolve("one/server.yaml"));
        assertThat(secrets)
                .noneMatch(line -> line.startsWith("#") || line.contains("PASTE_"))
                .doesNotContainAnyElementsOf(Files.readAllLines(work.resolve("other/server.yaml")))
                .contains(Files.readString(work.resolve("one/login.txt")));
    }

    @Test
    void a_link_stays_inside_the_app_or_becomes_text() {
        create("app", "wheel").output();

        assertThat(work.resolve("app/README.md"))
                .hasContent("Café [guide](vendor/ibid-manual/README.md#top) [name](name.txt) other");
        assertThat(work.resolve("app/vendor/ibid-manual/README.md"))
                .hasContent("[the example](../../README.md), a source");
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {"a/b/My App, my-app", "Ann's $1 <100%>, ann-s-1-100", "_, ibid-tasks", "x/../.todo/, todo"})
    void the_printed_commands_suit_any_folder_name(String folder, String name) throws Exception {
        String printed = create(folder, "wheel").output();

        String cd = printed.lines()
                .filter(line -> line.startsWith("  cd "))
                .findFirst()
                .orElseThrow();
        assertThat(Command.shell(cd + " && cat name.txt").output()).isEqualTo(name);
        assertThat(printed).contains("  go " + name);
    }

    @Test
    void nothing_is_overwritten() throws IOException {
        Path mine = Files.writeString(work.resolve("README.md"), "mine");
        Files.createSymbolicLink(work.resolve("dangling"), work.resolve("nowhere"));

        create(".", "wheel").assertFailure(1, "is not empty");
        for (String folder : List.of("README.md", "README.md/app", "dangling")) {
            create(folder, "wheel").assertFailure(1, "is no folder");
        }

        assertThat(mine).hasContent("mine");
        assertThat(names(".")).containsExactly("README.md", "dangling");
    }

    @Test
    void a_failed_write_leaves_nothing() {
        create("parent/" + "n".repeat(300), "wheel").assertFailure(1, "cannot write the app");

        assertThat(work).isEmptyDirectory();
    }

    @Test
    void a_path_in_which_the_app_would_not_build_is_rejected() {
        create("100%/app", "jar").assertFailure(1, "the character %", "choose another folder");
    }

    @Test
    void wrong_usage_names_the_choices() {
        Invocation.of("new").assertFailure(2, "jar (a jar), wheel (a wheel)");
        create("app", "whel").assertFailure(2, "no template whel", "wheel (a wheel)");
        Invocation.of("new", "", "--template=jar").assertFailure(2, "name the app's folder");
    }

    @Test
    void a_missing_file_is_named_with_the_remedy() throws IOException {
        Files.delete(release.resolve(WHEEL));
        Files.delete(release.resolve(artifact("ibid", ".pom")));

        create("app", "wheel").assertFailure(1, "tiny-" + VERSION, "--release", "./ibid package --sdk tiny");
        create("app", "jar").assertFailure(1, artifact("ibid", ".pom"), "./ibid package --maven");
        Invocation.of("new", work, "-t", "jar", "--release", work).assertFailure(1, MAVEN_ARCHIVE, work.toString());
        assertThat(work).isEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(strings = {"-z", "--format=ustar", "--format=pax"})
    void a_packed_repository_gives_only_the_needed_libraries(String tarOption) throws Exception {
        Command.of("tar", tarOption, "-czf", MAVEN_ARCHIVE, "ibid-maven")
                .in(release)
                .output();

        create("app", "jar").output();

        assertThat(names("app/ibid-maven/io/ibid")).containsExactly("ibid", LONG_ID, "ibid-lite");
    }

    @Test
    void a_truncated_repository_is_rejected() throws Exception {
        Command.of("tar", "-czf", MAVEN_ARCHIVE, "ibid-maven").in(release).output();
        byte[] whole = Files.readAllBytes(release.resolve(MAVEN_ARCHIVE));
        Files.write(release.resolve(MAVEN_ARCHIVE), Arrays.copyOf(whole, whole.length - 1));

        create("app", "jar").assertFailure(1, "cannot unpack", MAVEN_ARCHIVE, "get that file again");
    }

    @Test
    void each_build_of_the_libraries_has_its_own_version_in_the_cache_of_maven() throws IOException {
        create("old", "jar").output();
        write(artifact("ibid-lite", ".jar"), "other classes");
        create("new", "jar").output();

        String version = names("new/ibid-maven/io/ibid/ibid-lite").getFirst();
        assertThat(names("old/ibid-maven/io/ibid/ibid-lite")).doesNotContain(version);
        assertThat(work.resolve("new/pom.xml")).content().contains(">" + version + "<");
        assertThat(work.resolve("new/" + artifact("ibid-lite", ".pom").replace(VERSION, version)))
                .content()
                .contains("ibid</artifactId><version>" + version + "<", "other</artifactId><version>" + VERSION + "<");
    }

    private Invocation create(String folder, String template) {
        return Invocation.of("new", work.resolve(folder), "--template", template);
    }

    private static String artifact(String id, String extension) {
        return "ibid-maven/io/ibid/%1$s/%2$s/%1$s-%2$s%3$s".formatted(id, VERSION, extension);
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(release.resolve(file).getParent());
        Files.writeString(release.resolve(file), text);
    }

    private List<String> names(String folder) throws IOException {
        try (Stream<Path> entries = Files.list(work.resolve(folder))) {
            return entries.map(entry -> entry.getFileName().toString()).sorted().toList();
        }
    }
}
