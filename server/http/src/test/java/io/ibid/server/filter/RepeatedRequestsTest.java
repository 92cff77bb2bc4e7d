package io.ibid.server.filter;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.threshold.Tuning;
import io.ibid.server.RealServer;
import io.ibid.server.threshold.ListenerThreshold;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

public class RepeatedRequestsTest {
    /** Inserts a document with a random id, and returns the status. */
    private static int insert(RealServer server, String key, String requestId) {
        HttpRequest request = HttpRequest.newBuilder(server.uri("/api/v5/store/execute"))
                .header("Authorization", "Bearer " + key)
                .header("Content-Type", "application/json")
                .header("X-Ibid-Request-Id", requestId)
                .POST(BodyPublishers.ofString("{\"statement\": \"INSERT INTO notes DOCUMENTS ({'a': 1})\"}"))
                .build();
        return server.client
                .sendAsync(request, BodyHandlers.discarding())
                .join()
                .statusCode();
    }

    @Test
    void a_repeated_id_is_rejected_until_newer_ones_displace_it(@TempDir Path folder) {
        repeatedIdsAreRejected(folder, Tuning.production());
    }

    @Test
    void the_id_of_a_write_outlasts_a_restart(@TempDir Path folder) {
        try (RealServer server = new RealServer(folder)) {
            assertThat(insert(server, RealServer.KEY, "a")).isEqualTo(200);
        }
        try (RealServer server = new RealServer(folder)) {
            assertThat(Stream.of("a", "b").map(id -> insert(server, RealServer.KEY, id)))
                    .containsExactly(409, 200);
            assertThat(server.execute("SELECT COUNT(*) AS n FROM notes").body()).contains("\"n\":2");
        }
    }

    public static void repeatedIdsAreRejected(Path folder, Tuning tuning) {
        try (Tuning.Scope scope =
                        tuning.with(ListenerThreshold.REMEMBERED_REQUEST_IDS, 2).install();
                RealServer server = new RealServer(folder)) {
            assertThat(Stream.of("a", "a", "b").map(id -> insert(server, RealServer.KEY, id)))
                    .containsExactly(200, 409, 200);
            assertThat(insert(server, "not a valid key at all", "c")).isEqualTo(401);

            assertThat(Stream.of("a", "c", "b", "a").map(id -> insert(server, RealServer.KEY, id)))
                    .containsExactly(409, 200, 409, 200);
            assertThat(server.execute("SELECT COUNT(*) AS n FROM notes").body()).contains("\"n\":4");
        }
    }
}
