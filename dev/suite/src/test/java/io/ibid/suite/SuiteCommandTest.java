package io.ibid.suite;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The steps, the parts and the report of {@code ./ibid test}. */
@Tag("slow")
class SuiteCommandTest {
    private SmallCheckout checkout;

    @BeforeEach
    void createCheckout(@TempDir Path folder) throws IOException {
        checkout = new SmallCheckout(folder);
        for (String module : List.of(
                "engine/core",
                "dev/acceptance",
                "hosts/native",
                "sdks/phones",
                "sdks/phones-extra",
                "sdks/scenarios")) {
            checkout.addModule(module);
        }
        checkout.write("engine/core/src/test/java/Rounds.java", "Boolean.getBoolean(\"ibid" + ".long\")");
        checkout.write("engine/core/src/test/java/FuzzTest.java", "int rounds = Rounds.COUNT;");
        checkout.write("engine/core/src/test/java/PlainTest.java", "");
        checkout.write("dev/acceptance/src/test/java/processes/KillTest.java", "    @Tag(\"alone\")");
        checkout.write("sdks/phones/src/test/kotlin/NewTest.kt", "");
    }

    @Test
    void tests_that_run_alone_come_last() throws Exception {
        checkout.test();
        assertThat(checkout.takeAsked())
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
    void the_parts_together_run_each_long_test_and_each_scaled_class_once() throws Exception {
        checkout.write("dev/acceptance/src/test/java/PostgresTest.java", "    @Tag(\"alone\")");
        List<String> parts = checkout.test("--parts").output().lines().toList();
        for (String part : parts) {
            if (!part.equals("rocksdb")) { // it repeats the tests of other parts
                checkout.test("--long", part);
            }
        }
        assertThat(checkout.takeAsked())
                .containsExactlyInAnyOrder(
                        "default-test all FuzzTest.java",
                        "default-test long PlainTest.java",
                        "default-test long processes/KillTest.java",
                        "default-test long NewTest.java",
                        "default-test all PostgresTest.java",
                        "alone all PostgresTest.java",
                        "alone long processes/KillTest.java");
    }

    @Test
    void a_path_runs_the_tests_of_one_module_or_file() throws Exception {
        checkout.write("sdks/phones-extra/src/test/java/OtherTest.java", "");
        checkout.test("sdks/phones/");
        checkout.test(
                checkout.resolve("engine/core/src/test/java/PlainTest.java").toString());
        assertThat(checkout.takeAsked())
                .containsExactly("default-test all NewTest.java", "default-test all PlainTest.java");
        assertThat(checkout.test("sdks/nothing").output()).startsWith("error: there are no tests in sdks/nothing;");
    }

    @Test
    void the_native_part_runs_the_library_tests_on_the_image() throws Exception {
        for (String test : List.of("go/Go", "jvm/Java", "js/Node", "languages/All")) {
            checkout.write("sdks/scenarios/src/test/java/io/ibid/scenarios/" + test + "Test.java", "");
        }
        checkout.write("hosts/native/src/test/java/HeaderTest.java", "");
        checkout.write("hosts/native/target/ibid-native-1.2.jar", "");
        checkout.write("hosts/native/target/classpath", "core.jar");
        checkout.writeScript(
                "hosts/native/image/archive.sh",
                "#!/bin/sh\necho \"image $1 ${2##*/}\" >>" + checkout.resolve(".ibid/asked"));
        checkout.writeScript("sdks/swift/toolchain.sh", "#!/bin/sh");
        checkout.test("--long", "native");
        checkout.write("sdks/go/package.sh", "");
        checkout.test("sdks/go");
        assertThat(checkout.takeAsked())
                .containsExactly(
                        "image 1.2 ibid-native-1.2.jar:core.jar",
                        "default-test all HeaderTest.java",
                        "default-test all io/ibid/scenarios/go/GoTest.java",
                        "default-test all io/ibid/scenarios/go/GoTest.java");
    }

    @Test
    void the_part_of_a_target_builds_its_library_before_testing() throws Exception {
        checkout.write("hosts/native/src/test/java/windows/DllTest.java", "");
        checkout.write("hosts/native/target/ibid-native-1.2.jar", "");
        checkout.write("hosts/native/target/classpath", "core.jar");
        for (String script : List.of("dev/targets/windows.sh", "hosts/native/linked/archive.sh")) {
            checkout.writeScript(
                    script, "#!/bin/sh\n[ $1 != check ] && echo $1 $4 >>" + checkout.resolve(".ibid/asked"));
        }
        checkout.test("--long", "windows");
        assertThat(checkout.takeAsked())
                .containsExactly("install", "1.2 windows-x64", "default-test all windows/DllTest.java");
    }

    @Test
    void a_build_reports_its_progress_without_a_terminal() throws Exception {
        checkout.onBuild("echo '[INFO] --- compiler:compile @ ibid-core ---'; sleep 3");
        assertThat(checkout.launcher()
                        .arguments("engine/core")
                        .with("IBID_TEST_PROGRESS_SECONDS", "1")
                        .run()
                        .output())
                .containsPattern("building ibid-core . 0 tests so far, \\d+ s");
    }

    @Test
    void an_unknown_part_is_refused_and_the_storms_name_their_seed() throws Exception {
        assertThat(checkout.test("--long", "storm").output()).startsWith("error: --long has no part storm;");
        checkout.write("engine/core/src/test/java/FreshStormsTest.java", "");
        assertThat(checkout.test("--long", "storms").output()).containsPattern("storms start at seed \\d+");
    }

    @Test
    void only_a_program_that_debian_has_in_a_suitable_version_is_advised_from_there() throws Exception {
        reportOfPlainTest(Stream.of("dart go cargo rustfmt node26 npm mvn apt-get unlisted chromedriver".split(" "))
                .map("<testcase><skipped message='%s is not installed'/></testcase>"::formatted)
                .collect(joining()));
        checkout.test(); // the next run reuses the results, and must still name the programs
        assertThat(checkout.test().output().lines().filter(line -> line.startsWith("Tests were skipped")))
                .hasSize(10)
                .contains("Tests were skipped for lack of unlisted. Install it, and put it on the PATH")
                .filteredOn(line -> line.contains("apt-get install"))
                .map(line -> line.substring(line.lastIndexOf(' ') + 1))
                .containsExactly("chromium-driver");
    }

    @Test
    void the_report_summarizes_a_failed_run() throws Exception {
        reportOfPlainTest("""
            <testcase name="adds" classname="PlainTest" time="7.25"><failure message="expected &lt;2&gt;"/></testcase>
            <testcase><skipped>TestAbortedException: chromedriver is not installed</skipped></testcase>
            """);
        Command.Result result = checkout.test();
        assertThat(result.code()).isEqualTo(1);
        assertThat(result.output()).contains("FAILED PlainTest.adds: expected <2>");
        assertThat(result.output())
                .containsPattern("1002.5 s +engine/core +PlainTest")
                .endsWith("""
            Tests were skipped for lack of chromedriver. On Debian: sudo apt-get install chromium-driver
            4 passed, 1 failed, 1 skipped
            """);
        assertThat(checkout.resolve(".ibid/test-times.txt")).content().contains("PlainTest.adds");
    }

    @Test
    void a_failed_check_fails_the_run() throws Exception {
        checkout.onBuild("echo '[ERROR] Some.java is not formatted'; exit 1");
        Command.Result result = checkout.test();
        assertThat(result.code()).isEqualTo(1);
        assertThat(result.output()).contains("Some.java is not formatted", "the build broke");
    }

    @Test
    void the_steps_together_are_the_whole_suite() throws Exception {
        for (String step : SuiteOptions.STEPS) {
            checkout.test("--step", step);
        }
        assertThat(checkout.takeAsked()).hasSize(5).doesNotHaveDuplicates();
        assertThat(checkout.test().output()).contains("Ran 0 tests");
        assertThat(checkout.buildArguments()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "--changed, needs a git clone",
        "--changed --long, only one of --quick",
        "--changed engine/core, only one of a path",
        "--step, one of: checks"
    })
    void a_run_that_is_not_possible_is_rejected(String arguments, String error) throws Exception {
        Command.Result result = checkout.test(arguments.split(" "));
        assertThat(result.code()).isEqualTo(2);
        assertThat(result.output()).contains(error);
    }

    @Test
    void the_report_names_the_long_parts_that_cover_the_changed_files() throws Exception {
        checkout.git("init", "--initial-branch=main");
        checkout.commit();
        checkout.write("server/postgres/src/main/java/Pusher.java", "");
        checkout.write("sdks/js/src/ditto.ts", "");
        checkout.write("dev/acceptance/src/test/java/ShopDayTest.java", "");

        assertThat(checkout.test("engine/core").output())
                .contains("cover the changed files: web react_native native postgres shop\n");
    }

    private void reportOfPlainTest(String cases) throws IOException {
        checkout.write(".ibid/report", "<testsuite time='1,002.5'>" + cases + "</testsuite>");
        checkout.onTest("cp .ibid/report $reports/TEST-PlainTest.xml");
    }
}
