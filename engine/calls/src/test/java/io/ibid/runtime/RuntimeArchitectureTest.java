package io.ibid.runtime;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.lang.conditions.ArchConditions.accessTargetWhere;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.core.importer.Locations;
import io.ibid.testkit.Forbidden;
import io.ibid.testkit.UnloweredJars;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The runtime follows the core's rules, so that a browser can run it and the simulator can replay it. */
@Tag("slow")
class RuntimeArchitectureTest {
    private static final JavaClasses RUNTIME = new ClassFileImporter()
            .withImportOption(location -> !location.contains("/test-"))
            .importLocations(Locations.ofPackage("io.ibid.runtime").stream()
                    .map(location -> Location.of(UnloweredJars.of(location.asURI())))
                    .toList());

    /** A URI is only a value, and a host supplies each {@link Executor}. */
    @Test
    void the_runtime_has_no_sockets_files_threads_or_timers() {
        noClasses()
                .should()
                .dependOnClassesThat(Forbidden.TYPES.and(
                        DescribedPredicate.not(belongToAnyOf(URI.class, URISyntaxException.class, Executor.class))))
                .check(RUNTIME);
    }

    @Test
    void the_runtime_is_deterministic() {
        noClasses()
                .should(accessTargetWhere(Forbidden.CALLS.onResultOf((JavaAccess<?> access) -> access.getTarget())))
                .check(RUNTIME);
    }
}
