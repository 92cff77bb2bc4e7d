package io.ibid.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.DittoChangeListener;
import io.ibid.DittoClosedException;
import io.ibid.DittoConfig;
import io.ibid.DittoException;
import io.ibid.DittoFactory;
import io.ibid.DittoQueryResult;
import io.ibid.DittoQueryResultHandler;
import io.ibid.serialization.DittoCborSerializable;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class BadInputAcceptanceTest extends OneInstance {
    @Test
    void null_is_refused_at_the_call_by_name() {
        Map<String, ThrowingCallable> calls = Map.of(
                "query", () -> ditto.getStore().execute((String) null),
                "handler", () -> ditto.getStore().execute("SHOW ALL", (DittoQueryResultHandler<Integer>) null),
                "listener", () -> ditto.getStore().registerObserver("SELECT * FROM a", (DittoChangeListener) null),
                "function", () -> ditto.getStore().transaction(null),
                "transportConfig", () -> ditto.setTransportConfig(null),
                "deviceName", () -> ditto.setDeviceName(null),
                "metadata", () -> ditto.getPresence().setPeerMetadata((Map<String, ?>) null),
                "config", () -> DittoFactory.create(null),
                "databaseId", () -> new DittoConfig.Builder(null),
                "key", () -> DittoCborSerializable.buildDictionary().put(null, 1));
        calls.forEach((name, call) -> assertThatThrownBy(call)
                .as(name)
                .isInstanceOf(NullPointerException.class)
                .hasMessageContaining(name));
    }

    @Test
    void arguments_that_are_no_values_fail_with_their_code() {
        List<Map<String, ?>> bad = List.of(
                Map.of("a", new Object()),
                Map.of("a", BigInteger.TWO.pow(63)),
                Map.of("a", DittoCborSerializable.of(BigInteger.TWO.pow(70))),
                Map.of("a", Map.of(1, 2, "1", 3)));
        for (Map<String, ?> arguments : bad) {
            assertThatThrownBy(() -> Peers.await(ditto.getStore().execute("SELECT * FROM a WHERE x = :a", arguments)))
                    .as(arguments.toString())
                    .cause()
                    .isInstanceOfSatisfying(
                            DittoException.StoreException.class,
                            e -> assertThat(e.getCode()).isEqualTo("query/arguments-invalid"));
        }
        assertThatThrownBy(() -> Peers.await(ditto.getStore().execute("SELECT * FROM a", (Object) List.of(1))))
                .cause()
                .isInstanceOfSatisfying(
                        DittoException.StoreException.class,
                        e -> assertThat(e.getCode()).isEqualTo("query/arguments-invalid"));
    }

    record Order(String id, int n) {}

    @Test
    void a_record_can_be_the_arguments() throws Exception {
        Peers.await(
                ditto.getStore().execute("INSERT INTO orders DOCUMENTS ({'_id': :id, 'n': :n})", new Order("1", 7)));
        try (DittoQueryResult result = Peers.await(
                ditto.getStore().executeRaw("SELECT _id AS id, n FROM orders WHERE n = :n", new Order("", 7)))) {
            assertThat(result.getItems().getFirst().as(Order.class)).isEqualTo(new Order("1", 7));
        }
    }

    @Test
    void a_closed_result_refuses_access_only_to_its_items() {
        DittoQueryResult result = ditto.store.execute("SELECT * FROM a");
        result.close();
        result.close();
        assertThatThrownBy(result::getItems).isInstanceOf(DittoClosedException.class);
        assertThat(result.mutatedDocumentIds()).isEmpty();
    }

    @Test
    void documents_beyond_the_limit_are_refused_with_it() {
        assertThatThrownBy(() -> Peers.insert(ditto, "a", Map.of("_id", "1", "text", "x".repeat(6 << 20))))
                .isInstanceOf(DittoException.StoreException.class)
                .hasMessageContaining("5242880");
    }

    @Test
    void a_directory_that_cannot_be_made_is_named() throws Exception {
        Path file = Files.createFile(directory.resolve("file"));
        assertThatThrownBy(() -> DittoFactory.create(Peers.config("shop")
                        .persistenceDirectory(file.resolve("below"))
                        .build()))
                .isInstanceOf(DittoException.StoreException.class)
                .hasMessageContaining(file.toString());
    }

    @Test
    void the_exception_of_a_handler_fails_its_stage() {
        IllegalStateException own = new IllegalStateException("the handler's own");
        assertThatThrownBy(() -> Peers.await(ditto.getStore().execute("SELECT * FROM a", result -> {
                    throw own;
                })))
                .cause()
                .isSameAs(own);
    }
}
