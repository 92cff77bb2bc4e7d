package io.ibid.server.api;

import static io.ibid.server.threshold.ServerThreshold.HTTP_QUEUED_STATEMENTS;
import static io.ibid.server.threshold.ServerThreshold.HTTP_RUNNING_STATEMENTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Permissions;
import io.ibid.core.store.change.Issuer;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.ResourceShare;
import io.ibid.server.TestServer;
import io.ibid.testkit.Wait;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A write that only waits for its fsync counts as a waiting statement, so that one fsync can carry more writes than may
 * run at once.
 */
@Tag("slow")
class UndurableWritesTest {
    private final List<CompletableFuture<HttpResponse<String>>> responses = new ArrayList<>();

    @TempDir
    Path folder;

    private TestServer server(int running, int waiting) throws Exception {
        return new TestServer(
                folder,
                Tuning.production().with(HTTP_RUNNING_STATEMENTS, running).with(HTTP_QUEUED_STATEMENTS, waiting));
    }

    private void beginWrite(TestServer server) {
        responses.add(server.client.sendAsync(server.post("FSYNC").build(), BodyHandlers.ofString()));
    }

    private void endFsync(TestServer server) {
        server.database.released.countDown();
        assertThat(responses.stream().map(response -> response.join().statusCode()))
                .containsOnly(200);
    }

    @Test
    void writes_and_reads_run_while_earlier_writes_wait_for_their_fsync() throws Exception {
        try (TestServer server = server(1, 100)) {
            for (int i = 0; i < 20; i++) {
                beginWrite(server);
            }
            Wait.until(() -> server.database.executed.get() == 20);
            assertThat(server.send(server.post("ROWS 1 1")).statusCode()).isEqualTo(200);
            endFsync(server);
        }
    }

    @Test
    void a_write_is_rejected_while_too_many_await_their_fsync() throws Exception {
        try (TestServer server = server(1, 3)) {
            for (int i = 1; i <= 4; i++) {
                int count = i;
                beginWrite(server);
                Wait.until(() -> server.database.undurable.get() == count);
            }
            assertThat(server.send(server.post("FSYNC")).statusCode()).isEqualTo(429);
            endFsync(server);
            assertThat(server.send(server.post("FSYNC")).statusCode()).isEqualTo(200);
        }
    }

    @Test
    void a_real_database_reports_only_mutations() {
        AtomicInteger reports = new AtomicInteger();
        ResourceShare share = new ResourceShare() {
            @Override
            public void onAwaitingDurability() {
                reports.incrementAndGet();
            }
        };
        ExecuteOptions options = new ExecuteOptions(
                false,
                0,
                () -> false,
                ExecuteOptions.FLEXIBLE.caller(),
                Permissions.ALL,
                share,
                state -> {},
                Issuer.NONE);
        try (OpenDatabase database = OpenDatabase.open(DatabaseOptions.peer(null, "demo"))) {
            database.execute("SELECT * FROM c", Value.Struct.EMPTY, options).close();
            assertThat(reports).hasValue(0);
            database.execute("INSERT INTO c DOCUMENTS ({'_id': 1})", Value.Struct.EMPTY, options)
                    .close();
            assertThat(reports).hasValue(1);
        }
    }
}
