package io.ibid.suite;

import static java.util.stream.Collectors.joining;

import io.ibid.suite.SuiteOptions.ChangedOnly;
import io.ibid.suite.SuiteOptions.OneStep;
import io.ibid.suite.SuiteOptions.Selection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Collects the results of a run, and prints its times, failures and counts. */
final class SuiteSummary {
    private static final Pattern ERROR = Pattern.compile("^\\[ERROR] \\s*\\S|^\\[WARNING] .*\\.(java|kt):");
    private static final Pattern BOILERPLATE = Pattern.compile(
            "Help 1]|[Rr]e-run Maven|After correcting|mvn <args>|For more information|COMPILATION ERROR|Tests run:|<<< ");
    private static final int ERRORS_MAX = 40;

    private final Workspace workspace;
    private final Path log;
    private final List<ClassResult> results = new ArrayList<>();
    private final List<String> stepTimes = new ArrayList<>();
    private final Set<String> buildErrors = new LinkedHashSet<>();
    private TestCounts ran = TestCounts.NONE;
    private TestCounts reused = TestCounts.NONE;

    SuiteSummary(Workspace workspace) throws IOException {
        this.workspace = workspace;
        log = Files.writeString(workspace.home("test.log"), "");
    }

    void add(ClassResult result) {
        results.add(result);
        ran = ran.plus(result.counts());
    }

    void addReused(TestCounts counts) {
        reused = reused.plus(counts);
    }

    void addBuildError(String error) {
        buildErrors.add(error);
    }

    void addStep(MavenProcess maven) throws IOException {
        String output = maven.log();
        Files.writeString(log, output, StandardOpenOption.APPEND);
        stepTimes.add(String.format(Locale.ROOT, "%7d s  %s", maven.seconds(), maven.name()));
        if (!maven.hasSucceeded()) {
            addBuildError("The step " + maven.name() + " has failed:");
            output.lines()
                    .filter(ERROR.asPredicate().and(BOILERPLATE.asPredicate().negate()))
                    .map(line -> line.substring(line.indexOf(' ') + 1).replace(workspace.root() + "/", ""))
                    .forEach(this::addBuildError);
        }
    }

    boolean hasFailed(TestClass test) {
        return results.stream()
                .anyMatch(result -> result.test().path().equals(test.path())
                        && result.counts().failed() > 0);
    }

    /** Returns why the run has failed, or nothing if it has passed. */
    Optional<String> failure() {
        Selection selection = workspace.options().selection();
        boolean mayRunNoTest = selection instanceof ChangedOnly || selection.equals(new OneStep("checks"));
        if (!buildErrors.isEmpty()) {
            return Optional.of("the build broke, so tests may not have run; its full output is in " + log);
        } else if (ran.failed() > 0) {
            return Optional.of("tests failed; their full output is in " + log);
        } else if (ran.passed() + reused.passed() == 0 && !mayRunNoTest) {
            return Optional.of("no test ran; the full output is in " + log);
        }
        return Optional.empty();
    }

    /** Prints the summary, with lines on what the run has left out just before the count. */
    void print(List<String> omissions) throws IOException {
        if (!results.isEmpty()) {
            printTimes();
        }
        results.stream().flatMap(result -> result.failures().stream()).sorted().forEach(System.err::println);
        buildErrors.stream().limit(ERRORS_MAX).forEach(System.err::println);
        failure().ifPresent(reason -> System.err.println("error: " + reason));
        TestCounts all = ran.plus(reused);
        for (String program : all.missingPrograms()) {
            System.out.println(InstallAdvice.of(program, workspace.tree()));
        }
        if (reused.total() > 0) {
            System.out.println("Ran " + ran.total() + " tests, and reused the results of " + reused.total()
                    + " whose inputs are unchanged. --fresh runs those again.");
        }
        omissions.forEach(System.out::println);
        System.out.println(all.passed() + " passed, " + all.failed() + " failed, " + all.skipped() + " skipped");
    }

    private void printTimes() throws IOException {
        Map<String, Double> modules = new HashMap<>();
        Map<String, Double> classes = new HashMap<>();
        Map<String, Double> methods = new HashMap<>();
        for (ClassResult result : results) {
            String module = result.test().module().folder();
            modules.merge(module, result.seconds(), Double::sum);
            classes.merge("%-22s %s".formatted(module, result.test().name()), result.seconds(), Double::sum);
            result.methodSeconds().forEach((name, seconds) -> methods.put("%-22s %s".formatted(module, name), seconds));
        }
        String totals = "Steps, " + SuiteProgress.seconds() + " s in all:\n" + String.join("\n", stepTimes)
                + "\nModules, as the sum of their classes:\n" + slowest(modules, modules.size());
        Path file = Files.writeString(
                workspace.home("test-times.txt"),
                totals + "Classes:\n" + slowest(classes, classes.size()) + "Slowest methods:\n"
                        + slowest(methods, 300));
        System.out.print(totals + "Slowest classes (all classes and the slowest methods are in " + file + "):\n"
                + slowest(classes, 20));
    }

    private static String slowest(Map<String, Double> seconds, int count) {
        return seconds.entrySet().stream()
                .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                .limit(count)
                .map(entry -> String.format(Locale.ROOT, "%7.1f s  %s%n", entry.getValue(), entry.getKey()))
                .collect(joining());
    }
}
