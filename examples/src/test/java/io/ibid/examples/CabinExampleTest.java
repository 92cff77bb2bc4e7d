package io.ibid.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.ibid.testkit.Checkout;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Compiles the example {@code cabin}, and runs its own test. */
final class CabinExampleTest {
    private static final Path EXAMPLE = Checkout.ROOT.resolve("examples/cabin");

    @Test
    @Tag("slow")
    void its_flight_passes(@TempDir Path classes) throws Exception {
        String[] javac = {
            "--release=17",
            "-proc:none",
            "--class-path=" + System.getProperty("java.class.path"),
            "-d",
            classes.toString(),
            EXAMPLE.resolve("java/CrewTablet.java").toString(),
            EXAMPLE.resolve("java/FlightTest.java").toString()
        };
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, javac))
                .isZero();

        URL[] classPath = {classes.toUri().toURL(), EXAMPLE.toUri().toURL()};
        SummaryGeneratingListener results = new SummaryGeneratingListener();
        try (URLClassLoader loader = new URLClassLoader(classPath, getClass().getClassLoader())) {
            var request = LauncherDiscoveryRequestBuilder.request()
                    .selectors(selectClass(loader.loadClass("FlightTest")))
                    .build();
            LauncherFactory.create(LauncherConfig.builder()
                            .enableTestExecutionListenerAutoRegistration(false)
                            .build())
                    .execute(request, results);
        }
        for (var failure : results.getSummary().getFailures()) {
            throw new AssertionError(failure.getException());
        }
        assertThat(results.getSummary().getTestsSucceededCount()).isOne();
    }
}
