package io.ibid.core.store;

import static io.ibid.core.store.TestStore.CARS;
import static io.ibid.core.store.TestStore.id;
import static io.ibid.core.store.TestStore.increment;
import static io.ibid.core.store.TestStore.set;
import static io.ibid.core.store.TestStore.struct;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.Known;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.Target.Conflict;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.decision.WriteSettings;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** INSERT with its policies, and INITIAL. */
class InsertTest {

    private final TestStore store = new TestStore(1);

    @AfterEach
    void close() {
        store.close();
    }

    private static DocumentId insert(Transaction tx, String json, Conflict policy) {
        return tx.insert(CARS, struct(json), Typing.FLEXIBLE, policy, false);
    }

    private static DocumentId initial(Transaction tx, String json) {
        return tx.insert(CARS, struct(json), Typing.FLEXIBLE, Conflict.NOTHING, true);
    }

    private static void refused(Runnable write, ErrorCode code, String message) {
        assertThatThrownBy(write::run)
                .isInstanceOf(IbidException.class)
                .hasMessage(message)
                .extracting(e -> ((IbidException) e).code())
                .isEqualTo(code);
    }

    @Test
    void an_id_that_exists_is_an_error_unless_a_policy_says_otherwise() {
        store.upsert("{\"_id\":\"x\",\"a\":1}");
        refused(
                () -> store.transact(tx -> insert(tx, "{\"_id\":\"x\",\"a\":2}", Conflict.FAIL)),
                ErrorCode.QUERY_EVALUATION,
                "Identifier conflict on document \"x\": using FAIL conflict policy");
        assertThat(store.read("x")).isEqualTo("{\"_id\":\"x\",\"a\":1}");
    }

    @Test
    void do_nothing_leaves_an_existing_document_alone() {
        store.upsert("{\"_id\":\"x\",\"a\":1}");
        store.transact(tx -> assertThat(insert(tx, "{\"_id\":\"x\",\"a\":2}", Conflict.NOTHING))
                .isNull());
        assertThat(store.store.head().commitId()).isEqualTo(1);
        assertThat(store.read("x")).isEqualTo("{\"_id\":\"x\",\"a\":1}");
    }

    @Test
    void do_update_writes_every_supplied_field_even_when_equal() {
        store.upsert("{\"_id\":\"x\",\"a\":1,\"b\":2}");
        assertThat(store.upsert("{\"_id\":\"x\",\"a\":1}")).isEqualTo(2);
        assertThat(store.read("x")).isEqualTo("{\"_id\":\"x\",\"a\":1,\"b\":2}");
        assertThat(store.record("x").document().arrivals().size()).isEqualTo(2);
    }

    @Test
    void local_diff_writes_only_what_differs() {
        store.upsert("{\"_id\":\"x\",\"a\":1,\"b\":2,\"m\":{\"p\":1,\"q\":[1]},\"e\":{}}");
        String same = "{\"_id\":\"x\",\"a\":1,\"m\":{\"q\":[1]},\"e\":{}}";
        store.transact(
                tx -> assertThat(insert(tx, same, Conflict.UPDATE_LOCAL_DIFF)).isNull());
        assertThat(store.store.head().commitId()).isEqualTo(1);
        // 1 and 1.0 are equal numbers, but not the same content.
        store.transact(tx -> assertThat(insert(
                        tx, "{\"_id\":\"x\",\"a\":1.0,\"b\":2,\"m\":{\"p\":5,\"q\":[1]}}", Conflict.UPDATE_LOCAL_DIFF))
                .isEqualTo(id("x")));
        assertThat(store.read("x")).isEqualTo("{\"_id\":\"x\",\"a\":1.0,\"b\":2,\"e\":{},\"m\":{\"p\":5,\"q\":[1]}}");
        Delta delta = store.record("x").document().extract(new Known.ByCommit(1));
        assertThat(delta.slots().size()).as("a and m.p").isEqualTo(2);
    }

