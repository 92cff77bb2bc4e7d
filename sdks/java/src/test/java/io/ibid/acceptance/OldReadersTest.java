package io.ibid.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoQueryResult;
import io.ibid.DittoTransaction;
import io.ibid.testkit.Command;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Read-only transactions that stay open while more is written than the heap holds. */
class OldReadersTest {
    private static final int ROUNDS = 100;
    private static final int DOCUMENTS = 13;

    @Test
    @Tag("long")
    void the_oldest_readers_fail_and_the_writer_never_does(@TempDir Path directory) throws Exception {
        Command.java(OldReadersTest.class, "-Xmx64m", "-XX:+ExitOnOutOfMemoryError", "-Dibid.store=sorted-files")
                .without("IBID_STORE")
                .arguments(directory)
                .output();
    }

    /** The other process. */
    public static void main(String[] arguments) throws Exception {
        try (Peers peers = new Peers(Path.of(arguments[0]))) {
            Ditto ditto = peers.open("a");
            CompletableFuture<DittoTransaction.Result<Integer>> end = new CompletableFuture<>();
            List<DittoTransaction> readers = new ArrayList<>();
            for (int round = 0; round < ROUNDS; round++) {
                overwrite(ditto, round);
                CompletableFuture<DittoTransaction> opened = new CompletableFuture<>();
                var unused = ditto.getStore().transaction("reader", true, transaction -> {
                    opened.complete(transaction);
                    return end;
                });
                readers.add(opened.join());
            }

            assertThatThrownBy(() -> count(readers.getFirst(), 0))
                    .hasMessageContaining("the snapshot of this read is too old");
            for (int round = ROUNDS - 12; round < ROUNDS; round++) {
                assertThat(count(readers.get(round), round)).isEqualTo(DOCUMENTS);
            }
            end.complete(DittoTransaction.Result.commit(0));
        }
    }

    private static void overwrite(Ditto ditto, int round) {
        List<Map<String, Object>> documents = IntStream.range(0, DOCUMENTS)
                .mapToObj(i -> Map.<String, Object>of("_id", "k" + i, "round", round, "text", "x".repeat(100_000)))
                .toList();
        ditto.store
                .execute(
                        "INSERT INTO c DOCUMENTS (:documents) ON ID CONFLICT DO UPDATE", Map.of("documents", documents))
                .close();
    }

    private static int count(DittoTransaction reader, int round) throws Exception {
        try (DittoQueryResult result = Peers.await(reader.executeRaw("SELECT _id FROM c WHERE round = " + round))) {
            return result.getItems().size();
        }
    }
}
