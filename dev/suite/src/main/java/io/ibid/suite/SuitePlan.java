package io.ibid.suite;

import static java.util.Objects.requireNonNull;

import io.ibid.suite.SuiteOptions.ChangedOnly;
import io.ibid.suite.SuiteOptions.Depth;
import io.ibid.suite.SuiteOptions.OnePart;
import io.ibid.suite.SuiteOptions.OnePath;
import io.ibid.suite.SuiteOptions.OneStep;
import io.ibid.suite.SuiteOptions.WholeSuite;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Decides which tests and checks a run asks for, and which tests run beside which. The record then removes some. */
final class SuitePlan {
    private static final FileSet SYNC_AND_STORE = new FileSet(
            "engine/core/src/main/java/io/ibid/core/",
            "(sync|crdt|relay|mesh|route|redelivery|attachment|store|storage|database)/.*");

    /** The parts whose tests all run again, on another store or another build of the native library. */
    private static final Map<LongPart, TestVariant> REPEATED = new EnumMap<>(Map.of(
            LongPart.ROCKSDB, TestVariant.ON_ROCKSDB,
            LongPart.NATIVE, TestVariant.ON_IMAGE,
            LongPart.LANGUAGES, TestVariant.ON_IMAGE,
            LongPart.SWIFT, TestVariant.ON_IMAGE,
            LongPart.FLUTTER, TestVariant.ON_IMAGE,
            LongPart.LINKED, TestVariant.ON_LINKED,
            LongPart.WINDOWS, TestVariant.ON_WINDOWS,
            LongPart.ARM, TestVariant.ON_ARM));

    private final SuiteOptions options;
    private final Reactor reactor;
    private final List<TestClass> tests;

    /** The files that differ from the main branch. */
    private final NavigableSet<String> changed;

    SuitePlan(Workspace workspace, NavigableSet<String> changed) {
        this.options = workspace.options();
        this.reactor = workspace.reactor();
        this.tests = workspace.tests();
        this.changed = changed;
    }

    /** Returns the steps of the run. {@code --changed} also repeats the classes that have failed in other runs. */
    List<SuiteStep> steps(Predicate<TestClass> isFailing) {
        return switch (options.selection()) {
            case WholeSuite whole -> options.depth() == Depth.LONG ? longSuite() : suite();
            case ChangedOnly only -> changedSteps(isFailing.or(this::isChanged));
            case OneStep one ->
                suite().stream().filter(step -> step.name().equals(one.name())).toList();
            case OnePart one -> partSteps(one.part());
            case OnePath one -> pathSteps(one);
        };
    }

    /** Returns whether the run must compile the module with Error Prone, even if it runs none of its tests. */
    boolean checks(MavenModule module) {
        return options.selection() instanceof ChangedOnly ? isChanged(module) : checksPath(module.folder());
    }

    /** Returns whether the checks of this run cover a source or a folder. */
    boolean checksPath(String path) {
        return switch (options.selection()) {
            case WholeSuite whole -> !options.isFast();
            case ChangedOnly only -> changed.contains(path) || FileSet.containAny(SuiteBuild.FORMAT_RULES, changed);
            case OneStep one -> one.name().equals("checks");
            case OnePart one -> false;
            case OnePath one ->
                (path + "/").startsWith(one.tests() + "/") || one.tests().startsWith(path + "/");
        };
    }

    /**
     * Returns the steps of the whole suite. The steps {@code devices} and {@code servers} take about the same time. The
     * simulator follows the core, so that some of its work is left for the processor that {@code alone} does not use.
     */
    List<SuiteStep> suite() {
        Predicate<TestClass> core = test -> test.isIn("engine/core");
        Predicate<TestClass> simulation = test -> test.isIn("dev/simulation");
        Predicate<TestClass> devices =
                test -> test.isIn("engine", "hosts", "sdks", "cli", "server/transfer", "server/postgres")
                        && !test.isIn("engine/core", "hosts/wasm");
        return List.of(
                step("core", TestVariant.DEFAULT, core),
                step("simulation", TestVariant.DEFAULT, simulation, "core"),
                step("devices", TestVariant.DEFAULT, devices),
                step(
                        "servers",
                        TestVariant.DEFAULT,
                        core.or(simulation).or(devices).negate()),
                step("alone", TestVariant.ALONE, test -> true, "devices", "servers", "dependents", "storms"));
    }

