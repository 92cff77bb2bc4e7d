package io.ibid.bridge.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ibid.testkit.Command;
import io.ibid.testkit.NativeLibrary;
import io.ibid.testkit.Programs;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the same classes on the JVM and in the {@link TestImage}. */
@Tag("long")
class ImageParityTest {
    private static final int WORLDS = 200;

    private static TestImage image;

    @BeforeAll
    static void build(@TempDir Path folder) throws Exception {
        assumeTrue(NativeLibrary.isImage(), "only ./ibid test --long native builds images");
        image = new TestImage(folder);
    }

    private static List<String> sameOnBoth(Object... arguments) throws Exception {
        List<String> lines = image.inImage(arguments).output().lines().toList();
        assertThat(lines)
                .containsExactlyElementsOf(
                        image.onJvm(arguments).output().lines().toList());
        return lines;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "AccessPath",
                "Advise",
                "Explain",
                "Expression",
                "Function",
                "IndexStatement",
                "Join",
                "JoinOracle",
                "JoinPlan",
                "Limits",
                "LiveSelect",
                "Mutation",
                "MutationOracle",
                "Oracle",
                "Profile",
                "QueryError",
                "RemoteQuery",
                "RestrictedOracle",
                "Select",
                "Settings",
                "SubscriptionQuery",
                "TruthTable",
                "function.Pattern",
                "function.TextSearch",
                "legacy.LegacyCondition",
                "syntax.Parser"
            })
    void a_suite_of_dql_passes(String name) throws Exception {
        assertThat(image.inImage("suite", "io.ibid.core.query." + name + "Test")
                        .output()
                        .lines())
                .anyMatch(line -> line.startsWith("passed "))
                .noneMatch(line -> line.startsWith("FAILED "));
    }

    @Test
    void simulated_worlds_have_the_same_traces_and_frames() throws Exception {
        assertThat(sameOnBoth("worlds", WORLDS))
                .filteredOn(line -> line.startsWith("world "))
                .hasSize(WORLDS);
    }

    @Test
    void algorithms_give_the_same_results_on_an_old_processor() throws Exception {
        List<String> lines = sameOnBoth("algorithms");
        assertThat(lines).hasSizeGreaterThan(600).allMatch(line -> line.contains(" true "));
        assertThat(image.onProcessor(Programs.require("qemu-x86_64"), "Nehalem", "algorithms")
                        .output()
                        .lines())
                .containsExactlyElementsOf(lines);
    }

    @Test
    void reflection_finds_what_the_jvm_has() throws Exception {
        assertThat(sameOnBoth("platform"))
                .contains(
                        "ALPN SYSTEM [ibid]", "intrinsics JdkIntrinsics", "virtual threads true", "process start true");
    }

    @Test
    void looking_up_an_unregistered_class_is_an_error() throws Exception {
        Command.Result result = image.inImage("conscrypt").run();
        assertThat(result.code()).isOne();
        assertThat(result.output()).contains("MissingReflectionRegistrationError");
    }

    @Test
    void a_function_that_is_not_linked_throws_an_error() throws Exception {
        assertThat(image.inImage("unlinked").run().output()).contains("UnsatisfiedLinkError: libibid does not contain");
    }

    @Test
    void the_sockets_of_bluetooth_work_without_jna() throws Exception {
        assertThat(sameOnBoth("libc")).contains("accept4 -1 11", "recv packet", "poll 0 0 1");
    }

    @Test
    void nothing_of_the_building_machine_remains(@TempDir Path folder) throws Exception {
        String first = image.inImage("machine")
                .in(folder)
                .with("TZ", "Asia/Tokyo")
                .with("LC_ALL", "C")
                .output();
        String second = image.inImage("machine")
                .with("TZ", ":/usr/share/zoneinfo/America/Lima")
                .with("IBID_RUNTIME_OPTIONS", "-XX:ActiveProcessorCount=13")
                .output();
        assertThat(first.lines())
                .contains(
                        "zone Asia/Tokyo",
                        "locale en_US UTF-8",
                        "processors " + Runtime.getRuntime().availableProcessors(),
                        "folder " + folder.toRealPath());
        assertThat(second.lines()).contains("zone America/Lima", "processors 13");
        assertThat(randomNumbers(first)).hasSize(2).doesNotContainAnyElementsOf(randomNumbers(second));
    }

    private static List<String> randomNumbers(String output) {
        return List.of(output.split("random ", -1)[1].strip().split(" "));
    }
}
