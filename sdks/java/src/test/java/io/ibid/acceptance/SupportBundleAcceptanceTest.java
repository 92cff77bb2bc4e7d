package io.ibid.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoAttachment;
import io.ibid.DittoAttachmentToken;
import io.ibid.DittoQueryResultItem;
import io.ibid.DittoTransaction;
import io.ibid.core.value.Json;
import io.ibid.testkit.Command;
import io.ibid.testkit.Wait;
import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SupportBundleAcceptanceTest extends OneInstance {
    private static final String REQUEST = "EXECUTE FUNCTION system_request_support_bundle()";

    private String request() {
        return ditto.store.execute(REQUEST).getItems().getFirst().getJsonString();
    }

    private static List<String> listed(Ditto ditto) {
        return ditto
                .store
                .execute("SELECT * FROM COLLECTION system:support_bundles (file ATTACHMENT)")
                .getItems()
                .stream()
                .map(DittoQueryResultItem::getJsonString)
                .toList();
    }

    @Test
    void a_bundle_holds_diagnostics_without_documents() throws Exception {
        Peers.insert(ditto, "cars", Map.of("_id", "c1", "owner", "a private name"));
        ditto.store.execute("CREATE INDEX by_owner ON cars (owner)");
        ditto.store.execute("ALTER SYSTEM SET dql_strict_mode = true");
        DittoQueryResultItem row = Peers.await(ditto.getStore()
                        .executeRaw(
                                "execute function SYSTEM_REQUEST_SUPPORT_BUNDLE({'metadata': {'ticket': :ticket}})",
                                Map.of("ticket", "T-7")))
                .getItems()
                .getFirst();
        assertThat(row.getJsonString())
                .contains(
                        "\"reason\":\"USER_INITIATED\"",
                        "\"metadata\":{\"ticket\":\"T-7\"}",
                        "\"pk\":",
                        "\"created_at\":");
        assertThat(listed(ditto)).containsExactly(row.getJsonString());
        assertThat(ditto.store.collectionNames()).containsExactly("cars");

        ditto.close();
        Path files = unpacked(peers.open("a"), row.getValue().get("file").asAttachmentToken());
        assertThat(files.resolve("config_snapshot.json")).content().contains("\"dql_strict_mode\":true", "\"shop\"");
        assertThat(files.resolve("indexes.json")).content().contains("by_owner");
        byte[] logs = Files.readAllBytes(files.resolve("logs.jsonl.gz"));
        assertThat(new String(new GZIPInputStream(new ByteArrayInputStream(logs)).readAllBytes(), UTF_8))
                .contains("is open");
        try (Stream<Path> all = Files.list(files)) {
            for (Path file : all.filter(it -> it.toString().endsWith(".json")).toList()) {
                assertThat(Json.write(Json.parse(Files.readString(file)))).doesNotContain("a private name");
            }
        }
    }

    /** Unpacks with the system's tar, which also verifies the headers. */
    private Path unpacked(Ditto holder, DittoAttachmentToken token) throws Exception {
        Path archive = directory.resolve("bundle.tar");
        try (DittoAttachment bundle = Peers.await(holder.getStore().fetchAttachment(token))
                .asCompleted()
                .getAttachment()) {
            bundle.copyToPath(archive.toString());
        }
        Path files = Files.createDirectory(directory.resolve("unpacked"));
        assertThat(Command.of("tar", "-xf", archive, "-C", files).output()).isEmpty();
        return files;
    }

    @Test
    void the_limits_of_bundles_hold_across_a_restart() {
        ditto.store.execute("ALTER SYSTEM SET support_bundle_retention_limit = 2");
        List<String> requested = List.of(request(), request(), request());
        ditto.close();
        ditto = peers.open("a");
        assertThat(listed(ditto)).containsExactlyInAnyOrderElementsOf(requested.subList(1, 3));
        assertThatThrownBy(this::request).hasMessageContaining("support bundle request rate exceeded");
        ditto.store.execute("ALTER SYSTEM SET support_bundle_request_rate = 4");
        request();
        assertThat(listed(ditto)).hasSize(3);
        ditto.store.execute("ALTER SYSTEM SET support_bundle_request_rate = 0");
        assertThatThrownBy(this::request).hasMessageContaining("turns bundles off");
    }

    @Test
    void a_bad_call_is_refused_with_its_cause() {
        Map.of(
                        "EXECUTE system_request_support_bundle()",
                        "expected FUNCTION",
                        "EXECUTE FUNCTION system_request_bundle()",
                        "EXECUTE FUNCTION knows only system_request_support_bundle",
                        "EXECUTE FUNCTION system_request_support_bundle({}, {})",
                        "at most one argument",
                        "EXECUTE FUNCTION system_request_support_bundle({'ticket': 'T-7'})",
                        "takes no argument, or",
                        "EXECUTE FUNCTION system_request_support_bundle({'metadata': {'n': 1}})",
                        "every value is a string",
                        "EXPLAIN " + REQUEST,
                        "a statement that EXPLAIN can show")
                .forEach((statement, cause) ->
                        assertThatThrownBy(() -> ditto.store.execute(statement)).hasMessageContaining(cause));
        assertThatThrownBy(() -> ditto.store.registerObserver(REQUEST, result -> {}))
                .hasMessageContaining("EXECUTE FUNCTION cannot be observed");
        assertThatThrownBy(() -> Peers.await(ditto.getStore()
                        .transaction(tx -> tx.execute(REQUEST).thenApply(DittoTransaction.Result::commit))))
                .hasMessageContaining("cannot be executed in a transaction");
        assertThat(listed(ditto)).isEmpty();
    }

    @Test
    @Tag("long") // both requests must begin within the timeout of a second
    void a_second_request_is_refused_and_one_that_takes_too_long_is_discarded() throws Exception {
        ditto.store.execute("ALTER SYSTEM SET support_bundle_request_timeout = 1");
        // While this transaction holds the write lock, no bundle can be stored.
        CompletableFuture<DittoTransaction.Result<Void>> release = new CompletableFuture<>();
        ditto.getStore().transaction(tx -> release);
        CompletableFuture<Void> first = ditto.getStore().execute(REQUEST).toCompletableFuture();
        CompletableFuture<Void> second = ditto.getStore().execute(REQUEST).toCompletableFuture();
        Wait.until(() -> first.isDone() || second.isDone());
        Thread.sleep(1_100);
        release.complete(DittoTransaction.Result.rollback());

        assertThat(Stream.of(first, second)
                        .map(stage ->
                                stage.handle((none, e) -> String.valueOf(e)).join()))
                .anyMatch(failure -> failure.contains("already being built"))
                .anyMatch(failure -> failure.contains("support_bundle_request_timeout"));
        assertThat(listed(ditto)).isEmpty();
    }

    @Test
    void bundles_do_not_sync_even_to_a_peer_that_subscribes() throws Exception {
        request();
        Peers.insert(ditto, "cars", Map.of("_id", "c1"));
        Ditto other = peers.open("b");
        other.sync.registerSubscription("SELECT * FROM __support_bundles");
        other.sync.registerSubscription("SELECT * FROM cars");
        Peers.connect(ditto, other);
        ditto.sync.start();
        other.sync.start();
        Wait.until(() -> Peers.count(other, "cars") == 1);
        assertThat(Peers.count(other, "__support_bundles")).isZero();
    }
}
