package io.ibid.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Programs;
import io.ibid.testkit.Reads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks GitHub's workflows as far as that is possible without running them. */
@Reads({".github/workflows", ".ci", "dev/targets", "ibid", "sdks"})
class WorkflowsTest {
    private static final Path WORKFLOWS = Project.ROOT.resolve(".github/workflows");
    private static final Pattern SCRIPT =
            Pattern.compile("(?<=[\\s(])(\\./ibid|(\\.ci|dev)/[\\w./-]*\\w|[\\w./-]+\\.sh\\b)");

    @Test
    @Tag("slow")
    void the_workflows_pass_actionlint() throws Exception {
        assertFindsNothing(workflows(), Programs.require("actionlint"), "-shellcheck", Programs.require("shellcheck"));
    }

    @Test
    void every_script_that_a_workflow_calls_is_executable() throws IOException {
        assertThat(mentioned(SCRIPT))
                .contains("./ibid", ".ci/run", "dev/targets/system.sh")
                .allSatisfy(script ->
                        assertThat(Project.ROOT.resolve(script)).isRegularFile().isExecutable());
    }

    @Test
    @Tag("slow")
    void the_scripts_of_continuous_integration_pass_shellcheck() throws Exception {
        List<String> scripts = mentioned(SCRIPT).stream()
                .filter(script -> !script.equals("./ibid"))
                .toList();
        assertFindsNothing(scripts, Programs.require("shellcheck"));
    }

    @Test
    void every_sdk_has_a_job() throws IOException {
        try (Stream<Path> sdks = Files.list(Project.ROOT.resolve("sdks"))) {
            assertThat(sdks.filter(Files::isDirectory).map(sdk -> "sdks/" + sdk.getFileName()))
                    .filteredOn(sdk -> !sdk.equals("sdks/scenarios") && !sdk.equals("sdks/bom"))
                    .containsExactlyInAnyOrderElementsOf(mentioned(Pattern.compile("sdks/[\\w-]+")));
        }
    }

    private static void assertFindsNothing(List<?> files, Object... linter) throws Exception {
        assertThat(io.ibid.testkit.Command.of(linter)
                        .arguments(files.toArray())
                        .in(Project.ROOT)
                        .output())
                .isEmpty();
    }

    private static Set<String> mentioned(Pattern pattern) throws IOException {
        Set<String> matches = new TreeSet<>();
        for (Path workflow : workflows()) {
            pattern.matcher(Files.readString(workflow)).results().forEach(match -> matches.add(match.group()));
        }
        return matches;
    }

    private static List<Path> workflows() throws IOException {
        try (Stream<Path> files = Files.list(WORKFLOWS)) {
            return files.toList();
        }
    }
}
