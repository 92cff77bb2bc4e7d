package io.ibid.acceptance.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code ./ibid test} in a small checkout, with a script in Maven's place that records its arguments. */
class SuiteScriptTest {
    private static final String MAVEN = """
        #!/bin/sh
        case "$*" in
          --version) echo "Apache Maven 3.9.0"; exit ;;
          *verify) printf '%s\\n' "$@" >build-arguments
            [ ! -f slow ] || { echo "[INFO] --- compiler:compile @ ibid-core ---"; sleep 3; }
            [ ! -f unformatted ] || { echo "[ERROR] Some.java is not formatted"; exit 1; }; exit ;;
        esac
        tags=all
        for argument; do
          case $argument in
            -Dsurefire.includesFile=*) classes=${argument#*=} ;;
            -Dibid.tags.excluded=!long) tags=long ;;
            surefire:test@*) execution=${argument#*@} ;;
          esac
        done
        sed "s|^|$execution $tags |" "$classes" >>asked
        [ ! -d results ] || cp -R results/. .
        [ ! -f missing ] || sed 's/.*/skipped: & is not installed/' missing
        echo "skipped: chromedriver is not installed"
        """;

    @TempDir
    private Path root;

    @BeforeEach
    void createCheckout() throws IOException {
        for (String file :
                List.of("ibid", ".ci/test.sh", ".ci/programs", "dev/distribution/src/archive/libexec/java.sh")) {
            write(file, Files.readString(Checkout.ROOT.resolve(file)));
        }
        assertThat(write("bin/mvn", MAVEN).toFile().setExecutable(true)).isTrue();
        write("engine/core/src/test/java/Rounds.java", "Boolean.getBoolean(\"ibid" + ".long\")");
        write("engine/core/src/test/java/FuzzTest.java", "int rounds = Rounds.COUNT;");
        write("engine/core/src/test/java/PlainTest.java", "");
        write("dev/acceptance/src/test/java/processes/KillTest.java", "");
        write("sdks/phones/src/test/kotlin/NewTest.kt", "");
    }

    @Test
    void every_class_runs_once_and_the_tests_that_run_alone_come_last() throws Exception {
        test();
        assertThat(asked())
                .containsExactlyInAnyOrder(
                        "default-test all FuzzTest.java",
                        "default-test all PlainTest.java",
                        "default-test all processes/KillTest.java",
                        "default-test all NewTest.java",
                        "alone all processes/KillTest.java")
                .filteredOn(line -> !line.matches(".*(Fuzz|Plain)Test.java")) // core's tests may run beside them
                .endsWith("alone all processes/KillTest.java");
    }

    @Test
    @Tag("long")
    void the_parts_together_run_each_long_test_and_each_scaled_class_once() throws Exception {
        List<String> parts = test("--help")
                .output()
                .lines()
                .filter(line -> line.matches(" {17}[a-z]+ .*"))
                .map(line -> line.strip().split(" ")[0])
                .toList();
        for (String part : parts) {
            if (!part.equals("rocksdb")) { // it repeats the tests of other parts
                test("--long", part);
            }
        }
        assertThat(asked())
                .containsExactlyInAnyOrder(
                        "default-test all FuzzTest.java",
                        "default-test long PlainTest.java",
                        "default-test long processes/KillTest.java",
                        "default-test long NewTest.java",
                        "alone long processes/KillTest.java");
    }

    @Test
    void a_path_runs_the_tests_of_one_module_or_file() throws Exception {
        write("sdks/phones-extra/src/test/java/OtherTest.java", "");
        test("sdks/phones/");
        test(root.resolve("engine/core/src/test/java/PlainTest.java").toString());
        assertThat(asked()).containsExactly("default-test all NewTest.java", "default-test all PlainTest.java");
        assertThat(test("sdks/nothing").output()).startsWith("error: there are no tests in sdks/nothing;");
    }

