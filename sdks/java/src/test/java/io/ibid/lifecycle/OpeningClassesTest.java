package io.ibid.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.testkit.Command;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a fresh JVM loads when it opens an existing database, writes, reads and closes it. */
@Tag("slow")
final class OpeningClassesTest {
    private static List<String> loaded;

    public static final class Writer {
        private Writer() {}

        public static void main(String[] arguments) {
            DittoConfig config = new DittoConfig.Builder("opening")
                    .persistenceDirectory(arguments[0])
                    .build();
            try (Ditto ditto = DittoFactory.create(config)) {
                ditto.store.execute("INSERT INTO tasks DOCUMENTS ({'done': false})");
                ditto.store.execute("SELECT * FROM tasks").getItems();
            }
        }
    }

    @BeforeAll
    static void run(@TempDir Path folder) throws Exception {
        Writer.main(new String[] {folder.toString()});
        loaded = Command.java(Writer.class, "-Xlog:class+load:stdout:none")
                .arguments(folder)
                .output()
                .lines()
                .map(line -> line.split(" ", 2)[0])
                .toList();
        assertThat(loaded).contains("io.ibid.core.database.WritePath");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "io.ibid.core.sync.send.SendStream",
                "io.ibid.core.sync.session.CommitDispatcher",
                "io.ibid.core.sync.connection.DiscoveredLinks",
                "io.ibid.core.mesh.Alarm",
                "io.ibid.core.mesh.PresenceCodec",
                "io.ibid.core.route.Tunnels",
                "io.ibid.core.attachment.fetch.Fetch",
                "io.ibid.runtime.login.LoginAttempt",
                "io.ibid.peer.runtime.sync.Lan",
                "io.ibid.peer.radio.RadioTransport",
                "io.ibid.peer.transport.IncomingConnections",
                "io.ibid.peer.transport.tls.Tls",
                "java.security.Signature",
                "javax.crypto.Cipher",
                "javax.net.ssl.SSLContext"
            })
    void a_part_of_sync_waits_for_its_first_use(String name) throws ClassNotFoundException {
        assertThat(loaded.stream().filter(Class.forName(name).getName()::equals))
                .isEmpty();
    }

    /** Each class costs about a tenth of a millisecond. Maven's jars have classes for lambdas, which do not count. */
    @Test
    void an_opening_and_two_statements_load_few_classes() {
        assertThat(loaded.stream()
                        .filter(name -> name.startsWith("io.ibid.") && !name.contains("Lambda"))
                        .count())
                .isLessThan(1_400);
    }

    /** Each of these takes a millisecond or more, mostly for the classes that it leads to. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "io.ibid.core.value.JsonReader",
                "java.util.stream.LongPipeline",
                "com.fasterxml.jackson.databind.ObjectMapper"
            })
    void a_costly_tool_waits_for_its_first_use(String name) throws ClassNotFoundException {
        assertThat(loaded.stream().filter(Class.forName(name).getName()::equals))
                .isEmpty();
    }

    /** An older Java may lack the curves, which an opening then reports. */
    @Test
    @EnabledForJreRange(minVersion = 22)
    void the_elliptic_curves_wait_for_their_first_use() {
        assertThat(loaded.stream().filter(name -> name.startsWith("sun.security.ec.")))
                .isEmpty();
    }
}
