package io.ibid.server.transfer;

import static io.ibid.server.threshold.ServerThreshold.HTTP_TRANSFERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.encryption.SealedFile;
import io.ibid.server.RealServer;
import io.ibid.server.api.ServedDatabase;
import io.ibid.server.http.Row;
import io.ibid.testkit.Wait;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The life cycle of imports and exports over HTTP. The real formats are tested with the command line, which provides
 * them.
 */
public final class TransferRoutesTest {
    /**
     * The only format of this module's tests. A transfer with the option {@code endless} runs until it is cancelled.
     */
    public static final class OneIdPerLine implements FileFormats {
        @Override
        public List<String> importFile(SealedFile file, Map<String, String> options, Transfer transfer) {
            try {
                for (String id : Files.readAllLines(file.path())) {
                    Value.Struct arguments =
                            Value.Struct.builder().put("id", Value.of(id)).build();
                    transfer.execute("INSERT INTO lines DOCUMENTS ({'_id': :id})", arguments)
                            .close();
                }
                failWhenCancelled(options, transfer);
                return List.of("imported");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private static void failWhenCancelled(Map<String, String> options, Transfer transfer) {
            if (options.containsKey("endless")) {
                CompletableFuture<Void> cancelled = new CompletableFuture<>();
                transfer.whenCancelled(() -> cancelled.complete(null));
                cancelled.join();
                throw new IbidException(ErrorCode.VALIDATION, "cancelled");
            }
        }

        @Override
        public void export(OutputStream out, Map<String, String> options, Transfer transfer) {
            failWhenCancelled(options, transfer);
            try (ServedDatabase.Outcome rows = transfer.execute("SELECT _id FROM lines", Value.Struct.EMPTY)) {
                for (Row row = rows.next(); row != null; row = rows.next()) {
                    out.write((Json.write(row.value().get("_id")) + "\n").getBytes(StandardCharsets.UTF_8));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Returns once the export has reported progress. */
    private static BufferedReader endlessExport(RealServer server, String key) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(server.uri("/api/v5/export?endless"))
                .header("Authorization", key)
                .header("Accept", "text/event-stream")
                .build();
        HttpResponse<InputStream> response = server.client.send(request, BodyHandlers.ofInputStream());
        BufferedReader events = new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8));
        assertThat(events.readLine()).startsWith("data: {\"progress\":");
        return events;
    }

    @Test
    @Tag("slow")
    void a_client_that_leaves_cancels_its_transfer(@TempDir Path folder) throws Exception {
        transfersAreBoundedAndFreed(folder, Tuning.production());
    }

    public static void transfersAreBoundedAndFreed(Path folder, Tuning tuning) throws Exception {
        try (Tuning.Scope scope = tuning.with(HTTP_TRANSFERS, 1).install();
                RealServer server = new RealServer(folder)) {
            try (BufferedReader events = endlessExport(server, RealServer.KEY)) {
                assertThat(server.call("GET", "/api/v5/export", null).statusCode())
                        .isEqualTo(429);
            }
            Wait.until(() -> server.call("GET", "/api/v5/export", null).statusCode() == 200);
        }
    }

    @Test
    @Tag("slow")
    void revoking_a_key_cancels_its_transfer(@TempDir Path folder) throws Exception {
        try (RealServer server = new RealServer(folder)) {
            String created = server.call("POST", "/api/v5/keys", "{'name': 'k', 'role': 'read'}")
                    .body();
            Value.Text key = (Value.Text) ((Value.Struct) Json.parse(created)).get("key");
            try (BufferedReader events = endlessExport(server, key.value())) {
                server.call("DELETE", "/api/v5/keys/k", null);
                assertThat(events.lines()
                                .filter(line -> !line.isEmpty())
                                .toList()
                                .getLast())
                        .contains("authentication/failed-to-authenticate", "was revoked");
            }
        }
    }
}
