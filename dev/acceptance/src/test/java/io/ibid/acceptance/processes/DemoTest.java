package io.ibid.acceptance.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.Launched;
import io.ibid.testkit.Command;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Failures of the demo. {@code ArchiveTest} runs a whole one. */
@Tag("slow")
class DemoTest {
    @TempDir
    private Path folder;

    @Test
    void without_postgres_its_demo_says_how_to_install_one() throws Exception {
        Command.Result demo = Command.of(Launched.ibid())
                .arguments("demo", "--postgres")
                .with("IBID_POSTGRES_BIN", folder)
                .run();
        assertThat(demo.code()).isEqualTo(1);
        assertThat(demo.output()).startsWith("error: found no PostgreSQL").contains("apt-get install postgresql");
    }

    @Test
    @Tag("long")
    void a_server_that_cannot_start_is_named_with_its_reason() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String port = String.valueOf(taken.getLocalPort());
            Child.Ended demo = Child.run(folder, "demo", "--once", "--http", "127.0.0.1:" + port);
            assertThat(demo.code()).isEqualTo(1);
            assertThat(demo.err())
                    .startsWith("error: server exited before it was ready: ")
                    .contains(port)
                    .doesNotContain(": error: ");
        }
    }
}
