package io.ibid.suite;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Command;
import io.ibid.testkit.Reads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which tests and checks run again after one whole run, and which of them {@code --changed} chooses. */
@Tag("slow")
@Reads({}) // the paths here are those of the small checkout
class ResultReuseTest {
    private static final String SYNC = "engine/core/src/main/java/io/ibid/core/sync/Sender.java";
    private static final String CORE_TEST = "engine/core/src/test/java/CoreTest.java";
    private static final String CONNECTOR = "server/postgres/src/main/java/Pusher.java";
    private static final String SLOW_TEST = "server/postgres/src/test/java/SlowTest.java";

    private SmallCheckout checkout;

    @BeforeEach
    void passOnce(@TempDir Path folder) throws Exception {
        checkout = new SmallCheckout(folder);
        checkout.addModule("engine/core");
        checkout.addModule("server/postgres", "ibid-core");
        checkout.write(SYNC, "");
        checkout.write(CONNECTOR, "");
        checkout.write("pages/page.md", "");
        checkout.write(CORE_TEST, "");
        checkout.write("engine/core/src/test/java/FreshStormsTest.java", "@Tag(\"long\")");
        checkout.write(SLOW_TEST, "@Tag(\"slow\")");
        checkout.write("server/postgres/src/test/java/PageTest.java", "Pages.read();");
        checkout.write("server/postgres/src/test/java/Pages.java", "Path.of(\"../../pages/page.md\");");
        checkout.git("init", "--initial-branch=main");
        checkout.commit();
        assertThat(run()).containsExactly("CoreTest", "PageTest", "SlowTest");
    }

    private List<String> run(String... arguments) throws Exception {
        checkout.test(arguments);
        return checkout.takeAsked().stream()
                .map(line -> line.replaceAll("default-test (all )?|\\.java", ""))
                .sorted()
                .toList();
    }

    @Test
    void a_second_run_reuses_all_results_unless_it_is_fresh() throws Exception {
        Path compiled = checkout.resolve("engine/core/target/classes");
        checkout.onBuild("mkdir -p engine/core/target/classes");
        run("--fresh", "--step", "checks");
        checkout.onBuild("true");
        Command.Result second = checkout.test();
        assertThat(second.code()).isZero();
        assertThat(second.output())
                .contains("Ran 0 tests, and reused the results of 3")
                .endsWith("3 passed, 0 failed, 0 skipped\n");
        assertThat(checkout.buildArguments()).isEmpty();
        assertThat(checkout.takeAsked()).isEmpty();

        assertThat(run("--fresh")).hasSize(3);
        assertThat(compiled).doesNotExist();
        assertThat(Stream.of(SYNC, CORE_TEST, CONNECTOR)).allMatch(isChecked()).allMatch(isFormatted());
    }

    @ParameterizedTest
    @CsvSource({
        "pages/page.md, PageTest",
        "pages/other.md, ''",
        SLOW_TEST + ", SlowTest",
        "server/postgres/src/test/resources/rows.txt, PageTest SlowTest",
        CONNECTOR + ", PageTest SlowTest",
        CORE_TEST + ", CoreTest",
        SYNC + ", CoreTest PageTest SlowTest",
        ".mvn/jvm.config, CoreTest PageTest SlowTest"
    })
    void an_edit_repeats_exactly_the_tests_that_depend_on_the_file(String file, String tests) throws Exception {
        checkout.write(file, "edited");
        assertThat(String.join(" ", run())).isEqualTo(tests);
    }

    @Test
    void another_maven_repeats_everything() throws Exception {
        Files.writeString(checkout.resolve(".ibid/bin/mvn"), "\n", StandardOpenOption.APPEND);
        assertThat(run()).hasSize(3);
    }

    @Test
    void only_a_passing_result_is_reused() throws Exception {
        checkout.write(CORE_TEST, "fault");
        assertThat(checkout.test().code()).isEqualTo(1);
        assertThat(checkout.test("--changed").code()).isEqualTo(1);
        assertThat(checkout.takeAsked()).hasSize(2);
        checkout.write(CORE_TEST, "");
        assertThat(run()).isEmpty();
    }

