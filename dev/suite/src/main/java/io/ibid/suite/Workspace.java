package io.ibid.suite;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The checkout and the tools, as a run has found them at its start. */
record Workspace(
        SuiteOptions options, Path maven, SourceTree tree, Reactor reactor, List<TestClass> tests, ToolVersions tools) {
    static Workspace read(Path root, Path maven, SuiteOptions options) throws IOException, InterruptedException {
        SourceTree tree = new SourceTree(root);
        Reactor reactor = new Reactor(root, options.profiles());
        List<TestClass> tests = new TestDiscovery(tree, reactor).findAll();
        return new Workspace(options, maven, tree, reactor, tests, new ToolVersions(root, maven, tests));
    }

    Path root() {
        return tree.root();
    }

    /** Returns a file or folder in {@code .ibid}. */
    Path home(String name) {
        return root().resolve(".ibid").resolve(name);
    }

    Path target(MavenModule module) {
        return root().resolve(module.folder()).resolve(options.target());
    }

    /**
     * Returns the two keys under which the record may have a pass of this class. The second is for a pass that has
     * skipped tests for lack of a program, and changes when any program is installed.
     */
    List<String> keys(TestClass test, TestVariant variant) {
        String key = InputHash.of(
                test.path(),
                options.depth() + " " + variant + variant.options(),
                tools.of(test),
                tree.hash(inputsOf(test, variant)));
        return List.of(key, InputHash.of(key, tools.ofInstalledPrograms()));
    }

    Set<FileSet> inputsOf(TestClass test, TestVariant variant) {
        Set<FileSet> inputs = new HashSet<>(test.inputs());
        modulesFor(test, variant).forEach(module -> inputs.addAll(reactor.mainInputs(module)));
        return inputs;
    }

    /** Returns the modules that must be built before a class runs. */
    List<MavenModule> modulesFor(TestClass test, TestVariant variant) {
        return reactor.modules().stream()
                .filter(module -> test.builds().contains(module) || variant.runsOn(module))
                .toList();
    }
}
