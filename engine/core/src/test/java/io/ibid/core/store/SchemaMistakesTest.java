package io.ibid.core.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.value.Value;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Ordinary statements under a schema must neither remove nor hide data that they do not mention. */
final class SchemaMistakesTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            LIST          | [{'_id':'a'}] | array_delete(items, 'unknown')
            LIST REQUIRED | [{'_id':'a'}] | array_update(items, 'a', {'ok': true})
            LIST          | null          | array_move(items, 'a', NULL)
            COUNTER       | 30.5          | items + 15
            INTEGER       | 2.5           | items * 2
            INTEGER       | 2.5           | items
            ARRAY         | 'a,b'         | array_append(items, 'c')
            """)
    void a_computation_leaves_a_value_that_it_could_not_read(String type, String stored, String expression) {
        ListPeer peer = new ListPeer(1, type);
        peer.raw("INSERT INTO c DOCUMENTS ({'_id': 1, 'items': " + stored + "})");
        peer.set(expression);
        peer.set(expression + ", note = 'seen'");
        assertThat(peer.raw("SELECT [items, note] FROM c")).isEqualTo("[" + stored + ",'seen']");
        assertThatThrownBy(() -> peer.set(expression + ",\nnote = 7")).hasMessageContaining("line 2");
    }

    @Test
    void an_edited_element_of_an_array_keeps_its_undeclared_fields_if_its_id_is_unique() {
        ListPeer peer = new ListPeer(1, "ARRAY (_id STRING, n INTEGER)");
        peer.raw(
                "INSERT INTO c DOCUMENTS ({'_id': 1, 'items': [{'_id': 'a', 'x': 1}, {'_id': 'b', 'x': 2}, {'_id': 'b', 'x': 3}]})");
        assertThatThrownBy(() -> peer.set("[{'_id': 'b', 'n': 8}, {'_id': 'a', 'n': 7}]"))
                .hasMessageContaining("would drop items[1].x");
        peer.set("[{'_id': 'c', 'n': 8}, {'_id': 'a', 'n': 7}]");
        assertThat(peer.raw("SELECT items FROM c")).isEqualTo("[{'_id':'c','n':8},{'_id':'a','n':7,'x':1}]");
    }

    @Test
    void a_computation_from_an_absent_field_warns() {
        ListPeer peer = new ListPeer(1, "LIST").insert("[]");
        peer.run("UPDATE c SET note = note || '!'");
        assertThat(peer.warnings).containsExactly("SET note to MISSING changed nothing once");
    }

    @Test
    void unset_removes_a_hidden_value_and_a_computed_missing_removes_a_visible_one() {
        ListPeer peer = new ListPeer(1, "COUNTER");
        peer.raw("INSERT INTO c DOCUMENTS ({'_id': 1, 'items': 30, 'note': 'x'})");
        peer.run("UPDATE c SET note = missingif(note, 'x') UNSET items");
        assertThat(peer.raw("SELECT c FROM c")).isEqualTo("{'_id':1}");
    }

    @Test
    void a_required_map_stays_when_its_last_field_is_removed() {
        ListPeer peer = new ListPeer(1, "MAP (site MAP (city STRING)) REQUIRED").insert("{'site': {'city': 'Oslo'}}");
        peer.run("UPDATE c UNSET items.site.city");
        assertThat(peer.items()).isEqualTo("{}");
    }

    @Test
    void a_required_map_stays_when_two_peers_remove_its_last_fields() {
        ListPeer ann = new ListPeer(1, "MAP OF COUNTER REQUIRED").insert("{'ann': 1, 'ben': 1}");
        ListPeer ben = new ListPeer(2, "MAP OF COUNTER REQUIRED");
        ann.syncWith(ben);
        ann.run("UPDATE c UNSET items.ann");
        ben.run("UPDATE c UNSET items.ben");
        ann.syncWith(ben);
        assertThat(ann.items()).isEqualTo(ben.items()).isEqualTo("{}");
    }

    @Test
    void an_element_stays_when_two_peers_remove_the_last_fields_of_its_required_map() {
        String type = "LIST (votes MAP REQUIRED)";
        ListPeer ann = new ListPeer(1, type).insert("[{'_id': 'a', 'votes': {'ann': 1, 'ben': 1}}]");
        ListPeer ben = new ListPeer(2, type);
        ann.syncWith(ben);
        ann.set("array_update(items, 'a', {'votes': {'ben': 1}})");
        ben.set("array_update(items, 'a', {'votes': {'ann': 1}})");
        ann.syncWith(ben);
        assertThat(ann.items()).isEqualTo(ben.items()).isEqualTo("[{'_id':'a','votes':{}}]");
    }

    @Test
    void the_null_that_a_counter_in_an_element_has_replaced_does_not_return() {
        ListPeer peer = new ListPeer(1, "LIST (n COUNTER)").insert("[{'_id': 'a', 'n': null}]");
        peer.set("array_update(items, 'a', {'n': 2})");
        peer.set("[{'_id': 'a'}]");
        assertThat(peer.items()).isEqualTo("[{'_id':'a'}]");
    }

    @Test
    void a_count_with_a_forgotten_alias_deletes_nothing() {
        ListPeer peer = new ListPeer(1, "LIST").insert("[]");
        assertThatThrownBy(() -> peer.run("DELETE FROM c WHERE (SELECT COUNT(*) FROM jobs j WHERE j._id = note) = 0"))
                .hasMessageContaining("no document of jobs has the field note");
        assertThat(peer.items()).isEqualTo("[]");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            c WHERE ntoe = 1                 | did you mean note?
            cc                               | the collection cc is not declared
            """)
    void a_schema_mistake_in_a_subscription_only_warns(String from, String warning) {
        StatementOptions declared = new ListPeer(1, "LIST").options;
        SubscriptionQuery query = subscription(from, declared);
        assertThat(query.warnings()).singleElement().asString().contains(warning);
        assertThat(query.canonicalText())
                .isEqualTo(subscription(from, StatementOptions.FLEXIBLE).canonicalText());
        assertThat(subscription("c WHERE note = 'x'", declared).warnings()).isEmpty();
    }

    @Test
    void a_subscription_may_ask_only_whether_a_list_is_there() {
        StatementOptions declared = new ListPeer(1, "LIST").options;
        assertThatThrownBy(() -> subscription("c WHERE ntoe = 1 OR array_contains(items, 1)", declared))
                .hasMessageContaining("sees the LIST items as its stored map");
        assertThat(subscription("c WHERE items IS NOT MISSING", declared).warnings())
                .isEmpty();
    }

    private static SubscriptionQuery subscription(String from, StatementOptions options) {
        return SubscriptionQuery.prepare("SELECT * FROM " + from, options, Value.Struct.EMPTY);
    }
}