    @Test
    void a_failure_with_the_same_inputs_cancels_a_pass() throws Exception {
        checkout.onTest(
                "echo '<testsuite><testcase><error/></testcase></testsuite>' >$reports/'TEST-SlowTest$Nested.xml'");
        assertThat(run("--fresh", SLOW_TEST)).containsExactly("SlowTest");
        checkout.onTest("true");
        assertThat(run("--changed")).containsExactly("SlowTest");
        assertThat(run()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "exit 1",
                "rm $reports/*; echo '[ERROR] Tests run: 1 <<< FAILURE!'",
                "echo SurefireBooterForkException",
                "echo other >pages/page.md"
            })
    void a_pass_is_not_recorded_if_its_step_breaks_or_its_input_is_written_meanwhile(String mishap) throws Exception {
        checkout.write("pages/page.md", "edited");
        checkout.onTest(mishap);
        run();
        checkout.write("pages/page.md", "edited");
        assertThat(run()).containsExactly("PageTest");
    }

    @Test
    void a_long_part_is_reused_apart_from_the_default_suite_unless_it_draws_new_seeds() throws Exception {
        assertThat(run("--long", "postgres")).containsExactly("PageTest", "SlowTest");
        assertThat(run("--long", "postgres")).isEmpty();
        assertThat(run("--long", "storms")).containsExactly("long FreshStormsTest");
        assertThat(run("--long", "storms")).containsExactly("long FreshStormsTest");
    }

    @Test
    void a_whole_run_adds_only_what_changed_has_left_out() throws Exception {
        checkout.git("switch", "--create", "work");
        checkout.write(SYNC, "edited");
        checkout.commit();
        checkout.onBuild("for module in engine/core server/postgres; do mkdir -p $module/target/classes; done");
        assertThat(run("--changed")).containsExactly("CoreTest", "FreshStormsTest", "quick PageTest");
        assertThat(Stream.of(SYNC, CORE_TEST, CONNECTOR))
                .filteredOn(isChecked())
                .containsExactly(SYNC);
        assertThat(checkout.test("--changed").output())
                .contains("Left out: some or all tests of the classes in server/postgres (2).")
                .contains("Left out: the compiler's checks of server/postgres.")
                .contains("cover the changed files: storms seeds fuzz simulation core stack links\n");

        checkout.onBuild("true");
        assertThat(run()).containsExactly("PageTest", "SlowTest");
        assertThat(Stream.of(SYNC, CONNECTOR)).filteredOn(isChecked()).containsExactly(CONNECTOR);
        assertThat(checkout.resolve("server/postgres/target/classes")).doesNotExist();
        assertThat(checkout.resolve("engine/core/target/classes")).exists();
    }

    @Test
    void changed_sees_a_deleted_page_without_a_build() throws Exception {
        Files.delete(checkout.resolve("pages/page.md"));
        checkout.commit();
        assertThat(run("--changed")).containsExactly("PageTest");
        assertThat(checkout.buildArguments()).isEmpty();
    }

    @Test
    void the_checks_skip_only_the_sources_that_have_passed_them_with_the_same_options() throws Exception {
        checkout.write(SLOW_TEST, "edited");
        checkout.onBuild("exit 1");
        run();
        checkout.onBuild("true");
        run();
        List<String> sources = List.of(SYNC, CORE_TEST, CONNECTOR, SLOW_TEST);
        assertThat(sources).filteredOn(isChecked()).containsExactly(SLOW_TEST);
        assertThat(sources).filteredOn(isFormatted()).containsExactly(SLOW_TEST);

        Files.writeString(checkout.resolve("pom.xml"), "<!-- another version -->", StandardOpenOption.APPEND);
        run("--step", "checks");
        assertThat(sources).allMatch(isChecked()).allMatch(isFormatted());
    }

