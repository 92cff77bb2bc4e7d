package io.ibid.acceptance;

import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/**
 * Runs the tests of this package, except the long ones, in a process that {@code LiteOnJdk17Test}
 * starts.
 */
public final class AcceptanceRun {
    private AcceptanceRun() {}

    public static void main(String[] arguments) {
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(DiscoverySelectors.selectPackage(AcceptanceRun.class.getPackageName()))
                                .filters(TagFilter.excludeTags("long"))
                                .configurationParameter("junit.jupiter.execution.timeout.default", "15 m")
                                .build(),
                        listener);
        TestExecutionSummary summary = listener.getSummary();
        summary.printFailuresTo(new PrintWriter(System.out, true, StandardCharsets.UTF_8), 10);
        System.out.println(summary.getTestsSucceededCount() + " passed on Java "
                + Runtime.version().feature());
        System.exit(summary.getTotalFailureCount() == 0 ? 0 : 1);
    }
}
