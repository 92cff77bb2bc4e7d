package io.ibid.suite;

import java.util.Collection;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The parts of {@code --long}. A test belongs to the first whose pattern occurs in the path of its source. */
enum LongPart {
    WINDOWS("/windows/", "the commands, the Java SDK and the native SDKs for Windows, under Wine"),
    ARM("/arm/", "the native image for Linux on arm64, under qemu"),
    LINKED("/linked/", "the native library on a linked Java runtime, as a Mac or Alpine gets it"),
    TARGETS("/MixedTargetsTest", "apps for Windows, Arm and the JVM from the files of a release, with kills"),
    WEB(
            "^hosts/wasm/|/scenarios/js/",
            "the npm package in Chromium, Firefox, WebKitGTK and Node, and the Wasm against the JVM"),
    STORMS("/FreshStormsTest", "5,000 simulated storms from a random seed, which is printed"),
    SEEDS("/SimulationRunTest", "10,000 simulation runs with fixed seeds"),
    FUZZ("JazzerTest", "Jazzer on the parsers that face the network, 30 s each"),
    SIMULATION("^dev/simulation/", "meshes of 1,000 peers, failovers and scenarios in the simulator"),
    ORACLES("/(Mutation)?OracleTest", "generated SELECTs and mutations against their oracles"),
    QUERIES("^engine/.*/(query|live)/", "generated joins, observers and hostile statements"),
    CORE("^engine/", "damaged stored formats, and models of the store"),
    STACK("/RealStackTest", "two real peers against plain maps"),
    SWEEP("/FileSweepTest", "each file of a device damaged in turn, on both stores and with a key"),
    DISK("^sdks/java-rocksdb/|/journal/", "both stores under kills, power cuts and conversions"),
    /** A part of its own, because its hundreds of busy threads starve the tests beside it. */
    MESHES("/Mesh(Life|OverTcp)Test", "meshes of 50 real peers in one process"),
    PEER("/jvm/|^sdks/java/", "the SDK with small heaps, and on JDK 17"),
    SWIFT("/scenarios/swift/", "the Swift SDK on the native image, in a chroot of Debian 13 if swift is missing"),
    FLUTTER("/scenarios/flutter/", "widget tests in the engine of Debian sid's Flutter, on the native image"),
    REACT_NATIVE("/scenarios/reactnative/", "the package for React Native in its own Hermes, and a list with kills"),
    LANGUAGES("/scenarios/languages/", "apps in all languages on one list, and their memory, on the native image"),
    NATIVE("^hosts/native/|^sdks/scenarios/", "all tests of the native library and its SDKs on the native image"),
    ROCKSDB("^$", "all tests of the JVM host and the Java SDK again, on RocksDB"),
    POSTGRES("[Pp]ostgres", "all tests of the PostgreSQL connector, with kills, failovers and restores"),
    BENCH("^dev/bench/|BenchmarksTest", "the benchmarks at small sizes"),
    CLUSTER("/cluster/|/failover/|ObjectStore", "Kafka, S3 and failovers of real servers"),
    LINKS("Links?Test|Trickling|/LanTest", "slow and breaking links, and meshes in network namespaces"),
    SHOP("/ShopDayTest", "a day of two shops on real processes"),
    KILLS("KillTest|FaultsTest", "kills and other faults of real processes"),
    PROCESSES("/acceptance/processes/", "large changes, full disks and damaged folders"),
    CONSOLE("/acceptance/console/", "the console in a browser, also with a million documents"),
    SITE("/acceptance/manual/", "the site of the manual in a browser, from a server and from files"),
    ANDROID("android", "the Android example under Robolectric, and built by Gradle and R8"),
    RADIO("^hosts/bluez/", "Bluetooth LE on real BlueZ, in a virtual machine"),
    ARCHIVES("^dev/distribution/", "the archives and the libraries of a fresh clone, and an app on GraalVM"),
    REST(".", "the server, Keycloak, commands and examples");

