package io.ibid.suite;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Runs the build and the steps side by side. It saves the record after each, so an interrupted run is not wasted. */
final class StepRunner {
    static final String BUILD = "build";

    private static final long POLL_MS = 200;

    private final Workspace workspace;
    private final PassRecord record;
    private final SuiteSummary summary;
    private final SuiteProgress progress = new SuiteProgress();
    private final List<SuiteStep> waiting;
    private final SequencedMap<MavenProcess, SuiteStep> running = new LinkedHashMap<>();

    StepRunner(Workspace workspace, PassRecord record, SuiteSummary summary, List<SuiteStep> steps) {
        this.workspace = workspace;
        this.record = record;
        this.summary = summary;
        this.waiting = new ArrayList<>(steps);
    }

    /** Returns at once if the build fails. The end of this process then ends the step that has run beside it. */
    void run(SuiteBuild build) throws IOException, InterruptedException {
        if (build.isNeeded() && !runBuild(build)) {
            return;
        }
        while (!waiting.isEmpty() || !running.isEmpty()) {
            advance(this::isReady);
            if (!running.isEmpty()) {
                progress.show(running.keySet());
                running.firstEntry().getKey().process().waitFor(POLL_MS, TimeUnit.MILLISECONDS);
            }
        }
    }

    /** Most modules compile one after the other, so the core's tests run beside them. */
    private boolean runBuild(SuiteBuild build) throws IOException, InterruptedException {
        MavenProcess maven =
                MavenProcess.start(workspace, BUILD, MavenProcess.USUAL_PRIORITY, Map.of(), build.prepare());
        while (!maven.process().waitFor(1, TimeUnit.SECONDS)) {
            boolean isCoreBuilt = maven.artifacts().contains("ibid-runtime");
            advance(step -> isCoreBuilt && step.name().equals("core"));
            progress.show(
                    Stream.concat(Stream.of(maven), running.keySet().stream()).toList());
        }
        build.finish(maven, workspace.tree().touchedSince());
        ended(maven);
        return maven.hasSucceeded();
    }

    private boolean isReady(SuiteStep step) {
        return Stream.concat(waiting.stream(), running.values().stream())
                .noneMatch(other -> step.after().contains(other.name()));
    }

    private void advance(Predicate<SuiteStep> mayStart) throws IOException, InterruptedException {
        for (MavenProcess maven : List.copyOf(running.keySet())) {
            if (!maven.process().isAlive()) {
                collect(requireNonNull(running.remove(maven)), maven);
                ended(maven);
            }
        }
        for (SuiteStep step : List.copyOf(waiting)) {
            if (mayStart.test(step)) {
                waiting.remove(step);
                if (!step.tests().isEmpty()) {
                    start(step);
                }
            }
        }
    }

    private void start(SuiteStep step) throws IOException, InterruptedException {
        Optional<List<String>> setup = new LongSetup(workspace).prepare(step.variant());
        if (setup.isEmpty()) {
            summary.addBuildError("the native library for " + step.name() + " could not be built");
            return;
        }
        for (TestClass test : step.tests()) {
            LocalSystem.delete(reports(step, test));
        }
        Path classes = Files.write(
                workspace.home("test/" + step.name() + ".classes"),
                step.tests().stream()
                        .map(test -> test.name().replace('.', '/') + ".java")
                        .toList());
        List<String> arguments = new ArrayList<>(setup.get());
        arguments.addAll(step.variant().options());
        if (step.tests().stream().anyMatch(LongPart.STORMS::contains)) {
            int seed = new SplittableRandom().nextInt(1_000_000_000);
            System.out.println("The fresh storms start at seed " + seed + ".");
            arguments.add("-Dibid.firstStorm=" + seed);
        }
        arguments.addAll(List.of(
                "-Dmaven.test.failure.ignore=true",
                "-Dsurefire.includesFile=" + classes,
                "-pl",
                step.tests().stream()
                        .map(test -> test.module().folder())
                        .distinct()
                        .collect(joining(",")),
                "-am",
                "jar:jar", // it writes nothing, and only tells Maven where the jars of the other modules are
                "surefire:test@" + (step.variant().isAlone() ? "alone" : "default-test")));
        int niceness = step.isBackground() ? MavenProcess.LOW_PRIORITY : MavenProcess.USUAL_PRIORITY;
        running.put(
                MavenProcess.start(
                        workspace, step.name(), niceness, step.variant().variables(), arguments),
                step);
    }

    /** A pass is recorded only if Maven has run the whole step, and no input of the class was written meanwhile. */
    private void collect(SuiteStep step, MavenProcess maven) throws IOException, InterruptedException {
        NavigableSet<String> touched = workspace.tree().touchedSince();
        List<ClassResult> results = new ArrayList<>();
        for (TestClass test : step.tests()) {
            results.add(ClassResult.read(test, reports(step, test)));
        }
        boolean lacksReport = maven.hasLoggedFailedTest()
                && results.stream().allMatch(result -> result.failures().isEmpty());
        if (lacksReport) {
            summary.addBuildError("A test of the step " + step.name() + " has failed, and has left no report.");
        }
        boolean isComplete = maven.hasSucceeded() && !lacksReport;
        for (ClassResult result : results) {
            TestClass test = result.test();
            List<String> keys = workspace.keys(test, step.variant());
            summary.add(result);
            keys.forEach(record::remove); // this run outweighs an earlier pass with the same inputs
            if (result.counts().failed() > 0) {
                rememberFailure(test);
            } else if (isComplete && !FileSet.containAny(workspace.inputsOf(test, step.variant()), touched)) {
                record.add(
                        result.counts().missingPrograms().isEmpty() ? keys.getFirst() : keys.getLast(),
                        result.counts());
            }
        }
    }

    /** A class that {@code --changed} has chosen needs no mark, because it is chosen again while the change remains. */
    private void rememberFailure(TestClass test) {
        if (!(workspace.options().selection() instanceof SuiteOptions.ChangedOnly)) {
            record.markFailing(test);
        }
    }

    private List<Path> reports(SuiteStep step, TestClass test) throws IOException {
        return ClassResult.reports(workspace.target(test.module()), test, step.variant());
    }

    private void ended(MavenProcess maven) throws IOException {
        record.save();
        summary.addStep(maven);
        progress.stepEnded(maven);
    }
}
