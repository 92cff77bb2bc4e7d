package io.ibid.cli;

import io.ibid.cli.terminal.ChildJvm;
import io.ibid.cli.terminal.Console;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.slf4j.LoggerFactory;

/**
 * Replaces a missing, stale or damaged class cache, while a command keeps running in a terminal. No command waits for
 * that, and services and scripts never start the further JVMs.
 */
final class ClassCacheRenewal {
    /** The launchers set this property to the file, unless the user's options rule a cache out. */
    private static final String PROPERTY = "ibid.classCache";

    /** By then the command has started, and the demo has taken its measurements. */
    private static final Duration DELAY = Duration.ofMinutes(1);

    /** A smaller heap indicates a machine or a container without room for the writer. */
    private static final long HEAP_BYTES_MIN = 512L << 20;

    private ClassCacheRenewal() {}

    static void schedule() {
        String cache = System.getProperty(PROPERTY, "");
        if (!cache.isEmpty() && Runtime.getRuntime().maxMemory() >= HEAP_BYTES_MIN) {
            Thread.ofPlatform().daemon().name("class-cache").start(() -> renewLater(cache));
        }
    }

    private static void renewLater(String cache) {
        try {
            Thread.sleep(DELAY);
            if (Console.isInteractive() && !hasStartedFromCache()) {
                write(cache);
            }
        } catch (IOException | InterruptedException e) {
            LoggerFactory.getLogger(ClassCacheRenewal.class).debug("Commands start without a class cache", e);
        }
    }

    private static boolean hasStartedFromCache() {
        return System.getProperty("java.vm.info", "").contains("sharing")
                && ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                        .anyMatch(ClassCacheRenewal::namesCache);
    }

    private static boolean namesCache(String option) {
        return option.startsWith("-XX:AOTCache=") || option.startsWith("-XX:SharedArchiveFile=");
    }

    private static void write(String cache) throws IOException, InterruptedException {
        ProcessBuilder command = ChildJvm.of(ClassCacheWriter.class.getName(), List.of(cache));
        command.command().removeIf(ClassCacheRenewal::namesCache);
        Process writer = command.redirectErrorStream(true).start();
        byte[] output = writer.getInputStream().readAllBytes();
        if (writer.waitFor() != 0) {
            throw new IOException(new String(output, StandardCharsets.UTF_8));
        }
    }
}
