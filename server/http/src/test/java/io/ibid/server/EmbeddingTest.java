package io.ibid.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Command;
import java.io.ObjectInputFilter;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A server leaves the process of its application as it was. Each test has a JVM of its own, because the serial filter
 * is global.
 */
@Tag("long")
final class EmbeddingTest {
    @TempDir
    private Path folder;

    @Test
    void an_application_without_a_serial_filter_can_still_deserialize() throws Exception {
        assertThat(runApplication()).contains("filter: null");
    }

    @Test
    void an_application_keeps_its_own_serial_filter() throws Exception {
        assertThat(runApplication("-Djdk.serialFilter=maxdepth=20")).contains("filter: maxdepth=20");
    }

    private List<String> runApplication(String... options) throws Exception {
        // Not Command.java: the options are all that the application may need.
        return Command.of(Command.JDK.resolve("bin/java"))
                .arguments((Object[]) options)
                .arguments("-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"))
                .arguments(Application.class.getName(), folder.resolve("server"))
                .output()
                .lines()
                .toList();
    }

    static final class Application {
        private Application() {}

        public static void main(String[] arguments) throws Exception {
            new RealServer(Path.of(arguments[0])).close();
            System.out.println("filter: " + ObjectInputFilter.Config.getSerialFilter());
        }
    }
}
