package io.ibid.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.core.importer.Locations;
import com.tngtech.archunit.library.cycle_detection.CycleDetector;
import com.tngtech.archunit.library.cycle_detection.Edge;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Reads;
import io.ibid.testkit.UnloweredJars;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Which module and package may use which. {@code CoreArchitectureTest}, {@code RuntimeArchitectureTest} and
 * {@code PeerArchitectureTest} add the rules that keep effects out of the engine, and in their own packages.
 */
@Tag("slow")
@Reads({"*pom.xml", "*/src/main"})
class ArchitectureTest {
    /**
     * A module with main code.
     *
     * @param packages the prefix of its packages below {@code io.ibid}
     * @param uses the folders of the modules that it may use, together with all that those may use
     */
    private record Module(String folder, String packages, List<String> uses) {
        Module(String folder, String packages, String... uses) {
            this(folder, packages, List.of(uses));
        }
    }

    private static final List<Module> MODULES = List.of(
            new Module("engine/core", "core"),
            new Module("engine/runtime", "runtime", "engine/core"),
            new Module("engine/calls", "runtime.calls", "engine/runtime"),
            new Module("hosts/jvm", "peer", "engine/runtime"),
            new Module("hosts/wasm", "web", "engine/calls"),
            new Module("hosts/bluez", "bluez", "sdks/java"), // its released driver implements the SDK's interface
            new Module("hosts/native", "bridge", "hosts/bluez", "engine/calls"),
            new Module("sdks/java", "peer.sdk", "hosts/jvm"),
            new Module("sdks/java-rocksdb", "peer.rocksdb", "sdks/java"),
            new Module("sdks/kotlin", "kotlin", "sdks/java"),
            new Module("sdks/android", "android", "sdks/kotlin"),
            new Module("sdks/junit", "junit", "sdks/java"),
            new Module("sdks/spring", "spring", "sdks/java"),
            new Module("server/http", "server", "sdks/java-rocksdb"),
            new Module("server/cluster", "cluster", "server/http"),
            new Module("server/transfer", "transfer", "server/http"),
            new Module("server/postgres", "postgres", "server/http"),
            new Module("cli", "cli", "dev/bench", "server/transfer", "server/postgres"),
            new Module("dev/simulation", "simulation", "engine/runtime"),
            new Module("dev/testbed", "testbed", "sdks/java-rocksdb"),
            new Module("dev/bench", "bench", "dev/simulation", "dev/testbed", "server/cluster", "server/postgres"),
            new Module("dev/testkit", "testkit"),
            new Module("dev/suite", "suite"),
            new Module("dev/backport", "backport"));

    /** Ditto's API fixes the packages of its classes, so these modules hold packages that are named after others. */
    private static final Map<String, String> SHARED_PACKAGES =
            Map.of("sdks/android", "sdks/android sdks/kotlin sdks/java");

    /** The subpackages of a module, and a dot for its own package. Each may use only those after it. */
    private static final Map<String, String> LAYERS = Map.of(
            "peer",
                    "sdk app runtime radio discovery transport rocksdb engine logging encryption disk platform threshold .",
            "server",
                    ". forward admin undo feed transfer api metrics sync auth audit console filter routing admission database backup http tls threshold",
            "cluster", "node archive feed objects replica control placement .",
            "postgres", ". undo pull push retry reference waiting session store change wal table",
            "transfer", ". date json csv file client message",
            "simulation",
                    ". years intent team failover fault scenario workload oracle kernel machine network population disk contract",
            "cli",
                    ". checkout service admin data schema types lint scaffold demo selftest options mesh shell config results client terminal logging");

    /**
     * The released API, whose packages name each other's types. They count as one package, above all others of
     * {@code peer}.
     */
    private static final Set<String> SDK =
            Set.of("io.ibid", "io.ibid.legacy", "io.ibid.serialization", "io.ibid.transports");

    /** The interface of radio drivers counts as a package of its own, which lower packages may use. */
    private static final Pattern RADIO_SPI =
            Pattern.compile("io\\.ibid\\.transports\\.Ditto(Radio|ByteStream|Advertisement).*");

    /** The one allowed cycle: the list of all benchmarks stands beside the classes that they share. */
    private static final String BENCHMARK_LIST = "io.ibid.bench.Bench";

    private static final Pattern TEST_GEAR = Pattern.compile(
            "\\b(class|interface|record|object) (Fake|Mock|Test)[A-Z]\\w*"
                    + "|\\b(static void|fun) main\\(|import (static )?(io\\.ibid\\.(testkit|testbed|simulation|bench)|org\\.(junit|assertj|awaitility))");