    private List<SuiteStep> longSuite() {
        List<SuiteStep> steps = new ArrayList<>(suite());
        for (LongPart part : REPEATED.keySet()) {
            steps.add(repeated(part, steps.stream().map(SuiteStep::name).toArray(String[]::new)));
        }
        return steps;
    }

    private List<SuiteStep> changedSteps(Predicate<TestClass> runsWhole) {
        List<SuiteStep> steps = new ArrayList<>();
        suite().forEach(step -> steps.add(step.only(runsWhole)));
        steps.add(step(
                "dependents",
                TestVariant.QUICK,
                runsWhole.negate().and(test -> reactor.isDependent(test.module(), changed))));
        if (FileSet.containAny(List.of(SYNC_AND_STORE), changed)) {
            steps.add(step("storms", TestVariant.FEW_STORMS, LongPart.STORMS::contains, "core"));
        }
        return steps;
    }

    private boolean isChanged(TestClass test) {
        return isChanged(test.module()) || FileSet.containAny(test.reads(), changed);
    }

    private boolean isChanged(MavenModule module) {
        return Stream.of(List.of(module.mainFiles(), module.testFiles()), module.reads(), Reactor.CONFIGURATION)
                .anyMatch(files -> FileSet.containAny(files, changed));
    }

    private List<SuiteStep> pathSteps(OnePath path) {
        Predicate<TestClass> isInPath = test -> test.isIn(path.tests());
        if (tests.stream().noneMatch(isInPath)) {
            throw new SuiteUsageException(
                    "there are no tests in " + path.argument() + "; name a folder such as engine/core or sdks/java");
        }
        return List.of(
                step("tests", TestVariant.DEFAULT, isInPath), step("alone", TestVariant.ALONE, isInPath, "tests"));
    }

    /** A part has its scaled classes whole, and of its other classes only the tests that are tagged {@code long}. */
    private List<SuiteStep> partSteps(LongPart part) {
        if (REPEATED.containsKey(part)) {
            return List.of(repeated(part));
        }
        if (part == LongPart.POSTGRES) {
            // The short tests run too, because this may be another PostgreSQL than that of the default suite.
            return List.of(
                    step("postgres", TestVariant.DEFAULT, part::contains),
                    step("alone", TestVariant.ALONE, part::contains, "postgres"));
        }
        Predicate<TestClass> scaled = test -> part.contains(test) && test.isScaled();
        Predicate<TestClass> tagged = test -> part.contains(test) && !test.isScaled();
        return List.of(
                step("scaled", TestVariant.DEFAULT, scaled),
                step("tagged", TestVariant.ONLY_LONG, tagged),
                step("scaled-alone", TestVariant.ALONE, scaled, "scaled", "tagged"),
                step("tagged-alone", TestVariant.ONLY_LONG_ALONE, tagged, "scaled-alone"));
    }

    private SuiteStep repeated(LongPart part, String... after) {
        Predicate<TestClass> isInPart =
                part == LongPart.ROCKSDB ? test -> test.isIn("hosts/jvm", "sdks/java") : part::contains;
        return step(part.toString(), requireNonNull(REPEATED.get(part)), isInPart, after);
    }

    private SuiteStep step(String name, TestVariant variant, Predicate<TestClass> isSelected, String... after) {
        return new SuiteStep(name, variant, tests, List.of(after))
                .only(isSelected.and(test -> mayHaveTests(test, variant)));
    }

    /** Surefire applies the tags. Leaving out a class that it would skip whole can save the build of a module. */
    private boolean mayHaveTests(TestClass test, TestVariant variant) {
        boolean runsLong = options.depth() == Depth.LONG || variant == TestVariant.FEW_STORMS;
        boolean runsSlow = options.depth() != Depth.QUICK && variant != TestVariant.QUICK;
        return (runsLong || !test.tags().contains("long"))
                && (runsSlow || !test.tags().contains("slow"))
                && (!variant.isAlone()
                        || (test.isIn("dev/acceptance") && test.literals().contains("alone")));
    }
}
