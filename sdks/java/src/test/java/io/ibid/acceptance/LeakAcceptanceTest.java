package io.ibid.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.DittoFactory;
import io.ibid.testkit.Command;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Closed instances leak no resources, as counted by the operating system. */
@Tag("slow")
@EnabledOnOs(value = OS.LINUX, disabledReason = "The counts come from /proc")
class LeakAcceptanceTest {
    private static final Path SELF = Path.of("/proc/self");

    /** One timer thread serves all instances of the process. */
    private static final String SHARED = "ibid-timers";

    @TempDir
    Path directory;

    private void openAndClose(int times) throws Exception {
        for (int i = 0; i < times; i++) {
            try (Ditto ditto = DittoFactory.create(Peers.config("leaks")
                    .persistenceDirectory(directory.resolve("a"))
                    .build())) {
                ditto.store.registerObserver("SELECT * FROM a", result -> {});
                ditto.sync.registerSubscription("SELECT * FROM a");
                ditto.presence.observe(graph -> {});
                ditto.getSync().start();
                Peers.await(ditto.getStore()
                        .execute(
                                "INSERT INTO a DOCUMENTS (:d) ON ID CONFLICT DO UPDATE",
                                Map.of("d", Map.of("_id", i % 10, "n", i))));
            }
        }
    }

    private static List<String> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.startsWith("ibid-") && !name.equals(SHARED))
                .toList();
    }

    private static void awaitNoThreads() {
        Wait.untilAsserted(() -> assertThat(threads()).isEmpty());
    }

    /** Returns the targets of all descriptors, without those that the JVM opens whenever it likes. */
    private static List<String> openFiles() throws IOException {
        List<String> targets = new ArrayList<>();
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(SELF.resolve("fd"))) {
            for (Path descriptor : descriptors) {
                try {
                    targets.add(Files.readSymbolicLink(descriptor).toString());
                } catch (NoSuchFileException closedMeanwhile) {
                    // A closed descriptor is no leak.
                }
            }
        }
        targets.removeIf(target -> target.matches("/(proc|sys)/.*|/dev/u?random|.*\\.jar"));
        return targets;
    }

    private static long residentKiB() throws IOException {
        return Files.readAllLines(SELF.resolve("status")).stream()
                .filter(line -> line.startsWith("VmRSS:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .findFirst()
                .orElseThrow();
    }

    private void assertNothingGrows(int first, int then) throws Exception {
        openAndClose(first);
        awaitNoThreads();
        System.gc();
        int files = openFiles().size();
        openAndClose(then);
        awaitNoThreads();
        System.gc();
        assertThat(openFiles()).hasSizeLessThanOrEqualTo(files);
    }

    @Test
    void a_few_instances_leave_no_thread_and_no_open_file() throws Exception {
        assertNothingGrows(5, 20);
    }

    /**
     * Runs in its own process, with a fixed heap and without the C2 compiler, whose memory would grow more than that of
     * the instances.
     */
    @Test
    @Tag("long")
    void a_thousand_instances_leave_no_thread_no_open_file_and_no_memory() throws Exception {
        String said = Command.java(
                        LeakAcceptanceTest.class,
                        "-Xms96m",
                        "-Xmx96m",
                        "-XX:+AlwaysPreTouch",
                        "-XX:TieredStopAtLevel=1")
                .arguments(directory)
                .output();

        List<String> lines =
                said.lines().filter(line -> line.startsWith("resident ")).toList();
        long after100 = Long.parseLong(lines.getFirst().substring(9));
        long after1000 = Long.parseLong(lines.getLast().substring(9));
        System.out.println("resident after 100 instances: " + after100 + " KiB, after 1,000: " + after1000 + " KiB");
        assertThat(after1000).isLessThanOrEqualTo(after100 * 11 / 10);
    }

    /** The other process. */
    public static void main(String[] args) throws Exception {
        LeakAcceptanceTest test = new LeakAcceptanceTest();
        test.directory = Path.of(args[0]);
        test.assertNothingGrows(10, 90);
        System.out.println("resident " + residentKiB());
        test.assertNothingGrows(1, 899);
        System.out.println("resident " + residentKiB());
    }
}
