package io.ibid.suite;

import static java.util.stream.Collectors.groupingBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Finds the test classes, and follows the names in each to the classes that it uses and the files that those read. */
final class TestDiscovery {
    private static final FileSet TEST_KIT = new FileSet("dev/", "(testkit|testbed)/src/main/java/.*\\.java");

    private final SourceTree tree;
    private final Reactor reactor;

    TestDiscovery(SourceTree tree, Reactor reactor) {
        this.tree = tree;
        this.reactor = reactor;
    }

    List<TestClass> findAll() throws IOException {
        List<TestSource> kit = parse("dev/testkit", TEST_KIT);
        List<TestClass> classes = new ArrayList<>();
        for (MavenModule module : reactor.modules()) {
            List<TestSource> own = parse(module.folder(), module.sources("test"));
            Map<String, List<TestSource>> byName =
                    Stream.concat(own.stream(), kit.stream()).collect(groupingBy(TestSource::simpleName));
            Function<String, Stream<TestSource>> named = name -> byName.getOrDefault(name, List.of()).stream();
            for (TestSource test : own) {
                if (test.simpleName().endsWith("Test")) {
                    Set<String> names = Closure.of(
                            List.of(test.simpleName()),
                            name -> named.apply(name)
                                    .flatMap(source -> source.names().stream())
                                    .filter(byName::containsKey)
                                    .toList());
                    classes.add(
                            describe(module, test, names.stream().flatMap(named).toList()));
                }
            }
        }
        return classes;
    }

    private List<TestSource> parse(String module, FileSet files) throws IOException {
        List<TestSource> sources = new ArrayList<>();
        for (String path : tree.paths(files)) {
            sources.add(TestSource.parse(module, path, tree.text(path)));
        }
        return sources;
    }

    private TestClass describe(MavenModule module, TestSource test, List<TestSource> used) {
        Set<FileSet> reads = new HashSet<>();
        Set<FileSet> inputs = reactor.classPathInputs(module);
        Set<MavenModule> builds = new HashSet<>(Set.of(module));
        Set<String> literals = new HashSet<>();
        Set<String> tags = new HashSet<>(test.tags());
        inputs.add(module.testSupport());
        for (TestSource source : used) {
            inputs.add(FileSet.of(source.path()));
            literals.addAll(source.literals());
            if (test.superclasses().contains(source.simpleName()) && hasUniqueName(source, used)) {
                tags.addAll(source.tags());
            }
            for (String path : source.paths()) {
                reads.add(FileSet.of(path));
                producerOf(path).ifPresent(producer -> {
                    builds.add(producer);
                    inputs.addAll(
                            path.contains("/test-classes")
                                    ? reactor.allInputs(producer)
                                    : reactor.mainInputs(producer));
                });
            }
        }
        inputs.addAll(reads);
        return new TestClass(module, test.path(), reads, inputs, builds, literals, tags);
    }

    private static boolean hasUniqueName(TestSource source, List<TestSource> all) {
        return all.stream()
                        .filter(other -> other.simpleName().equals(source.simpleName()))
                        .count()
                == 1;
    }

    /** Returns the module whose build writes a path, if any does. */
    private Optional<MavenModule> producerOf(String path) {
        return reactor.modules().stream()
                .filter(module -> path.startsWith(module.folder() + "/target"))
                .findFirst();
    }
}