    @Test
    void an_upsert_keeps_a_float_that_equals_the_given_integer() {
        String stored = "{\"_id\":\"x\",\"a\":10.0,\"m\":{\"p\":[1.0,{\"q\":2.0},3]}}";
        String savedByJavaScript = stored.replace(".0", "");
        store.upsert(stored);
        store.transact(tx -> assertThat(insert(tx, savedByJavaScript, Conflict.UPDATE_LOCAL_DIFF))
                .isNull());
        store.upsert(savedByJavaScript);
        assertThat(store.read("x")).isEqualTo(stored);

        store.update("x", set("a", "10"));
        assertThat(store.read("x")).contains("\"a\":10,");
    }

    @Test
    void an_upsert_writes_an_integer_that_only_resembles_the_stored_float() {
        store.upsert("{\"_id\":\"x\",\"a\":-0.0,\"b\":9007199254740992.0,\"c\":2.5}");
        String given = "{\"_id\":\"x\",\"a\":0,\"b\":9007199254740993,\"c\":2}";
        store.upsert(given);
        assertThat(store.read("x")).isEqualTo(given);
    }

    @Test
    void local_diff_compares_with_what_is_seen_not_with_what_is_hidden() {
        store.upsert("{\"_id\":\"x\",\"m\":{\"p\":1}}");
        store.update("x", set("m", "7"));
        store.transact(tx -> assertThat(insert(tx, "{\"_id\":\"x\",\"m\":{\"p\":1}}", Conflict.UPDATE_LOCAL_DIFF))
                .isNotNull());
        assertThat(store.read("x")).isEqualTo("{\"_id\":\"x\",\"m\":{\"p\":1}}");
        TreeMap<Path, FieldType> counter = new TreeMap<>();
        counter.put(Path.of("n"), FieldType.COUNTER);
        store.update("x", increment("n", 5));
        store.transact(tx -> assertThat(tx.insert(
                        CARS,
                        struct("{\"_id\":\"x\",\"n\":5}"),
                        new Typing(counter, true),
                        Conflict.UPDATE_LOCAL_DIFF,
                        false))
                .isNull());
    }

    @Test
    void a_document_without_an_id_gets_one() {
        List<DocumentId> ids = new ArrayList<>();
        store.transact(tx -> {
            ids.add(insert(tx, "{\"a\":1}", Conflict.FAIL));
            ids.add(insert(tx, "{\"a\":2}", Conflict.FAIL));
        });
        assertThat(ids.get(0)).isNotEqualTo(ids.get(1));
        assertThat(((Value.Text) ids.get(0).value()).value())
                .matches("[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}");
        assertThat(store.scan(CARS)).hasSize(2);
    }

    @Test
    void an_id_must_have_a_canonical_form() {
        store.upsert("{\"_id\":{\"b\":1,\"a\":[true]},\"v\":1}");
        store.upsert("{\"_id\":{\"a\":[true],\"b\":1},\"v\":2}");
        assertThat(store.scan(CARS)).containsExactly("{\"_id\":{\"a\":[true],\"b\":1},\"v\":2}");
        refused(
                () -> store.upsert("{\"_id\":1.5}"),
                ErrorCode.STORE_DOCUMENT_ID,
                "Floats are not supported in document IDs");
        refused(() -> store.upsert("{\"_id\":null}"), ErrorCode.STORE_DOCUMENT_ID, "Null document ID not allowed");
    }

