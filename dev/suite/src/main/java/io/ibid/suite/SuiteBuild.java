package io.ibid.suite;

import static java.util.stream.Collectors.joining;

import io.ibid.suite.SuiteOptions.Depth;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.stream.Stream;

/** The build before the tests. It compiles the modules that are out of date, and runs the checks that are due. */
final class SuiteBuild {
    static final List<FileSet> FORMAT_RULES =
            List.of(FileSet.of("pom.xml"), FileSet.of(Reactor.FORMATTER), FileSet.of(".editorconfig"));

    private static final FileSet FORMATTED = new FileSet("", ".*\\.(java|kts?)");

    /** With more files than this, a check reads all of them, because an argument has a limited length. */
    static final int NAMED_FILES_MAX = 100;

    private final Workspace workspace;
    private final SuitePlan plan;
    private final PassRecord record;
    private final SourceTree tree;
    private final Reactor reactor;

    /** The modules that Maven builds, with all that they use. */
    private final Set<MavenModule> modules = new LinkedHashSet<>();

    /** The modules whose outputs are missing, or were built from other inputs. */
    private final Set<MavenModule> stale = new HashSet<>();

    /** The sources that the formatter must check. */
    private final List<String> unformatted;

    SuiteBuild(Workspace workspace, SuitePlan plan, PassRecord record, Set<MavenModule> tested) throws IOException {
        this.workspace = workspace;
        this.plan = plan;
        this.record = record;
        tree = workspace.tree();
        reactor = workspace.reactor();
        for (MavenModule module : reactor.modules()) {
            if (workspace.options().isFresh() || !outputOf(module).isBuiltFrom(buildKey(module))) {
                stale.add(module);
            }
        }
        for (MavenModule module : reactor.modules()) {
            boolean isOutOfDate = !Collections.disjoint(reactor.withUpstream(module), stale);
            if ((tested.contains(module) && isOutOfDate) || (plan.checks(module) && !isChecked(module))) {
                modules.add(module);
            }
        }
        unformatted = tree.paths(FORMATTED).stream()
                .filter(path -> plan.checksFormat(path) && isDue(formatKey(path)))
                .toList();
    }

    boolean isNeeded() {
        return !modules.isEmpty() || !unformatted.isEmpty();
    }

    /** Returns whether the module and its tests, as they are now, have compiled and have passed Error Prone. */
    boolean isChecked(MavenModule module) {
        return !isDue(moduleKey(module));
    }

    /** Deletes the classes that must be compiled again, and returns Maven's arguments. */
    List<String> prepare() throws IOException {
        List<String> checked = new ArrayList<>();
        for (MavenModule module : stampedModules()) {
            String main = plan.checks(module) && isDue(mainKey(module)) ? module.folder() + "/src/main/.*" : "";
            List<String> dueTests = dueTests(module);
            String tests = dueTests.isEmpty() ? "" : module.folder() + "/src/test/" + patternOf(dueTests);
            if (workspace.options().isFresh()) {
                outputOf(module).invalidate();
            } else if (workspace.options().isFast()) {
                outputOf(module).adopt(mainKey(module));
            }
            if (stale.contains(module)) {
                outputOf(module).markStale();
            }
            outputOf(module).prepare("classes", mainKey(module), main);
            outputOf(module).prepare("test-classes", moduleKey(module), tests);
            Stream.of(main, tests).filter(pattern -> !pattern.isEmpty()).forEach(checked::add);
        }
        List<String> folders =
                new ArrayList<>(modules.stream().map(MavenModule::folder).toList());
        if (!unformatted.isEmpty()) {
            LocalSystem.delete(List.of(tree.root().resolve("target/format"))); // Spotless's own index compares dates
            folders.add(Reactor.FORMATTER);
        }
        return List.of(
                "-T2",
                "-DskipTests",
                "-Dibid.stamped=" + workspace.options().target(),
                "-DspotlessFiles=" + patternOf(unformatted),
                "-Dibid.unchecked=(?!.*/(" + String.join("|", checked) + ")$).*",
                "-pl",
                String.join(",", folders),
                "-am",
                "verify");
    }

    /**
     * Records what the ended build has compiled and checked.
     *
     * @param touched the files that were written during the run, of which Maven may have read another version
     */
    void finish(MavenProcess maven, NavigableSet<String> touched) throws IOException {
        boolean hasSucceeded = maven.hasSucceeded();
        List<String> built = maven.artifacts();
        for (MavenModule module : stampedModules()) {
            if (FileSet.containAny(reactor.allInputs(module), touched)) {
                outputOf(module).invalidate();
            } else if (hasSucceeded && built.contains(module.artifact())) {
                outputOf(module).markBuiltFrom(buildKey(module));
                // A quick build leaves out the Wasm and Kotlin's tests.
                if (plan.checks(module) && workspace.options().depth() != Depth.QUICK) {
                    dueTests(module).forEach(path -> record.add(testKey(module, path), TestCounts.NONE));
                    record.add(mainKey(module), TestCounts.NONE);
                    record.add(moduleKey(module), TestCounts.NONE);
                }
            }
        }
        if (hasSucceeded) {
            unformatted.stream()
                    .filter(path -> !touched.contains(path))
                    .forEach(path -> record.add(formatKey(path), TestCounts.NONE));
        }
    }

    private List<MavenModule> stampedModules() {
        return modules.stream()
                .flatMap(module -> reactor.withUpstream(module).stream())
                .distinct()
                .toList();
    }

    /** Error Prone reads only the tests that have changed. NullAway needs all main sources, but ignores tests. */
    private List<String> dueTests(MavenModule module) {
        return plan.checks(module)
                ? tree.paths(module.sources("test")).stream()
                        .filter(path -> isDue(testKey(module, path)))
                        .toList()
                : List.of();
    }

    /** Returns a pattern for these files. It has neither blanks nor commas, at which the plugins would split it. */
    private static String patternOf(List<String> paths) {
        return paths.size() > NAMED_FILES_MAX
                ? ".*"
                : paths.stream()
                        .map(path -> path.substring(path.lastIndexOf('/') + 1).replaceAll("\\W", "."))
                        .collect(joining("|", ".*/(", ")"));
    }

    private boolean isDue(String key) {
        return record.find(key).isEmpty();
    }

    private ModuleOutput outputOf(MavenModule module) {
        return new ModuleOutput(workspace.target(module));
    }

    private String mainKey(MavenModule module) {
        return key("main", reactor.mainInputs(module));
    }

    private String moduleKey(MavenModule module) {
        return key("module", reactor.allInputs(module));
    }

    private String buildKey(MavenModule module) {
        return moduleKey(module) + workspace.options().forMaven();
    }

    private String testKey(MavenModule module, String path) {
        return key("test", List.of(FileSet.of("pom.xml"), FileSet.of(module.folder() + "/pom.xml"), FileSet.of(path)));
    }

    private String formatKey(String path) {
        return key("format" + tree.hash(FORMAT_RULES), List.of(FileSet.of(path)));
    }

    private String key(String check, Collection<FileSet> inputs) {
        return InputHash.of(check, workspace.tools().ofBuild(), tree.hash(inputs));
    }
}
