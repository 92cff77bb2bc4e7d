package io.ibid.suite;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;

import io.ibid.suite.SuiteOptions.ChangedOnly;
import io.ibid.suite.SuiteOptions.Depth;
import io.ibid.suite.SuiteOptions.WholeSuite;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** One run: it plans the steps, removes the classes that have passed, runs the rest, and reports. */
final class SuiteRun {
    private final Workspace workspace;
    private final SuiteOptions options;
    private final GitHistory git;
    private final PassRecord record;

    SuiteRun(Workspace workspace) throws IOException {
        this.workspace = workspace;
        options = workspace.options();
        git = new GitHistory(workspace.root());
        record = PassRecord.read(workspace.home("test-record"));
        if (options.isFresh()) {
            record.ignoreEarlierPasses();
        }
    }

    /** Returns whether all has passed. */
    boolean run() throws IOException, InterruptedException {
        Optional<String> head = git.commit("HEAD");
        NavigableSet<String> changed = findChangedFiles();
        SuitePlan plan = new SuitePlan(workspace, changed);
        List<SuiteStep> planned = plan.steps(record::isFailing);
        LocalSystem.delete(List.of(workspace.home("test")));
        Files.createDirectories(workspace.home("test"));
        SuiteSummary summary = new SuiteSummary(workspace);
        for (SuiteStep step : planned) {
            step.tests().forEach(test -> findPass(test, step.variant()).ifPresent(summary::addReused));
        }
        List<SuiteStep> steps = withoutPassed(planned);
        if (options.depth() == Depth.LONG) {
            new LongSetup(workspace).installTools(testsOf(steps));
        }
        SuiteBuild build = new SuiteBuild(workspace, plan, record, modulesFor(steps));
        new StepRunner(workspace, record, summary, steps).run(build);

        boolean hasPassed = summary.failure().isEmpty();
        if (hasPassed && options.selection() instanceof WholeSuite && !options.isFast()) {
            record.markSuitePassed(head);
        }
        record.save();
        summary.print(
                options.selection() instanceof ChangedOnly
                        ? omissions(plan, build, summary, changed)
                        : longAdvice(changed));
        return hasPassed;
    }

    private NavigableSet<String> findChangedFiles() throws IOException, InterruptedException {
        Optional<String> base = git.base(record.lastPassedCommit());
        NavigableSet<String> changed = base.isPresent() ? git.changedSince(base.get()) : new TreeSet<>();
        if (options.selection() instanceof ChangedOnly) {
            String commit = base.orElseThrow(
                    () -> new SuiteUsageException(
                            "--changed needs a git clone with the history of main or origin/main; fetch that branch, or run ./ibid test"));
            System.out.println(
                    "Files that differ from commit " + commit.substring(0, 9) + " of main: " + changed.size());
        }
        return changed;
    }

    private Optional<TestCounts> findPass(TestClass test, TestVariant variant) {
        Optional<TestCounts> pass = workspace.keys(test, variant).stream()
                .flatMap(key -> record.find(key).stream())
                .findFirst();
        if (options.depth() == Depth.LONG) {
            // What a long test lacks may be in a chroot or in the history, which no key covers.
            return pass.filter(counts -> counts.skipped() == 0 && !test.hasUntrackedInputs());
        }
        return variant == TestVariant.QUICK
                ? findPass(test, TestVariant.DEFAULT).or(() -> pass)
                : pass;
    }

    private List<SuiteStep> withoutPassed(List<SuiteStep> steps) {
        return steps.stream()
                .map(step -> step.only(test -> findPass(test, step.variant()).isEmpty()))
                .toList();
    }

    private static List<TestClass> testsOf(List<SuiteStep> steps) {
        return steps.stream().flatMap(step -> step.tests().stream()).distinct().toList();
    }

    private Set<MavenModule> modulesFor(List<SuiteStep> steps) {
        Set<MavenModule> modules = new HashSet<>();
        for (SuiteStep step : steps) {
            step.tests().forEach(test -> modules.addAll(workspace.modulesFor(test, step.variant())));
        }
        return modules;
    }

    /** Returns lines that name what a whole run would add to this one. */
    private List<String> omissions(
            SuitePlan plan, SuiteBuild build, SuiteSummary summary, NavigableSet<String> changed) {
        Map<String, Long> classes = testsOf(withoutPassed(plan.suite())).stream()
                .filter(test -> !summary.hasFailed(test))
                .collect(groupingBy(test -> test.module().folder(), TreeMap::new, counting()));
        List<String> unchecked = workspace.reactor().modules().stream()
                .filter(module -> !build.isChecked(module))
                .map(MavenModule::folder)
                .toList();
        List<String> lines = new ArrayList<>();
        if (!classes.isEmpty()) {
            lines.add(classes.entrySet().stream()
                    .map(count -> count.getKey() + " (" + count.getValue() + ")")
                    .collect(joining(
                            ", ", "Left out: some or all tests of the classes in ", ". ./ibid test runs them.")));
        }
        if (!unchecked.isEmpty()) {
            lines.add(
                    "Left out: the compiler's checks of " + String.join(", ", unchecked) + ". ./ibid test runs them.");
        }
        lines.add(lines.isEmpty() ? "Left out: only the tests of --long." : "Left out: the tests of --long.");
        lines.addAll(longAdvice(changed));
        return lines;
    }

    private List<String> longAdvice(NavigableSet<String> changed) {
        String parts =
                LongPart.covering(changed).stream().map(LongPart::toString).collect(joining(" "));
        return parts.isEmpty() || options.depth() == Depth.LONG
                ? List.of()
                : List.of("These parts of --long cover the changed files: " + parts);
    }
}
