package io.ibid.suite;

import static java.util.stream.Collectors.joining;

import io.ibid.suite.SuiteOptions.Depth;
import java.io.IOException;
import java.nio.file.Files;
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

    private final List<String> dueForFormatCheck;

    SuiteBuild(Workspace workspace, SuitePlan plan, PassRecord record, Set<MavenModule> tested) throws IOException {
        this.workspace = workspace;
        this.plan = plan;
        this.record = record;
        tree = workspace.tree();
        reactor = workspace.reactor();
        Set<MavenModule> stale = new HashSet<>();
        for (MavenModule module : reactor.modules()) {
            if (workspace.options().isFresh() || !allOutputs(module).isCurrent()) {
                stale.add(module);
            }
        }
        for (MavenModule module : reactor.modules()) {
            boolean isOutOfDate = !Collections.disjoint(reactor.withUpstream(module), stale);
            if ((tested.contains(module) && isOutOfDate) || (plan.checks(module) && !isChecked(module))) {
                modules.add(module);
            }
        }
        dueForFormatCheck = tree.paths(FORMATTED).stream()
                .filter(path -> plan.checksPath(path) && isDue(formatKey(path)))
                .toList();
    }

    boolean isNeeded() {
        return !modules.isEmpty() || !dueForFormatCheck.isEmpty();
    }

    /** Returns whether the module and its tests, as they are now, have compiled and have passed Error Prone. */
    boolean isChecked(MavenModule module) {
        return !isDue(moduleKey(module));
    }

    /** Deletes the classes that must be compiled again, and returns Maven's arguments. */
    List<String> prepare() throws IOException {
        List<String> checked = new ArrayList<>();
        for (MavenModule module : modulesWithUpstream()) {
            String main = plan.checks(module) && isDue(mainKey(module)) ? module.folder() + "/src/main/.*" : "";
            List<String> dueTests = dueTests(module);
            String tests = dueTests.isEmpty() ? "" : module.folder() + "/src/test/" + patternOf(dueTests);
            prepareOutputs(module, !main.isEmpty(), !tests.isEmpty());
            Stream.of(main, tests).filter(pattern -> !pattern.isEmpty()).forEach(checked::add);
        }
        List<String> folders =
                new ArrayList<>(modules.stream().map(MavenModule::folder).toList());
        if (!dueForFormatCheck.isEmpty()) {
            LocalSystem.delete(List.of(tree.root().resolve("target/format"))); // Spotless's own index compares dates
            folders.add(Reactor.FORMATTER);
        }
        return List.of(
                "-T2",
                "--fail-at-end",
                "-DskipTests",
                "-Dibid.stamped=" + workspace.options().target(),
                "-DspotlessFiles=" + patternOf(dueForFormatCheck),
                "-Dibid.unchecked=(?!.*/(" + String.join("|", checked) + ")$).*",
                "-pl",
                String.join(",", folders),
                "-am",
                "verify");
    }

    /** Error Prone runs inside javac, so classes whose check is due must be compiled again. */
    private void prepareOutputs(MavenModule module, boolean checksMain, boolean checksTests) throws IOException {
        boolean isFresh = workspace.options().isFresh();
        ModuleOutput main = mainClasses(module);
        boolean isFromLauncher = workspace.options().isFast() && !Files.exists(main.stamp());
        if (isFresh || checksMain || !(isFromLauncher || main.isCurrent())) {
            main.delete();
        }
        if (isFresh || checksTests || !testClasses(module).isCurrent()) {
            testClasses(module).delete();
        }
        if (isFresh || !allOutputs(module).isCurrent()) {
            allOutputs(module).markStale();
        }
    }

    /**
     * Records what the ended build has compiled and checked. A module counts even if another one has failed.
     *
     * @param touched the files that were written during the run, of which Maven may have read another version
     */
    void finish(MavenProcess maven, NavigableSet<String> touched) throws IOException {
        Set<String> built = maven.completedArtifacts();
        for (MavenModule module : modulesWithUpstream()) {
            boolean isBuilt =
                    built.contains(module.artifact()) && !FileSet.containAny(reactor.allInputs(module), touched);
            if (isBuilt) {
                mainClasses(module).markCurrent();
                testClasses(module).markCurrent();
                allOutputs(module).markCurrent();
            }
            // A quick build leaves out the Wasm and Kotlin's tests.
            if (plan.checks(module) && workspace.options().depth() != Depth.QUICK) {
                dueTests(module).forEach(path -> recordCheck(testSourceKey(module, path), isBuilt));
                recordCheck(mainKey(module), isBuilt);
                recordCheck(moduleKey(module), isBuilt);
            }
        }
        for (String path : dueForFormatCheck) {
            recordCheck(formatKey(path), built.contains("ibid-format") && !touched.contains(path));
        }
    }

    private void recordCheck(String key, boolean hasPassed) {
        if (hasPassed) {
            record.add(key, TestCounts.NONE);
        } else if (isDue(key)) {
            record.remove(key); // a fresh run has not confirmed the earlier pass
        }
    }

    private List<MavenModule> modulesWithUpstream() {
        return modules.stream()
                .flatMap(module -> reactor.withUpstream(module).stream())
                .distinct()
                .toList();
    }

    /** Error Prone reads only the tests that have changed. NullAway needs all main sources, but ignores tests. */
    private List<String> dueTests(MavenModule module) {
        return plan.checks(module)
                ? tree.paths(module.sources("test")).stream()
                        .filter(path -> isDue(testSourceKey(module, path)))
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

    private ModuleOutput mainClasses(MavenModule module) {
        return ModuleOutput.folder(workspace.target(module), "classes", mainKey(module));
    }

    private ModuleOutput testClasses(MavenModule module) {
        return ModuleOutput.folder(workspace.target(module), "test-classes", moduleKey(module));
    }

    private ModuleOutput allOutputs(MavenModule module) {
        return ModuleOutput.whole(
                workspace.target(module),
                moduleKey(module) + workspace.options().depth());
    }

    private String mainKey(MavenModule module) {
        return key("main", reactor.mainInputs(module));
    }

    private String moduleKey(MavenModule module) {
        return key("module", reactor.allInputs(module));
    }

    private String testSourceKey(MavenModule module, String path) {
        return key("test", List.of(FileSet.of("pom.xml"), FileSet.of(module.folder() + "/pom.xml"), FileSet.of(path)));
    }

    private String formatKey(String path) {
        return key("format" + tree.hash(FORMAT_RULES), List.of(FileSet.of(path)));
    }

    private String key(String check, Collection<FileSet> inputs) {
        return InputHash.of(check, workspace.tools().ofBuild(), tree.hash(inputs));
    }
}
