package io.ibid.peer;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.core.importer.Locations;
import io.ibid.DittoBlockingStore;
import io.ibid.legacy.LegacyStore;
import io.ibid.testkit.UnloweredJars;
import io.ibid.transports.DittoAdvertisementFrequency;
import io.ibid.transports.DittoAdvertisementPower;
import io.ibid.transports.DittoByteStream;
import io.ibid.transports.DittoRadio;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The peer executes the core's decisions. Each effect has one package, and no lower package knows the public API. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PeerArchitectureTest {
    private static final Pattern SOCKETS =
            Pattern.compile("java\\.net\\.(http\\..*|.*Socket(?!Address).*|HttpURLConnection)"
                    + "|java\\.nio\\.channels\\..*Socket.*|javax\\.net\\..*");

    private static final DescribedPredicate<JavaClass> ARE_SOCKETS = DescribedPredicate.describe(
            "are sockets",
            type -> SOCKETS.matcher(type.getBaseComponentType().getName()).matches());

    /** The public interface of radio drivers, which {@code peer.sdk} adapts. It depends on no lower package. */
    private static final DescribedPredicate<JavaClass> RADIO_SPI = JavaClass.Predicates.belongToAnyOf(
            DittoRadio.class, DittoByteStream.class, DittoAdvertisementPower.class, DittoAdvertisementFrequency.class);

    /** Not static, so that the later tests of this JVM have its memory. */
    private final JavaClasses classes = new ClassFileImporter()
            .withImportOption(location -> !location.contains("/test-classes/") && !location.contains("/testkit/"))
            .importLocations(Locations.ofPackage("io.ibid").stream()
                    .map(location -> Location.of(UnloweredJars.of(location.asURI())))
                    .toList());

    @Test
    void only_its_own_package_knows_rocksdb() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.ibid.peer.rocksdb..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.rocksdb..")
                .check(classes);
    }

    @Test
    void only_the_transport_and_mdns_open_sockets() {
        noClasses()
                .that()
                .resideOutsideOfPackages(
                        "io.ibid.peer.transport..", "io.ibid.peer.platform", "io.ibid.peer.discovery.mdns")
                .should()
                .dependOnClassesThat(ARE_SOCKETS)
                .check(classes);
    }

    /** SLF4J prints a warning when a logger is requested and the application has no provider. */
    @Test
    void loggers_of_the_library_come_from_one_place() {
        noClasses()
                .that()
                .resideInAnyPackage(
                        "io.ibid", "io.ibid.core..", "io.ibid.runtime..", "io.ibid.peer..", "io.ibid.legacy..")
                .and()
                .haveNameNotMatching("io\\.ibid\\.(core\\.env\\.Logs|peer\\..*\\.(LogRouter|MdnsDiscovery))(\\$.*)?")
                .should()
                .dependOnClassesThat()
                .haveFullyQualifiedName("org.slf4j.LoggerFactory")
                .check(classes);
    }

    @Test
    void nothing_below_imports_the_public_api() {
        noClasses()
                .that()
                .resideInAnyPackage("io.ibid.core..", "io.ibid.peer..")
                .should()
                .dependOnClassesThat(resideInAnyPackage(
                                "io.ibid", "io.ibid.serialization..", "io.ibid.transports..", "io.ibid.legacy..")
                        .and(DescribedPredicate.not(RADIO_SPI)))
                .check(classes);
    }

    /**
     * The dependency in the other direction is part of the released API: the constructor of LegacyStore names the
     * blocking store.
     */
    @Test
    void the_blocking_store_does_not_depend_on_the_legacy_store() {
        noClasses()
                .that()
                .belongToAnyOf(DittoBlockingStore.class)
                .should()
                .transitivelyDependOnClassesThat()
                .belongToAnyOf(LegacyStore.class)
                .check(classes);
    }

    @Test
    void the_subpackages_of_the_runtime_do_not_use_it() {
        noClasses()
                .that()
                .resideInAPackage("io.ibid.peer.runtime.*")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.ibid.peer.runtime")
                .check(classes);
    }
}
