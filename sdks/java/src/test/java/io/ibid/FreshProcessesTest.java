package io.ibid;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.peer.runtime.folder.FileTree;
import io.ibid.testkit.Command;
import io.ibid.testkit.Wait;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cold JVM on a busy machine opens so slowly that the first timers are due before the engine is built. */
@Tag("long")
class FreshProcessesTest {
    private static final int PROCESSES = Integer.getInteger("ibid.processes", 1_000);
    private static final int AT_A_TIME = 20;
    private static final long PROCESS_LIMIT_SECONDS = 5 * Wait.LIMIT_SECONDS;

    @TempDir
    Path folder;

    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void every_fresh_jvm_can_write_to_a_new_database() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, AT_A_TIME, InetAddress.getLoopbackAddress());
                ExecutorService starters = Executors.newFixedThreadPool(AT_A_TIME)) {
            List<Future<String>> runs = new ArrayList<>();
            for (int i = 0; i < PROCESSES; i++) {
                String name = "app-" + i;
                runs.add(starters.submit(() -> failureOf(name, "http://127.0.0.1:" + silent.getLocalPort())));
            }
            List<String> failures = new ArrayList<>();
            for (Future<String> run : runs) {
                failures.add(run.get());
            }

            assertThat(failures)
                    .hasSize(PROCESSES)
                    .filteredOn(failure -> !failure.isEmpty())
                    .isEmpty();
        }
    }

    /** Runs one app, and returns its output if it has failed, and otherwise an empty text. */
    private String failureOf(String name, String url) throws Exception {
        Path log = folder.resolve(name + ".log");
        Process app = Command.java(App.class, "-Xmx64m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")
                .arguments(folder.resolve(name), url)
                .outputTo(log)
                .start();
        try {
            boolean hasEnded = app.waitFor(PROCESS_LIMIT_SECONDS, TimeUnit.SECONDS);
            String output = Files.readString(log);
            return hasEnded && app.exitValue() == 0 && !output.contains("broken invariant")
                    ? ""
                    : name + (hasEnded ? " has failed:\n" : " hangs:\n") + output;
        } finally {
            app.destroyForcibly().waitFor();
            FileTree.delete(folder.resolve(name)); // a thousand reserve files could fill the disk
        }
    }

    static final class App {
        private App() {}

        public static void main(String[] arguments) throws Exception {
            DittoConfig config = new DittoConfig.Builder("fresh")
                    .persistenceDirectory(arguments[0])
                    .serverConnect(arguments[1])
                    .build();
            try (Ditto ditto = DittoFactory.create(config)) {
                ditto.store
                        .execute("INSERT INTO tasks DOCUMENTS ({'title': 'first'})")
                        .close();
            }
        }
    }
}
