package io.ibid.web.parity;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Reads;
import io.ibid.web.compiler.WasmCompiler;
import io.ibid.web.parity.probe.Probe;
import io.ibid.web.parity.probe.Transcript;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The cases, compiled once with the options of the product, and the two runtimes that run them. */
@Reads({"engine/core/target/test-classes", "dev/simulation/target/test-classes"})
final class ProbeBuild implements AutoCloseable {
    static final Path FOLDER = Path.of("target/parity").toAbsolutePath();

    private final Path node = Programs.requireNode();
    private final Path ownTests = locationOf(Probe.class);
    private final List<Case> cases = new ArrayList<>();
    private final URLClassLoader originals;
    private final URLClassLoader jvm;

    record Run(int number, int seed) {}

    /** Takes the test classes of core and simulation from the same build. */
    ProbeBuild(List<String> classNames, Path classes) throws Exception {
        List<Path> tests = List.of(testsOf("engine/core"), testsOf("dev/simulation"));
        originals = loader(tests, Probe.class.getClassLoader());
        for (String name : classNames) {
            Case.allOf(originals.loadClass(name)).forEach(cases::add);
        }
        ProbeClasses writer = new ProbeClasses(classes, cases);
        Path core = testsOf("engine/core").resolveSibling("classes");
        writer.add(tests.get(0), type -> type.startsWith("io/ibid/") && Files.exists(core.resolve(type + ".class")));
        writer.add(
                tests.get(1).resolve("io/ibid/simulation/disk"),
                type -> type.matches("io/ibid/core/storage/.*|.*/SimulatedFolder"));
        writer.add(tests.get(1).resolveSibling("classes"), type -> false);
        writer.add(ownTests.resolve("io/ibid/web/parity/probe"), type -> false);

        List<Path> classPath = new ArrayList<>(List.of(classes));
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(Path::of)
                .forEach(classPath::add);
        jvm = loader(classPath, ClassLoader.getPlatformClassLoader());
        String joined = classPath.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
        Command.of(Command.JDK.resolve("bin/java"), "@compiler.options", "-Dibid.wasm.names=true", "-cp", joined)
                .arguments(WasmCompiler.class.getName(), Probe.class.getName(), FOLDER)
                .output();
    }

    private Path testsOf(String module) {
        Path web = Path.of("").toAbsolutePath();
        return Checkout.ROOT.resolve(module).resolve(web.relativize(ownTests));
    }

    private static Path locationOf(Class<?> type) throws Exception {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI())
                .toRealPath();
    }

    private static URLClassLoader loader(List<Path> entries, ClassLoader parent) throws IOException {
        List<URL> urls = new ArrayList<>();
        for (Path entry : entries) {
            urls.add(entry.toUri().toURL());
        }
        return new URLClassLoader(urls.toArray(URL[]::new), parent);
    }

    Command node(String script) {
        return Command.of(node, "src/test/resources/parity/" + script, FOLDER);
    }

    /**
     * Runs the cases of these classes with each seed on both sides, and returns the first line in which each run
     * differs.
     */
    List<String> differences(List<String> classNames, int fromSeed, int toSeed, int maxLines) throws Exception {
        List<Run> runs = IntStream.range(0, cases.size())
                .filter(number -> classNames.contains(
                        cases.get(number).method().getDeclaringClass().getName()))
                .boxed()
                .flatMap(number -> IntStream.range(fromSeed, toSeed).mapToObj(seed -> new Run(number, seed)))
                .toList();
        assertThat(runs).isNotEmpty();
        node("run.mjs")
                .arguments(maxLines)
                .arguments(runs.stream()
                        .map(run -> run.number() + "-" + run.seed())
                        .toArray())
                .output();
        Method onJvm = jvm.loadClass(Probe.class.getName()).getMethod("run", int.class, int.class, int.class);
        List<String> differences = new ArrayList<>();
        long lines = 0;
        for (Run run : runs) {
            String name = cases.get(run.number()) + ", seed " + run.seed();
            Path inWasm = FOLDER.resolve(run.number() + "-" + run.seed() + ".txt");
            List<String> expected = ((String) onJvm.invoke(null, run.number(), run.seed(), maxLines))
                    .lines()
                    .toList();
            String difference = firstDifference(expected, Files.readAllLines(inWasm));
            if (difference == null) {
                Files.delete(inWasm);
            } else {
                Files.write(Path.of(inWasm + ".jvm"), expected);
                differences.add(name + " (" + inWasm.getFileName() + "): " + difference);
            }
            lines += expected.size();
        }
        System.out.println(
                runs.size() + " runs with " + lines + " lines, of which " + differences.size() + " runs differ");
        assertThat(lines).as("lines of all transcripts").isGreaterThan(runs.size());
        return differences;
    }

    private static @Nullable String firstDifference(List<String> jvm, List<String> wasm) {
        for (int i = 0; i < Math.max(jvm.size(), wasm.size()); i++) {
            String expected = i < jvm.size() ? jvm.get(i) : "(the end)";
            String actual = i < wasm.size() ? wasm.get(i) : "(the end)";
            if (!expected.equals(actual) || expected.startsWith(Transcript.FAILED)) {
                return "line " + (i + 1) + "\n  JVM:  " + expected + "\n  Wasm: " + actual;
            }
        }
        return null;
    }

    @Override
    public void close() throws IOException {
        originals.close();
        jvm.close();
    }
}
