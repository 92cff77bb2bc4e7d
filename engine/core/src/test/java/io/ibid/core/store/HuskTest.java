package io.ibid.core.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.query.Schemas;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.WriteCheckedTarget;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.store.decision.WriteSettings;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Under the default settings, order 1 is deleted while another peer edits its note. Orders 2 and 3 exist. */
class HuskTest {
    private static final String HUSKS = "/*+ {\"#husks\": true} */ ";

    private final SearchedStore here = peer(1);
    private final SearchedStore other = peer(2);

    HuskTest() {
        here.index("by_note", IndexShape.Kind.ORDERED, "note");
        run(here, "INSERT INTO c DOCUMENTS ({'_id': 1, 'n': 1, 'note': 'a'}), ({'_id': 2, 'n': 2, 'note': 'b'})");
        run(here, "INSERT INTO c DOCUMENTS ({'_id': 3, 'n': 3, 'note': 'c'})");
        sync();
        run(here, "DELETE FROM c WHERE _id = 1");
        run(other, "UPDATE c SET note = 'b' WHERE _id = 1");
        sync();
    }

    @AfterEach
    void close() {
        here.close();
        other.close();
    }

    private static SearchedStore peer(int device) {
        SearchedStore peer = new SearchedStore(device);
        peer.store.settings = new WriteSettings(
                new ReadSettings(Catalogue.HIDE_HUSKED_DOCUMENTS.standard().equals(Value.TRUE)), 1 << 20, 1 << 20);
        return peer;
    }

    private static List<String> run(SearchedStore peer, String statement) {
        return peer.run(statement, Value.NULL);
    }

    private void sync() {
        TestUnit.pull(other.store, here.store);
        TestUnit.pull(here.store, other.store);
    }

    private List<String> husks() {
        return run(here, HUSKS + "SELECT * FROM c");
    }

    @Test
    void no_query_shows_the_order() {
        for (SearchedStore peer : List.of(here, other)) {
            assertThat(run(peer, "SELECT _id FROM c WHERE note = 'b'")).containsExactly("{\"_id\":2}");
            assertThat(run(peer, "SELECT COUNT(*) AS n FROM c")).containsExactly("{\"n\":2}");
            assertThat(run(peer, "UPDATE c SET n = 0 WHERE _id = 1")).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"DELETE", "EVICT"})
    void a_checked_removal_finds_the_husk_through_a_search_index(String removal) {
        here.index("words", IndexShape.Kind.FULLTEXT, "note");
        assertThat(run(here, removal + " FROM c WHERE NOT (NOT MATCH(note, 'b'))"))
                .containsExactlyInAnyOrder("1", "2");
        assertThat(husks()).isEmpty();
    }

    @Test
    void the_directive_shows_the_edit() {
        assertThat(husks()).containsExactly("{\"_id\":1,\"note\":\"b\"}");
        assertThat(run(here, HUSKS + "SELECT COUNT(*) AS n FROM c")).containsExactly("{\"n\":1}");
        assertThat(run(here, HUSKS + "SELECT _id FROM c WHERE note = 'b'")).containsExactly("{\"_id\":1}");
        assertThat(run(here, HUSKS + "SELECT _id FROM c WHERE _id IN (1, 2)")).containsExactly("{\"_id\":1}");
    }

    @Test
    void the_directive_shows_a_husk_without_its_required_fields() {
        here.options = here.options.withSchema(Schemas.parse("COLLECTION c (n INTEGER REQUIRED, note STRING)"));
        assertThat(husks()).containsExactly("{\"_id\":1,\"note\":\"b\"}");
        assertThat(run(here, HUSKS + "SELECT COUNT(*) AS n FROM c")).containsExactly("{\"n\":1}");
    }

    @Test
    void the_directive_shows_no_unreadable_husk() {
        here.permitted = id -> !id.equals(DocumentId.of(Value.of(1)));
        assertThat(husks()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DELETE FROM c",
                "EVICT FROM c",
                "UPDATE c SET n = 1",
                "SELECT * FROM c WHERE _id IN (SELECT _id FROM d)"
            })
    void only_a_plain_select_takes_the_directive(String statement) {
        assertThatThrownBy(() -> run(here, HUSKS + statement)).hasMessageContaining("#husks needs a SELECT");
    }

