package io.ibid.server.admin;

import static io.ibid.server.threshold.ServerThreshold.BACKUP_STALL_MS;
import static io.ibid.server.threshold.ServerThreshold.RUNNING_BACKUPS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.threshold.Tuning;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.server.RawConnection;
import io.ibid.server.RealServer;
import io.ibid.testkit.Wait;
import java.io.ByteArrayInputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

public final class BackupRouteTest {
    private static final String PATH = "/api/v5/backup";
    private static final String GET =
            "GET " + PATH + " HTTP/1.1\r\nHost: a\r\nAuthorization: " + RealServer.KEY + "\r\n\r\n";

    /** More than the buffers of a loopback connection hold. */
    private static final int LARGE_BYTES = 16 << 20;

    @TempDir
    private Path directory;

    private static AttachmentId attach(RealServer server, int bytes) {
        try (HeldBlob content = server.database.attachments().add(new ByteArrayInputStream(new byte[bytes]))) {
            return content.id();
        }
    }

    private static int status(RealServer server) {
        return server.send("HEAD", PATH, RealServer.KEY, null).statusCode();
    }

    private static void awaitFreeSlot(RealServer server) throws InterruptedException {
        Wait.until(() -> status(server) == 200);
    }

    /** Retries, because the previous request keeps its slot for a moment after its response. */
    private static RawConnection beginBackup(RealServer server) throws Exception {
        while (true) {
            RawConnection client = new RawConnection(server.http.port());
            String statusLine = client.send(GET).read(12);
            if (statusLine.endsWith("200")) {
                return client;
            }
            client.close();
            assertThat(statusLine).endsWith("429");
            Thread.sleep(20);
        }
    }

    /** Run by the test of the server's thresholds. */
    public static void clientsThatVanishOrStallGiveUpTheirSlot(Path data, Tuning tuning) throws Exception {
        Tuning oneSlot = tuning.with(RUNNING_BACKUPS, 1);
        try (Tuning.Scope all = oneSlot.install();
                RealServer server = new RealServer(data)) {
            attach(server, LARGE_BYTES);

            try (RawConnection vanishing = new RawConnection(server.http.port())) {
                assertThat(vanishing.send(GET).read(12)).endsWith("200");
                assertThat(status(server)).isEqualTo(429);
                assertThat(server.execute("INSERT INTO c DOCUMENTS ({'_id': 1})")
                                .statusCode())
                        .isEqualTo(200);
            }
            awaitFreeSlot(server);
            try (Tuning.Scope scope = oneSlot.with(BACKUP_STALL_MS, 300).install();
                    RawConnection stalled = beginBackup(server)) {
                awaitFreeSlot(server);
            }
        }
    }

    @Test
    void a_failure_breaks_the_response_so_that_a_plain_client_notices() throws Exception {
        try (RealServer server = new RealServer(directory)) {
            Files.delete(server.database.directory().resolve("ditto_attachments/" + attach(server, 300_000)));
            assertThatThrownBy(() -> server.send("GET", PATH, RealServer.KEY, null))
                    .isInstanceOf(UncheckedIOException.class);
            assertThat(server.send("GET", PATH + "?scope=all", RealServer.KEY, null)
                            .statusCode())
                    .isEqualTo(400);
        }
    }

    @Test
    @Tag("slow")
    void a_server_stops_while_a_client_stalls() throws Exception {
        RealServer server = new RealServer(directory);
        try (RawConnection stalled = new RawConnection(server.http.port())) {
            try (server) {
                attach(server, LARGE_BYTES);
                assertThat(stalled.send(GET).read(12)).endsWith("200");
            }
            new RealServer(directory).close();
        }
    }
}