    @Test
    void the_native_part_builds_the_image_and_runs_the_tests_of_the_library_and_its_sdks_whole() throws Exception {
        for (String test : List.of("go/Go", "jvm/Java", "js/Node", "languages/All")) {
            write("sdks/scenarios/src/test/java/io/ibid/scenarios/" + test + "Test.java", "");
        }
        write("hosts/native/src/test/java/HeaderTest.java", "");
        write("hosts/native/target/ibid-native-1.2.jar", "");
        write("hosts/native/target/classpath", "core.jar");
        Path archive =
                write("hosts/native/image/archive.sh", "#!/bin/sh\necho \"image $1 ${2##*/}\" >>" + root + "/asked");
        assertThat(archive.toFile().setExecutable(true)).isTrue();
        test("--long", "native");
        write("sdks/go/package.sh", "");
        test("sdks/go");
        assertThat(asked())
                .containsExactly(
                        "image 1.2 ibid-native-1.2.jar:core.jar",
                        "default-test all HeaderTest.java",
                        "default-test all io/ibid/scenarios/go/GoTest.java",
                        "default-test all io/ibid/scenarios/go/GoTest.java");
    }

    @Test
    void the_part_of_a_target_installs_its_tools_and_builds_its_library() throws Exception {
        write("hosts/native/src/test/java/windows/DllTest.java", "");
        write("hosts/native/target/ibid-native-1.2.jar", "");
        write("hosts/native/target/classpath", "core.jar");
        for (String script : List.of("dev/targets/windows.sh", "hosts/native/linked/archive.sh")) {
            Path file = write(script, "#!/bin/sh\n[ $1 != check ] && echo $1 $4 >>" + root + "/asked");
            assertThat(file.toFile().setExecutable(true)).isTrue();
        }
        test("--long", "windows");
        assertThat(asked()).containsExactly("install", "1.2 windows-x64", "default-test all windows/DllTest.java");
    }

    @Test
    void a_build_reports_its_progress_without_a_terminal() throws Exception {
        write("slow", "");
        assertThat(command("engine/core")
                        .with("IBID_TEST_PROGRESS_SECONDS", "1")
                        .run()
                        .output())
                .containsPattern("building ibid-core . 0 tests so far, \\d+ s");
    }

    @Test
    void an_unknown_part_is_refused_and_the_storms_name_their_seed() throws Exception {
        assertThat(test("--long", "storm").output()).startsWith("error: --long has no part storm;");
        assertThat(test("--long", "storms").output()).containsPattern("storms start at seed \\d+");
    }

    @Test
    void only_a_program_that_debian_has_in_a_suitable_version_is_advised_from_there() throws Exception {
        write("missing", "dart\ngo\ncargo\nrustfmt\nrust-1.85\nnpm\nmvn\napt-get\nunlisted\n");
        assertThat(test().output().lines().filter(line -> line.startsWith("Tests were skipped")))
                .hasSize(10)
                .contains("Tests were skipped for lack of unlisted. Install it, and put it on the PATH")
                .filteredOn(line -> line.contains("apt-get install"))
                .map(line -> line.substring(line.lastIndexOf(' ') + 1))
                .containsExactly("chromium-driver", "maven");
    }

    @Test
    void the_report_has_times_failures_missing_programs_and_at_last_the_count() throws Exception {
        write("results/engine/core/target/surefire-reports/TEST-PlainTest.xml", """
            <testsuite name="PlainTest" time="1,002.5" tests="4" errors="0" skipped="1" failures="1">
              <testcase name="adds" classname="PlainTest" time="7.25">
                <failure message="expected &lt;2&gt;" type="AssertionError">
            """);
        Command.Result result = test();
        assertThat(result.code()).isEqualTo(1);
        assertThat(result.output()).contains("FAILED PlainTest.adds: expected <2>");
        assertThat(result.output())
                .containsPattern("1002.5 s +engine/core +PlainTest")
                .endsWith("""
            Tests were skipped for lack of chromedriver. On Debian: sudo apt-get install chromium-driver
            2 passed, 1 failed, 1 skipped
            """);
        assertThat(root.resolve(".ibid/test-times.txt")).content().contains("PlainTest.adds");
    }

