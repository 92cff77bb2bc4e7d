package io.ibid.scenarios;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.testkit.Command;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Wait;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;

/** Tests the task list that {@code examples/} has in each language. */
public final class TaskListExample {
    private TaskListExample() {}

    /** Adds a task in the example, which must then show that a Java peer has ticked it off. */
    public static void assertSharesListWithJava(Command example, Path folder) throws Exception {
        int port = FreePort.choose();
        Path screen = folder.resolve("screen.txt");
        DittoConfig config = new DittoConfig.Builder("tasks")
                .persistenceDirectory(folder.resolve("java").toString())
                .build();
        Process list = example.arguments("--data", "ann", "--listen", port)
                .with("IBID_LAN_INTERFACES", "none")
                .with("IBID_BLUETOOTH_ADAPTER", "none")
                .outputTo(screen)
                .start();
        try (Ditto java = DittoFactory.create(config);
                Writer keys = list.outputWriter(UTF_8)) {
            java.updateTransportConfig(transports -> {
                transports.setAllPeerToPeerEnabled(false);
                transports.connect().addTcpServers("127.0.0.1:" + port);
            });
            java.sync.registerSubscription("SELECT * FROM tasks");
            java.sync.start();
            keys.append("add milk\n").flush();
            String tickOff = "UPDATE tasks SET done = true WHERE title = 'milk' AND NOT deleted AND createdAt > 0";
            Wait.until(() -> !java.store.execute(tickOff).mutatedDocumentIds().isEmpty());
            Wait.until(() -> Files.readString(screen), text -> text.contains("1 [x] milk"));
        }
        assertThat(list.waitFor()).isZero();
    }
}
