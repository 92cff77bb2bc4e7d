package io.ibid.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.DittoFactory;
import io.ibid.testkit.Command;
import io.ibid.testkit.Wait;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Several instances in one process, and in two. */
@Tag("slow")
class TogetherAcceptanceTest {
    @TempDir
    Path directory;

    private Peers peers;

    @BeforeEach
    void open() {
        peers = new Peers(directory);
    }

    @AfterEach
    void close() {
        peers.close();
    }

    @Test
    void ten_instances_in_one_process_sync() throws Exception {
        List<Ditto> all = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            all.add(peers.open("peer-" + i));
        }
        Peers.connect(all.getFirst(), all.subList(1, 10).toArray(new Ditto[0]));
        for (int i = 0; i < 10; i++) {
            all.get(i).sync.registerSubscription("SELECT * FROM orders");
            all.get(i).sync.start();
            Peers.insert(all.get(i), "orders", Map.of("_id", i));
        }
        for (Ditto ditto : all) {
            Wait.until(() -> Peers.count(ditto, "orders") == 10);
        }
    }

    @Test
    @Tag("long")
    void instances_in_two_processes_exchange_documents() throws Exception {
        Ditto here = peers.open("here");
        here.sync.registerSubscription("SELECT * FROM orders");
        Peers.connect(here);
        here.sync.start();
        Peers.insert(here, "orders", Map.of("_id", "question"));
        Process there = Command.java(TogetherAcceptanceTest.class)
                .arguments(
                        directory.resolve("there"),
                        here.getTransportConfig().getListen().getTcp().getPort())
                .outputTo(directory.resolve("said"))
                .start();
        try {
            Wait.until(() -> Peers.count(here, "orders") == 2);
            there.getOutputStream().write("end\n".getBytes(StandardCharsets.UTF_8));
            there.getOutputStream().flush();
            assertThat(there.waitFor(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();
            assertThat(there.exitValue()).isZero();
        } finally {
            there.destroyForcibly();
        }
    }

    /** The other process, which responds to the documents that it receives until it is told to stop. */
    public static void main(String[] arguments) throws Exception {
        try (Ditto ditto = DittoFactory.create(
                Peers.config("shop").persistenceDirectory(Path.of(arguments[0])).build())) {
            ditto.updateTransportConfig(config -> config.connect().addTcpServers("127.0.0.1:" + arguments[1]));
            ditto.sync.registerSubscription("SELECT * FROM orders");
            ditto.sync.start();
            Wait.until(() -> Peers.count(ditto, "orders") == 1);
            Peers.insert(ditto, "orders", Map.of("_id", "answer"));
            System.in.read();
        }
    }
}
