package io.ibid.suite;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Collection;

/** The line of progress. It rewrites itself on a terminal, and is otherwise printed every 30 seconds. */
final class SuiteProgress {
    private static final boolean IS_TERMINAL = Boolean.getBoolean("ibid.terminal");
    private static final long INTERVAL_SECONDS =
            IS_TERMINAL ? 1 : Long.parseLong(System.getenv().getOrDefault("IBID_TEST_PROGRESS_SECONDS", "30"));
    private static final String CLEAR_LINE = "\r\033[K";

    private long shownAt;
    private int testsOfEndedSteps;

    /** Returns the time since the start of the run. */
    static long seconds() {
        return Duration.ofMillis(ManagementFactory.getRuntimeMXBean().getUptime())
                .toSeconds();
    }

    void show(Collection<MavenProcess> running) throws IOException {
        if (seconds() - shownAt < INTERVAL_SECONDS) {
            return;
        }
        shownAt = seconds();
        String activity = "testing";
        int tests = testsOfEndedSteps;
        for (MavenProcess maven : running) {
            tests += maven.testsSoFar();
            if (maven.name().equals(StepRunner.BUILD)) {
                activity = "building "
                        + maven.artifacts().reversed().stream().findFirst().orElse("ibid");
            }
        }
        String line = activity + " … " + tests + " tests so far, " + shownAt + " s";
        System.err.print(IS_TERMINAL ? CLEAR_LINE + line : line + "\n");
    }

    void stepEnded(MavenProcess maven) throws IOException {
        testsOfEndedSteps += maven.testsSoFar();
        System.err.print(IS_TERMINAL ? CLEAR_LINE : "step " + maven.name() + " ended at " + seconds() + " s\n");
    }
}
