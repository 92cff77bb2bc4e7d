package io.ibid.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Command;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Wait;
import java.io.File;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs in a fresh JVM, where the app is also the first to start any thread of the JDK. */
@Tag("slow")
class UnloadingTest {
    /** Shorter than the idle timeouts of the cleaner and of the threads for sockets. */
    private static final Duration LIMIT = Duration.ofSeconds(50);

    /** An older JDK holds the newest loader softly, as {@code Unloading} explains. 1000 is the default. */
    static final String SOFT_REFERENCES =
            "-XX:SoftRefLRUPolicyMSPerMB=" + (Runtime.version().feature() < 24 ? 0 : 1000);

    @Test
    void the_class_loader_is_collected_after_the_last_close(@TempDir Path folder) throws Exception {
        String output = Command.java(
                        UnloadingTest.class, "-ea", SOFT_REFERENCES, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
                .arguments(folder, FreePort.choose())
                .output();
        assertThat(output).contains("collected");
    }

    public static void main(String[] args) throws Exception {
        awaitCollected(runApp(Path.of(args[0]), Integer.parseInt(args[1])));
        System.out.println("collected");
    }

    /** Returns the class path without the container, and without a log that the app would have to stop. */
    static List<Path> appClassPath() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(Path::of)
                .filter(entry -> !entry.getFileName().toString().matches("(logback|tomcat)-.*"))
                .toList();
    }

    static void awaitCollected(Reference<ClassLoader> loader) {
        Wait.explained(() -> "the class loader is still reachable")
                .atMost(LIMIT)
                .everyMs(500)
                .untilTrue(() -> {
                    System.gc();
                    return loader.refersTo(null);
                });
    }

    private static Reference<ClassLoader> runApp(Path folder, int port) throws Exception {
        List<URL> urls = new ArrayList<>();
        for (Path entry : appClassPath()) {
            urls.add(entry.toUri().toURL());
        }
        try (URLClassLoader loader =
                new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Class<?> app = loader.loadClass(DeployedApp.class.getName());
            Thread.currentThread().setContextClassLoader(loader);
            app.getMethod("failToOpen", Path.class).invoke(null, Files.createFile(folder.resolve("file")));
            awaitNoThreads(loader);
            for (int opening = 0; opening < 2; opening++) {
                Thread.currentThread().setContextClassLoader(loader);
                AutoCloseable running = (AutoCloseable)
                        app.getConstructor(Path.class, int.class).newInstance(folder, port);
                assertThat(threadsOf(loader))
                        .filteredOn(thread -> thread.startsWith("standby"))
                        .hasSize(3);
                running.close();
                awaitNoThreads(loader);
                running.close(); // until here, the app has kept its handles
            }
            return new WeakReference<>(loader);
        }
    }

    private static void awaitNoThreads(ClassLoader loader) {
        Thread.currentThread().setContextClassLoader(ClassLoader.getSystemClassLoader());
        Wait.explained(() -> threadsOf(loader))
                .atMost(LIMIT)
                .untilTrue(() -> threadsOf(loader).isEmpty());
    }

    /** Returns the name and the stack of each other thread that has inherited the loader. */
    private static List<String> threadsOf(ClassLoader loader) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread ->
                        loader.equals(thread.getContextClassLoader()) && !thread.equals(Thread.currentThread()))
                .map(thread -> thread.getName() + Arrays.toString(thread.getStackTrace()))
                .toList();
    }
}