    private static final Pattern TEST_ARTIFACT =
            Pattern.compile("<artifactId>(ibid-(testkit|testbed|simulation|bench)<|junit|assertj|awaitility|archunit)");

    /** The JDK's ways to rename, replace, delete and fsync. */
    private static final Pattern FILE_OPERATION = Pattern.compile(
            "java\\.nio\\.file\\.(Files|SecureDirectoryStream|spi\\.FileSystemProvider)\\.(move|delete\\w*)"
                    + "|java\\.nio\\.file\\.Standard\\w+Option\\.(REPLACE_EXISTING|D?SYNC)" + "|java\\.nio\\..*\\.force"
                    + "|java\\.io\\.(File\\.(renameTo|delete\\w*)|FileDescriptor\\.sync)");

    private static final Set<String> USERS_OF_FILE_OPERATIONS = new TreeSet<>();

    /** Each dependency between two packages, with one place in the code that causes it. */
    private static final Map<Use, String> USES = new HashMap<>();

    private static final Set<String> PACKAGES = new TreeSet<>();
    private static final Set<String> UNREWRITTEN = new TreeSet<>();

    private record Use(String from, String to) {}

    @BeforeAll
    static void readClasses() {
        for (JavaClass type : new ClassFileImporter()
                .withImportOption(location -> !location.contains("/test-classes/"))
                .importLocations(Locations.ofPackage("io.ibid").stream()
                        .map(location -> Location.of(UnloweredJars.of(location.asURI())))
                        .toList())) {
            PACKAGES.add(packageOf(type));
            if (!moduleOf(packageOf(type)).startsWith("dev/") && usesFileOperation(type)) {
                USERS_OF_FILE_OPERATIONS.add(type.getName());
            }
            type.getMethods().stream()
                    .filter(method -> method.isAnnotatedWith("io.ibid.core.error.RetriedOnFullHeap"))
                    .forEach(method -> UNREWRITTEN.add(method.getFullName()));
            for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
                Use use = new Use(
                        packageOf(type), packageOf(dependency.getTargetClass().getBaseComponentType()));
                boolean listsBenchmarks = type.getName().equals(BENCHMARK_LIST)
                        && moduleOf(use.to()).equals("dev/bench");
                if (use.to().startsWith("io.ibid") && !use.to().equals(use.from()) && !listsBenchmarks) {
                    USES.putIfAbsent(use, dependency.getDescription());
                }
            }
        }
    }

    private static boolean usesFileOperation(JavaClass type) {
        return type.getAccessesFromSelf().stream()
                .map(access -> access.getTargetOwner().getName() + "." + access.getName())
                .anyMatch(FILE_OPERATION.asMatchPredicate());
    }

    private static String packageOf(JavaClass type) {
        return SDK.contains(type.getPackageName())
                        && !RADIO_SPI.matcher(type.getName()).matches()
                ? "io.ibid"
                : type.getPackageName();
    }

    /** Returns the folder of the module that has the longest prefix of the package. */
    private static String moduleOf(String name) {
        String prefixed = (SDK.contains(name) ? "io.ibid.peer.sdk" : name) + ".";
        return MODULES.stream()
                .filter(module -> prefixed.startsWith("io.ibid." + module.packages() + "."))
                .max(Comparator.comparing(module -> module.packages().length()))
                .map(Module::folder)
                .orElse(name);
    }

    private static boolean mayUse(String from, String to) {
        return from.equals(to)
                || MODULES.stream()
                        .filter(module -> module.folder().equals(from))
                        .flatMap(module -> module.uses().stream())
                        .anyMatch(used -> mayUse(used, to));
    }

    private static String layerOf(String name) {
        return part(name, 3);
    }

    private static String part(String name, int index) {
        String[] parts = name.split("\\.", -1);
        return index < parts.length ? parts[index] : ".";
    }

    private static List<String> words(String list) {
        return List.of(list.split(" "));
    }

    @Test
    void every_module_holds_only_its_own_packages() throws IOException {
        List<String> folders = MODULES.stream().map(Module::folder).toList();
        assertThat(Checkout.modules().stream()
                        .map(Path::toString)
                        .filter(module -> Files.isDirectory(sourceFolder(module))))
                .containsExactlyInAnyOrderElementsOf(folders);
        for (String module : folders) {
            for (Path source : sources(module)) {
                String name = source.getParent()
                        .toString()
                        .replaceAll("[/\\\\]", ".")
                        .replaceFirst(".*\\.io\\.ibid", "io.ibid");
                assertThat(moduleOf(name)).as("%s", source).isIn(words(SHARED_PACKAGES.getOrDefault(module, module)));
            }
        }
    }

    @Test
    void a_module_uses_only_the_modules_below_it() {
        List<String> violations = new ArrayList<>();
        USES.forEach((use, place) -> {
            if (!mayUse(moduleOf(use.from()), moduleOf(use.to()))) {
                violations.add(place);
            }
        });
        assertThat(violations).isEmpty();
        assertThat(USES).containsKey(new Use("io.ibid.cli.data", "io.ibid.transfer"));
    }

    /** Its classes are not on this class path, so the test reads its sources. */
    @Test
    void the_kotlin_sdk_uses_only_the_public_sdk() throws IOException {
        for (Path source : sources("sdks/kotlin")) {
            assertThat(Files.readString(source))
                    .as("%s", source)
                    .doesNotContainPattern("io\\.ibid\\.(?!kotlin|legacy|serialization|transports)[a-z]+\\.");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"peer", "server", "cluster", "postgres", "transfer", "simulation", "cli"})
    void a_package_uses_only_the_packages_below_it(String module) {
        String prefix = "io.ibid." + module;
        List<String> layers = words(LAYERS.get(module));
        assertThat(PACKAGES.stream()
                        .filter(name -> name.startsWith(prefix))
                        .map(ArchitectureTest::layerOf)
                        .distinct())
                .containsExactlyInAnyOrderElementsOf(layers);
        List<String> violations = new ArrayList<>();
        USES.forEach((use, place) -> {
            if (use.from().startsWith(prefix)
                    && use.to().startsWith(prefix)
                    && layers.indexOf(layerOf(use.from())) > layers.indexOf(layerOf(use.to()))) {
                violations.add(place);
            }
        });
        assertThat(violations).isEmpty();
    }

    /** The rewriting removes the annotation, which would have no effect in a module that is not rewritten. */
    @Test
    void every_retried_method_was_rewritten() {
        assertThat(UNREWRITTEN).isEmpty();
    }

    @Test
    void one_class_renames_deletes_and_fsyncs() throws IOException {
        assertThat(USERS_OF_FILE_OPERATIONS).containsExactly("io.ibid.peer.disk.FileOperations");
        for (Module module : MODULES) {
            for (Path source : sources(module.folder())) {
                if (!module.folder().startsWith("dev/") && !source.endsWith("FileOperations.java")) {
                    assertThat(Files.readString(source))
                            .as("synchronous writes in %s", source)
                            .doesNotContain("\"rwd\"", "\"rws\"");
                }
            }
        }
    }

    @Test
    void packages_have_no_cycles() {
        Set<Edge<String>> edges = new HashSet<>();
        USES.keySet().forEach(use -> edges.add(Edge.create(use.from(), use.to())));
        assertThat(CycleDetector.detectCycles(PACKAGES, edges).stream()
                        .map(cycle -> cycle.getEdges().stream()
                                .map(edge -> USES.get(new Use(edge.getOrigin(), edge.getTarget())))
                                .toList()))
                .isEmpty();
    }

    /** The core keeps what the simulator must reach inside it: {@code Tuning}, with its ablations and its coverage. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "engine/core",
                "engine/runtime",
                "engine/calls",
                "hosts/jvm",
                "hosts/bluez",
                "hosts/native",
                "sdks/java",
                "sdks/java-rocksdb",
                "sdks/kotlin",
                "sdks/android",
                "server/http",
                "server/cluster",
                "server/postgres",
                "server/transfer"
            })
    void a_library_carries_no_test_gear(String module) throws IOException {
        for (Path source : sources(module)) {
            assertThat(TEST_GEAR.matcher(Files.readString(source)).results().map(match -> match.group()))
                    .as("%s", source)
                    .isEmpty();
        }
        assertThat(Pattern.compile("(?s)<dependency>.*?</dependency>")
                        .matcher(Files.readString(Checkout.ROOT.resolve(module).resolve("pom.xml")))
                        .results()
                        .map(match -> match.group())
                        .filter(dependency -> !dependency.contains("<scope>test</scope>")))
                .isNotEmpty()
                .noneMatch(TEST_ARTIFACT.asPredicate());
    }

    private static Path sourceFolder(String module) {
        Path kotlin = Checkout.ROOT.resolve(module).resolve("src/main/kotlin");
        return Files.isDirectory(kotlin) ? kotlin : kotlin.resolveSibling("java");
    }

    private static List<Path> sources(String module) throws IOException {
        try (Stream<Path> files = Files.walk(sourceFolder(module))) {
            return files.filter(Files::isRegularFile).toList();
        }
    }
}
