package io.ibid.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.threshold.Tuning;
import io.ibid.server.TestServer;
import io.ibid.server.threshold.ServerThreshold;
import io.ibid.testkit.Wait;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ConcurrencyTest {
    @TempDir
    Path directory;

    @Test
    @Tag("slow")
    void hundreds_of_requests_at_once_get_their_own_answers() throws Exception {
        try (TestServer server = new TestServer(directory, TestServer.limits(Wait.LIMIT, 4, 1000))) {
            List<CompletableFuture<HttpResponse<String>>> answers = new ArrayList<>();
            for (int i = 0; i < 400; i++) {
                answers.add(server.client.sendAsync(server.post("INSERT id" + i).build(), BodyHandlers.ofString()));
            }
            for (int i = 0; i < answers.size(); i++) {
                HttpResponse<String> response = answers.get(i).get(Wait.LIMIT_SECONDS, TimeUnit.SECONDS);
                assertThat(response.statusCode()).isEqualTo(200);
                assertThat(response.body()).contains("[\"id" + i + "\"]");
            }
            assertThat(server.database.open).hasValue(0);
        }
    }

    @Test
    void a_request_beyond_the_queue_is_429_with_retry_after() throws Exception {
        try (TestServer server = new TestServer(directory, TestServer.limits(Wait.LIMIT, 1, 1))) {
            CompletableFuture<HttpResponse<String>> running =
                    server.client.sendAsync(server.post("HOLD").build(), BodyHandlers.ofString());
            assertThat(server.database.begun.await(Wait.LIMIT_SECONDS, TimeUnit.SECONDS))
                    .isTrue();
            List<CompletableFuture<HttpResponse<String>>> more = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                more.add(server.client.sendAsync(server.post("ROWS 0 0").build(), BodyHandlers.ofString()));
            }
            Wait.until(
                    "all requests but the queued one are answered",
                    () -> more.stream().filter(CompletableFuture::isDone).count() == 2);
            assertThat(server.client
                            .send(server.post("ROWS 0 0").build(), BodyHandlers.ofString())
                            .headers()
                            .firstValue("Retry-After"))
                    .contains("1");
            server.database.released.countDown();
            assertThat(running.get(Wait.LIMIT_SECONDS, TimeUnit.SECONDS).statusCode())
                    .isEqualTo(200);
            List<Integer> statuses = new ArrayList<>();
            for (CompletableFuture<HttpResponse<String>> answer : more) {
                statuses.add(answer.get(Wait.LIMIT_SECONDS, TimeUnit.SECONDS).statusCode());
            }
            assertThat(statuses).containsExactlyInAnyOrder(200, 429, 429);
        }
    }

    @Test
    @Tag("slow")
    void a_statement_that_times_out_in_the_queue_never_runs() throws Exception {
        try (TestServer server = new TestServer(directory, TestServer.limits(Wait.LIMIT, 1, 8))) {
            CompletableFuture<HttpResponse<String>> running =
                    server.client.sendAsync(server.post("HOLD").build(), BodyHandlers.ofString());
            assertThat(server.database.begun.await(Wait.LIMIT_SECONDS, TimeUnit.SECONDS))
                    .isTrue();
            try (Tuning.Scope impatient = Tuning.inForce()
                    .with(ServerThreshold.HTTP_REQUEST_TIMEOUT_MS, 600)
                    .install()) {
                assertThat(server.execute("INSERT a").statusCode()).isEqualTo(408);
            }
            assertThat(server.database.executed).hasValue(1);
            server.database.released.countDown();
            assertThat(running.get(Wait.LIMIT_SECONDS, TimeUnit.SECONDS).statusCode())
                    .isEqualTo(200);
        }
    }

    @Test
    void health_answers_while_every_thread_is_busy() throws Exception {
        try (TestServer server = new TestServer(directory, TestServer.limits(Wait.LIMIT, 2, 1))) {
            List<CompletableFuture<HttpResponse<String>>> busy = new ArrayList<>();
            for (int i = 0; i < 2; i++) {
                busy.add(server.client.sendAsync(server.post("HOLD").build(), BodyHandlers.ofString()));
            }
            assertThat(server.database.begun.await(Wait.LIMIT_SECONDS, TimeUnit.SECONDS))
                    .isTrue();
            assertThat(server.send(server.request("/health")).statusCode()).isEqualTo(200);
            assertThat(busy).noneMatch(CompletableFuture::isDone);
            server.database.released.countDown();
            for (CompletableFuture<HttpResponse<String>> answer : busy) {
                assertThat(answer.get(Wait.LIMIT_SECONDS, TimeUnit.SECONDS).statusCode())
                        .isEqualTo(200);
            }
        }
    }

    @Test
    @Tag("slow")
    void a_server_that_stops_asks_its_statements_to_end() throws Exception {
        TestServer server = new TestServer(directory, TestServer.limits(Wait.LIMIT, 2, 1));
        CompletableFuture<HttpResponse<String>> running =
                server.client.sendAsync(server.post("WAIT").build(), BodyHandlers.ofString());
        assertThat(server.database.begun.await(Wait.LIMIT_SECONDS, TimeUnit.SECONDS))
                .isTrue();

        server.close();
        assertThat(server.database.cancelled.getCount()).isZero();
        assertThat(running).succeedsWithin(Wait.LIMIT); // the answer is on its way when the server has ended
    }
}