    @Test
    void an_insert_over_a_hidden_husk_starts_afresh() {
        try (TestStore other = new TestStore(2)) {
            store.settings = new WriteSettings(new ReadSettings(true), 262_144, 5_242_880);
            store.upsert("{\"_id\":\"x\",\"a\":1,\"b\":2}");
            TestUnit.pull(other, store);
            other.update("x", set("a", "7"));
            store.delete("x");
            TestUnit.pull(store, other);
            assertThat(store.read("x")).as("hidden husk").isNull();
            assertThat(store.scan(CARS)).isEmpty();
            store.transact(tx -> insert(tx, "{\"_id\":\"x\",\"c\":4}", Conflict.FAIL));
            assertThat(store.read("x")).isEqualTo("{\"_id\":\"x\",\"c\":4}");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            FAIL              | {"_id":"x","m":{"a":1,"b":2}} | {"_id":"x","c":8,"m":{"a":1,"b":2}}
            NOTHING           | {"_id":"x","m":{"a":1,"b":2}} | {"_id":"x","c":8,"m":{"a":7,"b":2}}
            NOTHING           | {"_id":"x","c":{"d":1}}       | {"_id":"x","c":8,"m":{"a":7}}
            UPDATE            | {"_id":"x","m":{"a":1}}       | {"_id":"x","c":8,"m":{"a":1}}
            UPDATE_LOCAL_DIFF | {"_id":"x","m":{"a":7}}       | {"_id":"x","c":8,"m":{"a":7}}
            """)
    void every_insert_revives_a_shown_husk_but_no_update_does(Conflict policy, String given, String expected) {
        try (TestStore other = new TestStore(2)) {
            store.upsert("{\"_id\":\"x\",\"m\":{\"a\":0,\"b\":0}}");
            TestUnit.pull(other, store);
            other.update("x", set("m.a", "7"));
            store.delete("x");
            TestUnit.pull(store, other);
            store.update("x", set("c", "8"));
            assertThat(store.record("x").document().exists()).isFalse();

            store.transact(tx -> assertThat(insert(tx, given, policy)).isEqualTo(id("x")));
            TestUnit.pull(other, store);

            assertThat(other.record("x").document().exists()).isTrue();
            assertThat(other.read("x")).isEqualTo(expected);
        }
    }

    // ---- INITIAL

    @Test
    void an_initial_document_is_written_only_for_an_unknown_id() {
        store.transact(tx -> assertThat(initial(tx, "{\"_id\":\"x\",\"a\":1}")).isEqualTo(id("x")));
        assertThat(store.read("x")).isEqualTo("{\"_id\":\"x\",\"a\":1}");
        store.transact(tx -> assertThat(initial(tx, "{\"_id\":\"x\",\"a\":1}")).isNull());
        store.transact(tx -> assertThat(initial(tx, "{\"_id\":\"x\",\"a\":2}")).isNull());
        assertThat(store.store.head().commitId()).isEqualTo(1);
        store.delete("x");
        store.transact(tx -> assertThat(initial(tx, "{\"_id\":\"x\",\"a\":2}")).isNull());
        assertThat(store.read("x")).isNull();
    }

    @Test
    void an_evicted_initial_document_is_written_again_with_its_old_event() {
        store.transact(tx -> initial(tx, "{\"_id\":\"x\",\"a\":1}"));
        var initialEvent = store.record("x").vv();
        store.update("x", set("a", "2"));
        var evicted = store.record("x").vv();
        store.evict("x");
        store.transact(tx -> assertThat(initial(tx, "{\"_id\":\"x\",\"a\":1}")).isNotNull());
        assertThat(store.read("x")).isEqualTo("{\"_id\":\"x\",\"a\":1}");
        assertThat(store.record("x").vv()).isEqualTo(initialEvent);
        store.update("x", set("a", "3"));
        assertThat(evicted.isAtMost(store.record("x").vv()))
                .as("vouches for the evicted update")
                .isFalse();
    }

    @Test
    void the_same_initial_document_on_two_stores_is_one_event() {
        try (TestStore other = new TestStore(2)) {
            store.transact(tx -> initial(tx, "{\"_id\":\"x\",\"a\":1,\"m\":{\"k\":2}}"));
            other.transact(tx -> initial(tx, "{\"_id\":\"x\",\"a\":1,\"m\":{\"k\":2}}"));
            assertThat(store.record("x").vv()).isEqualTo(other.record("x").vv());
        }
    }

    @Test
    void a_write_behind_an_initial_insert_in_one_transaction_is_an_event_of_its_own() {
        store.transact(tx -> {
            initial(tx, "{\"_id\":\"x\",\"a\":1}");
            tx.update(CARS, id("x"), List.of(set("a", "2")), Typing.FLEXIBLE);
        });
        assertThat(store.record("x").vv().size()).isEqualTo(2);
        assertThat(store.read("x")).isEqualTo("{\"_id\":\"x\",\"a\":2}");
    }
}