    @Test
    void a_failed_check_fails_the_run() throws Exception {
        write("unformatted", "");
        Command.Result result = test();
        assertThat(result.code()).isEqualTo(1);
        assertThat(result.output()).contains("Some.java is not formatted", "the build broke");
    }

    @Test
    void the_checks_skip_only_the_sources_that_are_as_in_the_checked_commit() throws Exception {
        Path edited = write("cli/src/test/java/Edited.java", "");
        git("init");
        test("engine/core");
        assertThat(buildProperty("spotlessFiles")).isEmpty();

        commitAsChecked();
        Files.writeString(edited, "class Edited {}");
        Path added = write("cli/src/test/java/package-info.java", "");
        test("engine/core");
        String formatted = buildProperty("spotlessFiles").orElseThrow();
        String unchecked = buildProperty("ibid.tests.unchecked").orElseThrow();
        assertThat(edited.toString()).matches(formatted).doesNotMatch(unchecked);
        assertThat(added.toString()).matches(formatted).doesNotMatch(unchecked);
        assertThat(root + "/engine/core/src/test/java/PlainTest.java")
                .doesNotMatch(formatted)
                .matches(unchecked);
        assertThat(buildProperty("ibid.changed").orElseThrow().split(","))
                .containsExactlyInAnyOrder("**/Edited.java", "**/package-info.java");

        test("engine/core", "--long");
        assertThat(buildProperty("spotlessFiles")).isEmpty();
        assertThat(buildProperty("ibid.changed")).isEmpty();
    }

    @Test
    void another_version_or_option_of_a_check_makes_it_read_all_sources() throws Exception {
        String pom = "<junit>%s</junit>\n<palantir>%s</palantir>\n<errorprone.off>%s</errorprone.off>\n";
        write("pom.xml", pom.formatted(1, 1, "A"));
        git("init");
        commitAsChecked();

        write("pom.xml", pom.formatted(2, 1, "A"));
        test("engine/core");
        assertThat(buildProperty("spotlessFiles")).isPresent();
        for (String changed : List.of(pom.formatted(1, 2, "A"), pom.formatted(1, 1, "B"))) {
            write("pom.xml", changed);
            test("engine/core");
            assertThat(buildProperty("spotlessFiles")).isEmpty();
        }
    }

    @Test
    void the_report_names_the_long_parts_that_cover_the_changed_files() throws Exception {
        git("init");
        commitAsChecked();
        write("server/postgres/src/main/java/Pusher.java", "");
        write("sdks/js/src/ditto.ts", "");
        write("dev/acceptance/src/test/java/ShopDayTest.java", "");

        assertThat(test("engine/core").output()).containsPattern("have changed since \\w+: web native postgres shop\n");
    }

    private void commitAsChecked() throws IOException, InterruptedException {
        git("add", ".");
        git("-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "--no-gpg-sign", "-m", "Check");
        String commit = git("rev-parse", "HEAD").strip();
        String script = Files.readString(root.resolve(".ci/test.sh"));
        write(".ci/test.sh", script.replaceFirst("checked_commit=\\w+", "checked_commit=" + commit));
    }

    private String git(String... arguments) throws IOException, InterruptedException {
        return Command.of("git").arguments((Object[]) arguments).in(root).output();
    }

    private Optional<String> buildProperty(String name) throws IOException {
        String prefix = "-D" + name + "=";
        return Files.readAllLines(root.resolve("build-arguments")).stream()
                .filter(argument -> argument.startsWith(prefix))
                .map(argument -> argument.substring(prefix.length()))
                .findFirst();
    }

    private Command.Result test(String... arguments) throws IOException, InterruptedException {
        return command(arguments).run();
    }

    private Command command(String... arguments) {
        return Command.of("bash", root.resolve("ibid"), "test")
                .arguments((Object[]) arguments)
                .with("PATH", root.resolve("bin") + ":" + System.getenv("PATH"));
    }

    private List<String> asked() throws IOException {
        return Files.readAllLines(root.resolve("asked"));
    }

    private Path write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        return Files.writeString(root.resolve(file), text);
    }
}