    /** The parts that cover a changed file other than a test, by a pattern in its path. */
    private static final Map<Pattern, Set<LongPart>> COVERAGE = Map.ofEntries(
            covered("^engine/core/.*/(query|live|index|search)/", ORACLES, QUERIES, REST),
            covered("^engine/core/.*/(sync|crdt|relay|mesh|route)/", STORMS, SEEDS, SIMULATION, STACK, LINKS, FUZZ),
            covered("^engine/core/.*/(store|storage|salvage)/", DISK, SWEEP, KILLS, PROCESSES),
            covered("^engine/core/", CORE),
            covered("^engine/runtime/", WEB, NATIVE, PEER, MESHES),
            covered("^engine/calls/", WEB, NATIVE),
            covered("^hosts/jvm/.*/(transport|discovery)/", LINKS, FUZZ),
            covered("^hosts/jvm/.*/(disk|folder|encryption|engine)/", DISK, SWEEP, KILLS, PROCESSES, WINDOWS),
            covered("^hosts/jvm/|^sdks/java/", PEER, ROCKSDB),
            covered("^hosts/jvm/", MESHES),
            covered("^hosts/wasm/|^sdks/js/", WEB),
            covered("^hosts/native/", NATIVE, LANGUAGES, SWIFT, FLUTTER, WINDOWS, ARM, LINKED),
            covered("^hosts/bluez/|^hosts/jvm/.*/radio/", RADIO),
            covered("^sdks/(cpp|csharp|dart|go|rust)/", NATIVE, LANGUAGES, WINDOWS),
            covered("^sdks/node/|^sdks/js/src/|^hosts/wasm/.*/disk/", NATIVE),
            covered("^sdks/(dart|flutter)/|^examples/flutter/", FLUTTER),
            covered("^sdks/js/(src|react-native)/|^examples/react-native/|^hosts/native/src/main/java/", REACT_NATIVE),
            covered("^sdks/swift/", SWIFT, LANGUAGES),
            covered("^sdks/python/", NATIVE, LANGUAGES),
            covered("^sdks/(android|kotlin)", ANDROID),
            covered("^sdks/java-rocksdb/", DISK, ROCKSDB),
            covered("^server/http/.*/console/", CONSOLE),
            covered("^server/(http|transfer)/|^cli/|^examples/", REST, SHOP),
            covered("^server/cluster/", CLUSTER),
            covered("^server/postgres/", POSTGRES),
            covered("^dev/site/", SITE),
            covered("^dev/bench/", BENCH),
            covered("^dev/targets/", WINDOWS, ARM, TARGETS, SWIFT, WEB),
            covered("^dev/distribution/|(^|/)pom[.]xml$", ARCHIVES));

    private final Pattern tests;
    private final String description;

    LongPart(String tests, String description) {
        this.tests = Pattern.compile(tests);
        this.description = description;
    }

    private static Map.Entry<Pattern, Set<LongPart>> covered(String files, LongPart... parts) {
        return Map.entry(Pattern.compile(files), Set.of(parts));
    }

    static Optional<LongPart> named(String name) {
        return Stream.of(values()).filter(part -> part.toString().equals(name)).findFirst();
    }

    static LongPart ofTest(String path) {
        return Stream.of(values())
                .filter(part -> part.tests.matcher(path).find())
                .findFirst()
                .orElseThrow();
    }

    static Set<LongPart> covering(Collection<String> changed) {
        Set<LongPart> parts = EnumSet.noneOf(LongPart.class);
        for (String path : changed) {
            if (path.matches(".*/src/test/.*Test\\.(java|kt)")) {
                parts.add(ofTest(path));
            } else {
                COVERAGE.entrySet().stream()
                        .filter(rule -> rule.getKey().matcher(path).find())
                        .forEach(rule -> parts.addAll(rule.getValue()));
            }
        }
        return parts;
    }

    boolean contains(TestClass test) {
        return ofTest(test.path()) == this;
    }

    String description() {
        return description;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
