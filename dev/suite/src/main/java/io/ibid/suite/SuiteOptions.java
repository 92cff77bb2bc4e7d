package io.ibid.suite;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The arguments of {@code ./ibid test}.
 *
 * @param isFresh whether the run ignores the record, and compiles everything again
 */
record SuiteOptions(Selection selection, Depth depth, boolean isFresh) {
    static final List<String> STEPS = List.of("checks", "core", "simulation", "devices", "servers", "alone");

    private static final String SCENARIOS = "sdks/scenarios/src/test/java/io/ibid/scenarios/";

    enum Depth {
        QUICK,
        DEFAULT,
        LONG
    }

    sealed interface Selection {}

    record WholeSuite() implements Selection {}

    record ChangedOnly() implements Selection {}

    record OneStep(String name) implements Selection {}

    record OnePart(LongPart part) implements Selection {}

    /**
     * The tests in a folder or a file.
     *
     * @param argument the path as the user has typed it
     * @param isNativeSdk whether they test an SDK on the native library, which needs neither Kotlin nor the Wasm
     */
    record OnePath(String argument, String tests, boolean isNativeSdk) implements Selection {}

    static String help() {
        String parts = Stream.of(LongPart.values())
                .map(part -> "%17s%-13s%s".formatted("", part, part.description()))
                .collect(joining("\n"));
        return """
            Usage: ./ibid test [--changed | PATH | --step STEP] [--quick | --long [PART]] [--fresh]

            Runs the checks of continuous integration: the formatter's check, Error Prone, and the tests of all modules.
            A test or a check that has passed is not run again until something that it depends on changes.
              --changed    compares with the main branch. It checks and tests the changed modules, and runs the tests that read a
                           changed file, the quick tests of dependent modules, and 50 storms for a change to sync or the store.
                           It ends by naming what it left out
              PATH         checks and tests only a module, an SDK, a folder of them or one file, such as sdks/js or engine/core
              --step STEP  runs only one job of continuous integration: %s
              --fresh      reuses no result and no compiled class
              --quick      runs the fast tests. It skips the formatter's check, Error Prone, the examples, the archives, the module
                           acceptance and the tests tagged slow
              --long       adds fuzzing, wide simulations, full counts and the tests tagged long, which takes hours
              --long PART  runs only what --long adds to one of these parts, whose names --parts prints:
            %s

            Example: ./ibid test --quick

            It prints the times of the modules and of the slowest classes, the programs for whose lack it skipped tests, and the parts of
            --long that cover your changes.
            The last line counts the tests, including the reused ones. The exit code is 0 when all passed and 1 otherwise.
            """.formatted(String.join(", ", STEPS), parts);
    }

    static SuiteOptions parse(Path root, List<String> arguments) throws IOException {
        List<Selection> selections = new ArrayList<>();
        Set<Depth> depths = EnumSet.noneOf(Depth.class);
        Deque<String> rest = new ArrayDeque<>(arguments);
        boolean isFresh = rest.removeIf("--fresh"::equals);
        while (!rest.isEmpty()) {
            String argument = rest.remove();
            switch (argument) {
                case "--changed" -> selections.add(new ChangedOnly());
                case "--step" -> selections.add(step(rest.isEmpty() ? "" : rest.remove()));
                case "--quick" -> depths.add(Depth.QUICK);
                case "--long" -> {
                    depths.add(Depth.LONG);
                    if (!rest.isEmpty() && rest.element().matches("[^-/][^/]*")) {
                        selections.add(part(rest.remove()));
                    }
                }
                default -> selections.add(path(root, argument));
            }
        }
        if (selections.size() > 1) {
            throw new SuiteUsageException("test takes only one of a path, a part of --long, --step and --changed");
        }
        Selection selection = selections.isEmpty() ? new WholeSuite() : selections.getFirst();
        if (depths.size() > 1 || (selection instanceof ChangedOnly && !depths.isEmpty())) {
            throw new SuiteUsageException("test takes only one of --quick, --long and --changed");
        }
        return new SuiteOptions(selection, depths.stream().findAny().orElse(Depth.DEFAULT), isFresh);
    }

    private static OneStep step(String name) {
        if (!STEPS.contains(name)) {
            throw new SuiteUsageException("--step takes one of: " + String.join(", ", STEPS));
        }
        return new OneStep(name);
    }

    private static OnePart part(String name) {
        return new OnePart(LongPart.named(name)
                .orElseThrow(() -> new SuiteUsageException("--long has no part " + name + "; see ./ibid test --help")));
    }

    private static OnePath path(Path root, String argument) throws IOException {
        if (argument.startsWith("-")) {
            throw new SuiteUsageException("unknown option for test: " + argument + "; see ./ibid test --help");
        }
        Path absolute = Files.exists(Path.of(argument)) ? Path.of(argument).toRealPath() : root.resolve(argument);
        String path = root.relativize(absolute).toString();
        String sdk = path.replaceFirst("(?:sdks|examples)/([^/]+).*|.*", "$1");
        if (sdk.equals("js")) {
            // The tests of the npm package need the Wasm and a server, so tests of the Wasm host run them.
            return new OnePath(argument, "hosts/wasm/src/test/java/io/ibid/web/npm", false);
        }
        if (Files.exists(root.resolve("sdks/" + sdk + "/package.sh"))) {
            boolean needsWasm = sdk.equals("node");
            return new OnePath(argument, SCENARIOS + sdk, !needsWasm);
        }
        return new OnePath(argument, path, false);
    }

    /** Returns whether the run uses the build of {@code -Dfast}, which lacks the checks and some modules. */
    boolean isFast() {
        return depth == Depth.QUICK && selection instanceof WholeSuite;
    }

    /** Returns the folder in each module into which Maven builds. */
    String target() {
        return isFast() ? "target/fast" : "target";
    }

    /** Returns the profiles of the root pom whose modules this run has. */
    Set<String> profiles() {
        if (isFast()) {
            return Set.of();
        }
        return depth == Depth.LONG ? Set.of("checked", "long") : Set.of("checked");
    }

    /** Returns the options of each Maven of this run. */
    List<String> forMaven() {
        List<String> options = new ArrayList<>(
                switch (depth) {
                    // Fast tests cost less than warming up their JVM, so each module gets only one.
                    case QUICK -> List.of("-Dibid.quick=true", "-Dibid.test.jvms=1");
                    case DEFAULT -> List.<String>of();
                    case LONG -> List.of("-Dibid.long=true");
                });
        if (isFast()) {
            options.add("-Dfast");
        }
        if (selection instanceof OnePath path && path.isNativeSdk()) {
            options.add("-Dibid.nativeOnly");
        }
        return options;
    }
}