    @Test
    void a_subscription_refuses_the_directive() {
        assertThatThrownBy(() -> SubscriptionQuery.prepare(
                        HUSKS + "SELECT * FROM c", StatementOptions.FLEXIBLE, Value.Struct.EMPTY))
                .hasMessageContaining("#husks");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DELETE FROM c WHERE _id = 1",
                "DELETE FROM c USE INDEX 'by_note' WHERE note = 'b'",
                "DELETE FROM c WHERE _id NOT IN (SELECT _id FROM c)",
                "DELETE FROM c",
                "EVICT FROM c WHERE _id = 1",
                "EVICT FROM c LIMIT 3"
            })
    void a_removal_finds_the_husk(String statement) {
        assertThat(run(here, statement)).contains("1");
        assertThat(husks()).isEmpty();
    }

    @Test
    void a_husk_takes_no_place_of_a_document() {
        assertThat(run(here, "DELETE FROM c ORDER BY n LIMIT 1 RETURNING n")).containsExactly("{\"n\":2}", "2");
        assertThat(run(here, "DELETE FROM c ORDER BY n OFFSET 1")).isEmpty();
    }

    @Test
    void returning_shows_no_husk() {
        assertThat(run(here, "DELETE FROM c WHERE _id = 1 RETURNING *")).containsExactly("1");
    }

    @Test
    void a_transaction_sees_that_it_has_removed_the_husk() {
        here.store.transact(transaction -> {
            String byNote = " FROM c USE INDEX 'by_note' WHERE note = 'b'";
            here.run(transaction, "UPDATE c SET note = 'b' WHERE _id = 3", Value.NULL);
            assertThat(here.run(transaction, "SELECT _id" + byNote, Value.NULL)).hasSize(2);
            assertThat(here.run(transaction, "DELETE" + byNote, Value.NULL)).containsExactly("1", "2", "3");
            assertThat(here.run(transaction, HUSKS + "SELECT * FROM c", Value.NULL))
                    .isEmpty();
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "DO NOTHING", "DO UPDATE", "DO UPDATE_LOCAL_DIFF"})
    void an_insert_creates_the_order_afresh(String policy) {
        run(
                here,
                "INSERT INTO c DOCUMENTS ({'_id': 1, 'n': 9})" + (policy.isEmpty() ? "" : " ON ID CONFLICT " + policy));
        sync();
        assertThat(run(other, "SELECT * FROM c WHERE _id = 1")).containsExactly("{\"_id\":1,\"n\":9}");
    }

    @Test
    void two_peers_that_insert_over_the_husk_keep_both_counts() {
        for (SearchedStore peer : List.of(here, other)) {
            run(
                    peer,
                    "INSERT INTO COLLECTION c (n COUNTER) DOCUMENTS ({'_id': 1, 'n': 100}) ON ID CONFLICT DO NOTHING");
            run(peer, "UPDATE c APPLY n INCREMENT BY -4 WHERE _id = 1");
        }
        sync();
        assertThat(run(here, "SELECT * FROM c WHERE _id = 1")).containsExactly("{\"_id\":1,\"n\":92}");
    }

    @Test
    void a_plain_number_over_the_husk_starts_the_counter_of_a_concurrent_insert() {
        run(here, "INSERT INTO COLLECTION c (n COUNTER) DOCUMENTS ({'_id': 1, 'n': 0})");
        other.store.advanceClock(1_000);
        run(other, "INSERT INTO c DOCUMENTS ({'_id': 1, 'n': 100})");
        sync();
        assertThat(run(here, "SELECT n FROM COLLECTION c (n COUNTER) WHERE _id = 1"))
                .containsExactly("{\"n\":100}");
    }

    @Test
    void an_upsert_of_differences_brings_back_no_fragment() {
        run(here, "DELETE FROM c WHERE _id = 2");
        run(other, "INSERT INTO c DOCUMENTS ({'_id': 2, 'n': 2, 'note': 'x'}) ON ID CONFLICT DO UPDATE_LOCAL_DIFF");
        sync();
        assertThat(run(other, "SELECT * FROM c WHERE _id = 2")).isEmpty();
        assertThat(husks()).contains("{\"_id\":2,\"note\":\"x\"}");
    }

    @Test
    void an_upsert_of_some_fields_brings_back_no_fragment() {
        run(here, "DELETE FROM c WHERE _id = 2");
        run(other, "INSERT INTO c DOCUMENTS ({'_id': 2, 'note': 'x'}) ON ID CONFLICT DO UPDATE");
        sync();
        assertThat(run(other, "SELECT * FROM c WHERE _id = 2")).isEmpty();
        assertThat(husks()).contains("{\"_id\":2,\"note\":\"x\"}");
    }

    @Test
    void an_upsert_of_all_fields_overrules_a_concurrent_deletion() {
        run(here, "DELETE FROM c WHERE _id = 2");
        run(other, "INSERT INTO c DOCUMENTS ({'_id': 2, 'n': 2, 'note': 'x'}) ON ID CONFLICT DO UPDATE");
        sync();
        assertThat(run(here, "SELECT * FROM c WHERE _id = 2")).containsExactly("{\"_id\":2,\"n\":2,\"note\":\"x\"}");
    }

    @Test
    void a_forbidden_husk_fails_no_deletion() {
        here.store.transact(transaction -> {
            Target checked = new WriteCheckedTarget(
                    transaction, (collection, id) -> !id.value().equals(Value.of(1)), "login", true);
            assertThat(here.run(checked, "DELETE FROM c", Value.NULL)).containsExactly("2", "3");
        });
        assertThat(husks()).hasSize(1);
    }
}