    @ParameterizedTest
    @ValueSource(ints = {SuiteBuild.NAMED_FILES_MAX, SuiteBuild.NAMED_FILES_MAX + 1})
    void the_checks_read_many_new_files(int count) throws Exception {
        List<String> added = IntStream.range(0, count)
                .mapToObj(number -> "engine/core/src/test/java/A, b" + number + ".java")
                .toList();
        for (String file : added) {
            checkout.write(file, "");
        }
        assertThat(checkout.test("--step", "checks").code()).isZero();
        assertThat(added).allMatch(isChecked()).allMatch(isFormatted());
    }

    @Test
    void an_edit_with_an_old_date_is_compiled_with_its_dependents() throws Exception {
        Path compiled = checkout.resolve("server/postgres/target/classes");
        checkout.onBuild("mkdir -p server/postgres/target/classes");
        run("--fresh", "--step", "checks");
        checkout.onBuild("true");
        Files.setLastModifiedTime(checkout.write(SYNC, "restored"), FileTime.fromMillis(0));
        run("--step", "devices");
        assertThat(compiled).doesNotExist();
    }

    @Test
    void a_fresh_run_that_breaks_cancels_the_earlier_passes() throws Exception {
        checkout.onTest("exit 1");
        run("--fresh");
        assertThat(run()).hasSize(3);

        checkout.onBuild("echo '[ERROR] Failed on project ibid-postgres: a finding'; exit 1");
        run("--fresh");
        run();
        assertThat(Stream.of(SYNC, CONNECTOR)).filteredOn(isChecked()).containsExactly(CONNECTOR);
    }

    @Test
    void classes_that_another_or_a_killed_maven_has_written_are_compiled_again() throws Exception {
        Path foreign = checkout.write("engine/core/target/classes/Sender.class", "");
        checkout.write(SLOW_TEST, "edited");
        run();
        assertThat(foreign).doesNotExist();
    }

    @Test
    void a_resource_that_git_ignores_or_that_lies_behind_a_link_is_an_input() throws Exception {
        checkout.write(".git/info/exclude", "resources");
        Files.createSymbolicLink(checkout.resolve("engine/core/src/test/resources"), checkout.resolve("pages"));
        assertThat(run()).containsExactly("CoreTest");
        checkout.write("pages/page.md", "edited");
        assertThat(run()).containsExactly("CoreTest", "PageTest");
    }

    @Test
    void a_moved_file_changes_both_modules() throws Exception {
        checkout.git("mv", SYNC, "server/postgres/src/main/java");
        assertThat(run("--changed")).containsExactly("CoreTest", "FreshStormsTest", "PageTest", "SlowTest");
    }

    @Test
    void a_damaged_record_only_repeats_tests() throws Exception {
        Files.write(checkout.resolve(".ibid/test-record"), new byte[] {'p', -1, 0, '\n', -2});
        assertThat(run()).hasSize(3);
    }

    @Test
    void a_full_record_drops_the_pass_that_was_used_least_recently() throws Exception {
        PassRecord record = PassRecord.read(checkout.resolve("none"));
        IntStream.range(0, PassRecord.ENTRIES_MAX).forEach(key -> record.add("key" + key, TestCounts.NONE));
        assertThat(record.find("key0")).isPresent();
        record.add("new", TestCounts.NONE);
        assertThat(record.find("key0")).isPresent();
        assertThat(record.find("key1")).isEmpty();
    }

    private Predicate<String> isChecked() throws IOException {
        return matches("ibid.unchecked").negate();
    }

    private Predicate<String> isFormatted() throws IOException {
        return matches("spotlessFiles");
    }

    private Predicate<String> matches(String property) throws IOException {
        String pattern = checkout.buildProperty(property);
        assertThat(pattern).doesNotContain(" ", ",");
        return file -> checkout.resolve(file).toString().matches(pattern);
    }
}
