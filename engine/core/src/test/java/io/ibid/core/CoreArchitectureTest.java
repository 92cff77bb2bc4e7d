package io.ibid.core;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.conditions.ArchConditions;
import io.ibid.core.architecture.Offender;
import io.ibid.testkit.Forbidden;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Holds the core to its design: who may import whom, and nothing that would make two runs of one seed differ. The
 * simulator is only worth something as long as these hold, because it replays the core and nothing else.
 */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CoreArchitectureTest {
    private static final String ROOT = "io.ibid.core.";

    /**
     * Each package of the core and the packages that it may import, besides itself, {@code error}, {@code threshold},
     * {@code memory} and {@code platform}.
     */
    private static final TreeMap<String, List<String>> IMPORTS = new TreeMap<>();

    static {
        IMPORTS.put("error", List.of());
        IMPORTS.put("threshold", List.of());
        IMPORTS.put("memory", List.of());
        IMPORTS.put("platform", List.of());
        IMPORTS.put("value", List.of());
        IMPORTS.put("storage", List.of());
        IMPORTS.put("env", List.of("storage"));
        IMPORTS.put("crdt", List.of("value"));
        IMPORTS.put("search", List.of("value"));
        IMPORTS.put("list", List.of("value"));
        IMPORTS.put("query", List.of("list", "search", "value", "env"));
        IMPORTS.put("index", List.of("query", "search", "storage", "value", "env"));
        IMPORTS.put("store", List.of("auth", "index", "query", "list", "search", "crdt", "storage", "value", "env"));
        IMPORTS.put("replication", List.of("store", "storage", "value", "env"));
        IMPORTS.put("live", List.of("store", "query", "value", "env"));
        IMPORTS.put("auth", List.of("query", "value", "env"));
        IMPORTS.put("membership", List.of("auth", "store", "query", "list", "value", "env"));
        IMPORTS.put("removal", List.of("auth", "membership", "store", "query", "crdt", "storage", "value", "env"));
        IMPORTS.put("attachment", List.of("auth", "channel", "store", "storage", "value", "env"));
        IMPORTS.put("channel", List.of("auth", "store", "crdt", "value", "env"));
        IMPORTS.put(
                "sync",
                List.of(
                        "auth",
                        "channel",
                        "membership",
                        "mesh",
                        "relay",
                        "removal",
                        "store",
                        "settings",
                        "query",
                        "crdt",
                        "storage",
                        "value",
                        "env"));
        IMPORTS.put("relay", List.of("auth", "store", "crdt", "value", "env"));
        IMPORTS.put("route", List.of("auth", "channel", "mesh", "value", "env"));
        IMPORTS.put("remote", List.of("auth", "channel", "route", "value", "env"));
        IMPORTS.put("mesh", List.of("auth", "channel", "value", "env"));
        IMPORTS.put("revocation", List.of("auth", "channel", "store", "value", "env"));
        IMPORTS.put("redelivery", List.of("auth", "channel", "store", "crdt", "storage", "value", "env"));
        IMPORTS.put("refusal", List.of("database", "sync", "store", "query", "crdt", "storage", "value", "env"));
        IMPORTS.put("salvage", List.of("attachment", "sync", "store", "storage", "value", "env"));
        IMPORTS.put("settings", List.of("query", "value", "env"));
        IMPORTS.put(
                "database",
                List.of(
                        "attachment",
                        "auth",
                        "channel",
                        "crdt",
                        "env",
                        "index",
                        "live",
                        "membership",
                        "mesh",
                        "query",
                        "redelivery",
                        "relay",
                        "remote",
                        "revocation",
                        "route",
                        "salvage",
                        "settings",
                        "storage",
                        "store",
                        "sync",
                        "value"));
    }

    /**
     * The subpackages of the large packages: each uses itself and those after it, and the package above them uses all.
     */
    private static final TreeMap<String, List<String>> SUBPACKAGES = new TreeMap<>();

    static {
        SUBPACKAGES.put(
                "sync",
                List.of(
                        "connection",
                        "status",
                        "session",
                        "receive",
                        "send",
                        "context",
                        "progress",
                        "setaside",
                        "subscription",
                        "peer",
                        "wire",
                        "reconcile"));
        SUBPACKAGES.put("attachment", List.of("delivery", "fetch", "store"));
        SUBPACKAGES.put("store", List.of("check", "undo", "decision", "change", "read", "hidden", "image", "record"));
        SUBPACKAGES.put(
                "query",
                List.of(
                        "execution",
                        "save",
                        "explain",
                        "cursor",
                        "preparation",
                        "access",
                        "plan",
                        "expression",
                        "data",
                        "function",
                        "legacy",
                        "syntax",
                        "schema"));
    }

    /** Not static, because the later tests of this JVM would carry its 200 MB through each full collection. */
    private final JavaClasses core =
            new ClassFileImporter().withImportOption(MainClasses.ONLY).importPackages("io.ibid.core");

    static SortedSet<String> packages() {
        return new TreeSet<>(IMPORTS.keySet());
    }

    @Test
    void every_package_of_the_core_has_a_rule() {
        TreeSet<String> found = new TreeSet<>();
        for (JavaClass type : core) {
            found.add(type.getPackageName().substring(ROOT.length()).replaceFirst("\\..*", ""));
        }
        assertThat(found).isSubsetOf(IMPORTS.keySet()).isNotEmpty();
    }

    @ParameterizedTest
    @MethodSource("packages")
    void a_package_imports_only_what_its_rule_allows(String name) {
        TreeSet<String> allowed = new TreeSet<>(IMPORTS.get(name));
        allowed.add(name);
        allowed.add("error");
        allowed.add("threshold");
        allowed.add("memory");
        allowed.add("platform");
        String[] patterns = allowed.stream().map(target -> ROOT + target + "..").toArray(String[]::new);
        classes()
                .that()
                .resideInAPackage(ROOT + name + "..")
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(patterns).or(resideOutsideOfPackages("io.ibid..")))
                .allowEmptyShould(true)
                .check(core);
    }

    static SortedSet<String> packagesWithSubpackages() {
        return new TreeSet<>(SUBPACKAGES.keySet());
    }

    @ParameterizedTest
    @MethodSource("packagesWithSubpackages")
    void the_subpackages_of_a_package_have_an_order(String name) {
        String parent = ROOT + name;
        List<String> subpackages = SUBPACKAGES.get(name);
        TreeSet<String> found = new TreeSet<>();
        for (JavaClass type : core.that(resideInAnyPackage(parent + ".*"))) {
            found.add(type.getPackageName().substring(parent.length() + 1));
        }
        assertThat(found).containsExactlyInAnyOrderElementsOf(subpackages);
        for (int i = 0; i < subpackages.size(); i++) {
            List<String> before = new ArrayList<>(List.of(parent));
            subpackages.subList(0, i).forEach(subpackage -> before.add(parent + "." + subpackage));
            noClasses()
                    .that()
                    .resideInAPackage(parent + "." + subpackages.get(i))
                    .should()
                    .dependOnClassesThat(resideInAnyPackage(before.toArray(String[]::new)))
                    .check(core);
        }
    }

    @Test
    void packages_have_no_cycles() {
        slices().matching("io.ibid.core.(*)..").should().beFreeOfCycles().check(core);
    }

    @Test
    void the_core_uses_the_jdk_and_two_libraries() {
        classes()
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(
                        "io.ibid.core..", "java..", "org.slf4j..", "ibid.shaded.re2j..", "org.jspecify.annotations.."))
                .check(core);
    }

    @Test
    void the_core_has_no_sockets_files_threads_locks_or_timers() {
        NO_EFFECTS.check(core);
        NO_LOCKING.check(core);
    }

    @Test
    void the_core_is_deterministic() {
        NOTHING_UNREPEATABLE.check(core);
    }

    @Test
    void apply_reaches_neither_clock_nor_randomness() {
        APPLY_IS_PURE.check(core);
    }

    @Test
    void the_rules_see_what_they_forbid() {
        JavaClasses offender = new ClassFileImporter().importClasses(Offender.class);
        String effects =
                NO_EFFECTS.evaluate(offender).getFailureReport().getDetails().toString();
        assertThat(effects).contains("java.net.Socket", "java.io.File", "java.lang.Thread", "ReentrantLock");
        String unrepeatable = NOTHING_UNREPEATABLE
                .evaluate(offender)
                .getFailureReport()
                .getDetails()
                .toString();
        for (String call : List.of(
                "System.nanoTime",
                "Instant.now",
                "UUID.randomUUID",
                "java.util.HashMap.<init>",
                "java.util.HashSet.<init>",
                "Map.of",
                "Set.copyOf",
                "System.identityHashCode",
                "parallelStream",
                "java.util.Random.<init>",
                "Collectors.toSet")) {
            assertThat(unrepeatable).contains(call);
        }
        assertThat(NO_LOCKING.evaluate(offender).hasViolation()).isTrue();
    }

    private static final ArchRule NO_EFFECTS = noClasses()
            .should()
            .dependOnClassesThat(Forbidden.TYPES)
            .because("the world is reached through io.ibid.core.env only");

    /**
     * The storage engine is called from several threads. It has monitors but never waits on one, so one thread can run
     * all of it.
     */
    private static final ArchRule NO_LOCKING = noMethods()
            .that()
            .areDeclaredInClassesThat(resideOutsideOfPackages(ROOT + "storage.journal", ROOT + "storage.sorted"))
            .should()
            .haveModifier(JavaModifier.SYNCHRONIZED)
            .because("core classes are confined, not locked");

    private static final ArchRule NOTHING_UNREPEATABLE = noClasses()
            .should(ArchConditions.accessTargetWhere(
                    Forbidden.CALLS.onResultOf((JavaAccess<?> access) -> access.getTarget())))
            .because("the same seed must give the same run in every JVM");

    private static final ArchRule APPLY_IS_PURE = noClasses()
            .that()
            .haveNameMatching("io\\.ibid\\.core\\.store\\.change\\.Apply(\\$.*)?")
            .should()
            .transitivelyDependOnClassesThat()
            .haveNameMatching("io\\.ibid\\.core\\.env\\.(Clock|Randomness|Env)")
            .because("every replica applies the same Change to the same result");
}
