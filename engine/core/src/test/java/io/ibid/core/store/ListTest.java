package io.ibid.core.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.Statement;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.store.decision.IndexWork;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What statements write into a list, and how two peers' writes merge. */
@Tag("slow")
class ListTest {
    private static final String CHECKLIST =
            "LIST (text STRING CHECK (text != 'new'), ok BOOLEAN, n COUNTER, size INTEGER, photo ATTACHMENT, steps LIST)";
    private static final String ABC = "[{'_id': 'a'}, {'_id': 'b'}, {'_id': 'c'}]";

    private ListPeer one = new ListPeer(1, CHECKLIST);
    private ListPeer two = new ListPeer(2, CHECKLIST);

    private void declare(String type) {
        one = new ListPeer(1, type);
        two = new ListPeer(2, type);
    }

    /** Assigns the list on both peers, on the second one later, and returns the merged list. */
    private String concurrently(String first, String second) {
        one.syncWith(two);
        one.set(first);
        two.store.advanceClock(1_000);
        two.set(second);
        one.syncWith(two);
        assertThat(two.items()).isEqualTo(one.items());
        return one.items();
    }

    private void assertFails(String statement, String message) {
        String before = one.raw("SELECT items FROM c");
        assertThatThrownBy(() -> one.run(statement))
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                        IbidException.class,
                        failure -> assertThat(failure.code()).isEqualTo(ErrorCode.QUERY_EVALUATION));
        assertThat(one.raw("SELECT items FROM c")).isEqualTo(before);
    }

    @Test
    void an_assignment_writes_only_its_difference() {
        one.insert(ABC);
        assertThat(one.set(ABC)).isEmpty();
        assertThat(one.set("array_append(items, {'_id': 'd'})")).containsExactly("items.d.at", "items.d.value._id");
        assertThat(one.set("array_update(items, 'b', {'ok': true})")).containsExactly("items.b.value.ok");
        assertThat(one.set("[{'_id': 'd'}, {'_id': 'a'}, {'_id': 'b'}, {'_id': 'c'}]"))
                .containsExactly("items.b.value.ok", "items.d.moved");
        assertThat(one.set("array_delete(items, 'a')")).containsExactly("items.a.at", "items.a.value._id");
        assertThat(one.items()).isEqualTo("[{'_id':'d'},{'_id':'b'},{'_id':'c'}]");
        for (String idle : List.of(
                "array_move(items, 'x', NULL)",
                "array_move(items, 'd', 'x')",
                "array_move(items, 'd', 'b')",
                "array_move(items, 'd', 'd')",
                "array_update(items, 'x', {'ok': true})",
                "array_delete(items, NULL)")) {
            assertThat(one.set(idle)).as(idle).isEmpty();
        }
    }

    @Test
    void of_two_swapped_neighbours_the_named_one_moves() {
        one.insert(ABC);
        assertThat(one.set("array_move(items, 'a', 'c')")).containsExactly("items.a.moved");
        assertThat(one.set("array_move(items, 'a', 'b')")).containsExactly("items.a.moved");
        assertThat(one.set("array_update(array_move(items, 'b', NULL), 'b', {'size': 1.0})"))
                .containsExactly("items.b.moved", "items.b.value.size");
    }

    @Test
    void the_elements_of_one_statement_stay_together() {
        declare("LIST OF INTEGER");
        one.insert("[0, 0]");
        assertThat(concurrently("array_insert(items, 1, 1, 2, 3)", "array_insert(items, 1, 3, 4)"))
                .isIn("[0,1,2,3,3,4,0]", "[0,3,4,1,2,3,0]");
    }

    @Test
    void the_next_write_removes_what_an_edit_has_left_of_a_removed_element() {
        one.insert(ABC);
        concurrently("[{'_id': 'c'}]", "array_move(array_update(items, 'b', {'ok': true}), 'a', NULL)");
        assertThat(one.ids()).isEqualTo("c");
        assertThat(one.raw("SELECT items.b FROM c")).isEqualTo("{'value':{'ok':true}}");
        one.set("array_append(items, {'_id': 'b'})");
        assertThat(one.items()).isEqualTo("[{'_id':'c'},{'_id':'b'}]");
        assertThat(one.raw("SELECT items.a FROM c")).isEqualTo("MISSING");
    }

    @Test
    void a_list_stays_empty_when_two_peers_remove_its_last_elements() {
        one.raw(
                "INSERT INTO c DOCUMENTS ({'_id': 1, 'items': {'a': {'at': [0], 'value': {'_id': 'a'}}, 'b': {'at': [1], 'value': {'_id': 'b'}}}})");
        assertThat(concurrently("array_delete(items, 'a')", "array_delete(items, 'b')"))
                .isEqualTo("[]");
    }

    @Test
    void an_append_starts_an_absent_list() {
        one.run("INSERT INTO c DOCUMENTS ({'_id': 1})");
        assertThat(one.set("array_delete(items, 'a')")).isEmpty();
        concurrently("array_append(items, {'_id': 'a'})", "array_prepend({'_id': 'b'}, items)");
        assertThat(one.ids()).isIn("ab", "ba");
        assertThat(one.run("UPDATE c UNSET items RETURNING items")).isEqualTo("MISSING");
        two.set("array_append(items, {'_id': 'c'})");
        one.syncWith(two);
        assertThat(one.ids()).isEqualTo("c");
        assertThat(one.run("UPDATE c SET items = NULL RETURNING items")).isEqualTo("null");
        one.set("array_append(items, {'_id': 'd'})");
        assertThat(one.warnings).isEmpty();
        assertThat(one.ids()).isEqualTo("d");
    }

    @Test
    void an_upsert_writes_the_difference_too() {
        one.insert(ABC);
        String upsert = "INSERT INTO c DOCUMENTS ({'_id': 1, 'items': %s}) ON ID CONFLICT DO %s";
        assertThat(one.written(upsert.formatted(ABC, "UPDATE_LOCAL_DIFF"))).isEmpty();
        assertThat(one.written(upsert.formatted(ABC, "UPDATE"))).containsExactly("");
        assertThat(one.written(
                        upsert.formatted("[{'_id': 'c', 'n': 2}, {'_id': 'a'}, {'_id': 'b'}]", "UPDATE_LOCAL_DIFF")))
                .containsExactly("items.c.moved", "items.c.value.n");
        one.run(upsert.formatted("[]", "UPDATE"));
        assertThat(one.items()).isEqualTo("[]");
        one.run("DELETE FROM c WHERE _id = 1");
        assertThat(one.insert(ABC).ids()).isEqualTo("abc");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            UPDATE            | {'n': 10}            | restarted the COUNTER items.n
            UPDATE_LOCAL_DIFF | {'n': 11, 'l': [1]}  | removed elements of the LIST items.l and restarted the COUNTER items.n
            UPDATE            | {'l': null}          | removed elements of the LIST items.l
            UPDATE_LOCAL_DIFF | {'n': 10, 'l': [2, 1, 3]} |
            NOTHING           | {'n': 0, 'l': []}    |
            """)
    void an_upsert_warns_if_it_removes_an_element_or_restarts_a_counter(String policy, String value, String warning) {
        declare("MAP (n COUNTER, l LIST)");
        String upsert = "INSERT INTO c DOCUMENTS ({'_id': 1, 'items': %s}) ON ID CONFLICT DO " + policy;
        one.insert("{'n': 10, 'l': [1, 2]}").run(upsert.formatted(value));
        assertThat(one.warnings)
                .hasSize(warning == null ? 0 : 1)
                .allSatisfy(text -> assertThat(text).contains(warning + ",", "APPLY CHANGES FROM :read TO :edited"));
    }

    @Test
    void two_peers_that_put_one_value_add_one_element() {
        declare("LIST");
        one.insert("['new']");
        assertThat(concurrently("array_put(items, 'paid')", "array_put(items, 'paid', 'new')"))
                .isEqualTo("['new','paid']");
        concurrently("['new']", "['paid', 'new']");
        one.set("array_put(items, 'paid')");
        two.set("array_remove(array_put(items, 'paid'), 'new')");
        assertThat(concurrently("array_append(items, 'x')", "array_append(items, 'x')"))
                .isEqualTo("['paid','x','x']");
    }

    @ParameterizedTest
    @ValueSource(strings = {"LIST", "ARRAY"})
    void an_update_cannot_name_an_element_if_no_object_has_an_id(String kind) {
        declare(kind + " (id STRING, n INTEGER)");
        if (kind.equals("LIST")) {
            one.insertOldList("[{'id': 'x'}]");
        } else {
            one.insert("[{'id': 'x'}]");
        }
        for (String call : List.of(
                "array_update(items, 'x', {'n': 1})", "array_delete(items, 'x')", "array_move(items, 'x', NULL)")) {
            assertFails("UPDATE c SET items = " + call, "Give each element a string _id");
            assertFails(
                    "UPDATE c SET items = " + call.replace("items", "[{'id': 'x'}]"), "Give each element a string _id");
            assertThat(one.run("SELECT " + call + " FROM c")).isEqualTo("[{'id':'x'}]");
            assertThat(one.run("UPDATE c SET items = items WHERE " + call + " IS NOT NULL RETURNING " + call))
                    .isEqualTo("[{'id':'x'}]");
        }
    }

    @Test
    void a_schema_warns_of_a_list_whose_id_has_another_name() {
        assertThat(new ListPeer(1, "LIST (steps LIST (id STRING))")
                        .options
                        .schema()
                        .warning())
                .contains("c.items[].steps[].id");
        for (String type : List.of(CHECKLIST, "LIST (_id STRING, id INTEGER)", "ARRAY (id STRING)")) {
            assertThat(new ListPeer(1, type).options.schema().warning()).isNull();
        }
    }

    @Test
    void initial_lists_merge_without_duplicating_elements() {
        declare("LIST");
        ListPeer newer = new ListPeer(3, "LIST");
        String initial = "INSERT INTO c INITIAL DOCUMENTS ({'_id': 1, 'items': [1, 1, {'_id': 'a'}, %s]})";
        one.run(initial.formatted(2));
        two.run(initial.formatted(2));
        newer.run(initial.formatted(3));
        assertThat(one.document().vv()).isEqualTo(two.document().vv());
        one.syncWith(newer);
        assertThat(one.set("array_insert(items, 4, 0)")).hasSize(2);
        assertThat(one.items()).isIn("[1,1,{'_id':'a'},2,0,3]", "[1,1,{'_id':'a'},3,0,2]");
    }

    @Test
    void an_insert_between_equal_positions_moves_the_later_neighbours() {
        declare("LIST");
        one.raw(
                "INSERT INTO c DOCUMENTS ({'_id': 1, 'items': OBJECT k: {'at': [5], 'value': {'_id': k}} FOR k IN ['c', 'a', 'b'] END})");
        assertThat(one.set("array_insert(items, 1, {'_id': 'x'})"))
                .containsExactly("items", "items.b.moved", "items.c.moved", "items.x.at", "items.x.value._id");
        assertThat(one.ids()).isEqualTo("axbc");
    }

    @Test
    void counters_lists_and_attachments_inside_an_element_keep_their_types() {
        String token = Json.write(AttachmentToken.of(AttachmentId.ofContent(new byte[32], 3), 3, Value.Struct.EMPTY))
                .replace('"', '\'');
        one.insert("[{'_id': 'a', 'n': 10, 'steps': [1], 'photo': " + token + "}, {'_id': 'b'}]");
        String edit = "array_update(array_update(items, 'a', {'n': items[0].n + %d, 'steps': %s}), 'b', {'n': 1})";
        assertThat(concurrently(edit.formatted(1, "[0, 1]"), edit.formatted(2, "[1, 2]")))
                .isEqualTo("[{'_id':'a','n':13,'photo':" + token + ",'steps':[0,1,2]},{'_id':'b','n':2}]");
        assertThat(one.raw("SELECT ARRAY t.type FOR t IN field_types(c) END FROM c"))
                .isEqualTo("['COUNTER','ATTACHMENT','COUNTER']");
        one.set("[{'_id': 'a', 'n': NULL, 'steps': NULL, 'photo': NULL}]");
        assertThat(one.items()).isEqualTo("[{'_id':'a','n':null,'photo':null,'steps':null}]");
        assertThat(one.raw("SELECT field_types(c) FROM c")).isEqualTo("MISSING");
    }

    @Test
    void what_a_statement_does_not_see_stays_as_it_is() {
        one.insert(ABC);
        one.raw("""
                UPDATE c SET items.a.`value` = {'ok': 'yes', 'extra': 1, 'text': 'new'}, items.m1 = 7, items.m2 = {'at': 'x', 'value': {}},
                  items.m3 = {'at': [], 'value': {}}, items.m4 = {'at': [1]}, items.m5 = {'at': [1], 'value': {'_id': 'a'}},
                  items.m6 = {'at': [1], 'moved': [0.5], 'value': {}}, items.m7 = {'at': [9007199254740992], 'value': {}},
                  items.m8 = {'other': 1}, items.m9 = {'at': [1], 'value': 'no object'}""");
        assertThat(one.items()).isEqualTo("[{'_id':'a','text':'new'},{'_id':'b'},{'_id':'c'}]");
        assertThat(one.set("array_move(array_update(items, 'a', {'size': 1}), 'a', NULL)"))
                .containsExactly("items.a.moved", "items.a.value.size");
        assertThat(one.set("[]")).isNotEmpty().noneMatch(path -> path.startsWith("items.m"));
        one.set("[{'_id': 'm6'}, {'_id': 'm9'}, {'_id': 'm1'}]");
        assertThat(one.ids()).isEqualTo("m6m9m1");
    }

    @Test
    void a_register_inside_an_element_keeps_its_undeclared_fields() {
        declare("LIST (n INTEGER, spot REGISTER (x INTEGER))");
        one.raw("""
                INSERT INTO COLLECTION c (items LIST (spot REGISTER))
                DOCUMENTS ({'_id': 1, 'items': [{'_id': 'a', 'spot': {'x': 1, 'y': 1}}]})""");
        assertFails(
                "UPDATE c SET items = array_update(items, 'a', {'spot': {'x': 2}})", "cannot see items.a.value.spot.y");
        one.set("array_update(items, 'a', {'n': 2})");
        assertThat(one.raw("SELECT items.a.value.spot FROM c")).isEqualTo("{'x':1,'y':1}");
    }

    @Test
    void an_append_that_does_not_read_the_list_has_the_same_effect_as_one_that_does() {
        one.insert(ABC).set("array_move(items, 'a', NULL)");
        one.raw("UPDATE c SET items.remains.moved = [99999]");
        assertThat(one.set("array_append(items, {'_id': 'd'})"))
                .containsExactly("items.d.at", "items.d.value._id", "items.remains.moved");
        one.raw("UPDATE c SET items.hidden = {'at': [99999], 'value': 1}");
        one.set("array_append(items, {'_id': 'e'})");
        one.raw("UPDATE c SET items.e.moved = [9007199254740991]");
        one.set("array_append(items, {'_id': 'f'})");
        one.set("array_append(items, {'_id': repeat('g', array_length(items))})");
        assertThat(one.ids()).isEqualTo("bcadefgggggg");
        assertFails("UPDATE c SET items = array_append(items, {'ok': 1})", "items[7].ok");
    }

    @Test
    void assigning_a_wrong_value_to_a_list_fails() {
        one.insert(ABC);
        assertFails("UPDATE c SET items = 7", "array");
        assertFails("UPDATE c SET items = array_append(items, {'_id': 'b'})", "two elements with the _id \"b\"");
        assertFails("UPDATE c SET items = array_insert(items, 9, {})", "returned NULL");
        assertFails("UPDATE c SET items = array_update(items, 'a', 7)", "returned MISSING");
        assertFails("UPDATE c SET items = array_append(items, note)", "returned MISSING");
        one.options = StatementOptions.FLEXIBLE;
        assertFails("UPDATE COLLECTION c (items LIST) SET items = {}", "array");
        assertFails("UPDATE COLLECTION c (items LIST) SET items = NULL", "array");
        assertFails("UPDATE COLLECTION c (items LIST) UNSET items.a", "array_delete");
    }

    @Test
    void a_statement_without_the_declaration_writes_the_stored_list() {
        one.insert("[]");
        one.raw("UPDATE c SET items = array_append(items, {'_id': 'a'}, {'_id': 'b'})");
        assertThat(one.ids()).isEqualTo("ab");
        one.raw("UPDATE c SET items = array_move(items, 'b', 'a')");
        assertThat(one.ids()).isEqualTo("ba");
        one.raw("UPDATE c SET items = [{'_id': 'a'}, {'_id': 'c'}]");
        assertThat(one.ids()).isEqualTo("ac");
        assertThat(one.warnings).isEmpty();
        for (String policy : List.of("UPDATE", "UPDATE_LOCAL_DIFF")) {
            one.raw("INSERT INTO c DOCUMENTS ({'_id': 1, 'items': [{'_id': '%s'}]}) ON ID CONFLICT DO %s"
                    .formatted(policy, policy));
            assertThat(one.ids()).isEqualTo(policy);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "UPDATE c SET items = array_append(items, {'x': 1})",
                "UPDATE c SET items = [{'_id': NULL}]",
                "UPDATE c SET items = [{'_id': 7}]",
                "INSERT INTO c DOCUMENTS ({'_id': 2, 'items': [{'id': 'a'}]})",
                "INSERT INTO c INITIAL DOCUMENTS ({'_id': 2, 'items': [{}]})"
            })
    void an_object_without_a_string_id_is_not_added(String statement) {
        declare("LIST");
        one.insert(ABC);
        assertThatThrownBy(() -> one.run(statement)).hasMessageContainingAll("needs a string _id", "ARRAY");
        assertThat(one.ids()).isEqualTo("abc");
    }

    @Test
    void strict_mode_hides_no_list_behind_an_array() {
        one.insert(ABC);
        for (String statement : List.of(
                "UPDATE c SET items = [1]",
                "INSERT INTO c DOCUMENTS ({'_id': 1, 'items': []}) ON ID CONFLICT DO UPDATE")) {
            assertThatThrownBy(() -> one.run(StatementOptions.STRICT, statement))
                    .hasMessageContaining("items holds a list");
        }
        assertThatThrownBy(() -> one.run(StatementOptions.STRICT, "UPDATE c SET items = array_append(items, 1)"))
                .hasMessageContaining("LIST items");
        assertThat(one.ids()).isEqualTo("abc");
    }

    @Test
    void a_failed_function_inside_an_object_never_removes_a_nested_list() {
        declare("MAP (steps LIST, title STRING)");
        one.insert("{'steps': [{'_id': 'a'}]}");
        for (String object : List.of(
                "{'steps': array_insert(items.steps, 9, {})}",
                "object_set(items, 'steps', [])",
                "object_set({}, 'steps', array_update(items.steps, 'a', NULL))")) {
            assertFails("UPDATE c SET items = " + object, "LIST items.steps");
        }
        one.run("UPDATE c SET items = {'steps': array_update(items.steps, 'a', 7), 'title': upper(NULL)}");
        assertThatThrownBy(() -> one.raw("UPDATE c SET items = {'steps': array_append(NULL, 1)}"))
                .hasMessageContaining("LIST items.steps");
        assertThat(one.run("SELECT items.steps FROM c")).isEqualTo("[{'_id':'a'}]");
        one.run("UPDATE c SET items = {'steps': NULL, 'title': upper('a')}");
        assertThat(one.run("SELECT items.steps FROM c")).isEqualTo("null");
    }

    @Test
    void a_list_that_hides_an_existing_array_warns() {
        one.raw("INSERT INTO c DOCUMENTS ({'_id': 1, 'items': [{'_id': 'a'}]})");
        one.set("array_append(items, {'_id': 'b'})");
        assertThat(one.warnings).anyMatch(text -> text.contains("items holds an array"));
        assertThat(one.raw("SELECT items FROM COLLECTION c (items REGISTER)")).isEqualTo("[{'_id':'a'}]");
    }

    @Test
    @Tag("long")
    void only_a_merge_takes_a_list_beyond_ten_thousand_elements() {
        declare("LIST");
        one.insert("array_range(0, 9999)").syncWith(two);
        one.run("UPDATE c SET items = array_append(items, 'a')");
        assertFails("UPDATE c SET items = array_append(items, 'x')", "would have 10001 elements");
        two.run("UPDATE c SET items = array_append(items, 'b')");
        one.syncWith(two);
        assertThat(one.run("UPDATE c SET items = array_replace(items, 5, 'c') RETURNING array_length(items)"))
                .isEqualTo("10001");
    }

    @ParameterizedTest
    @CsvSource({"61, 3", "62, 5"})
    void renumbering_a_list_loses_no_concurrent_insert(int common, int writes) {
        String at = "0, ".repeat(common);
        one.raw("INSERT INTO c DOCUMENTS ({'_id': 1, 'items': {'a': {'at': [" + at
                + "0], 'value': {'_id': 'a'}}, 'b': {'at': [" + at + "1], 'value': {'_id': 'b'}}}})");
        one.syncWith(two);
        assertThat(one.set("array_insert(items, 1, {'_id': 'x'})")).hasSize(writes);
        two.set("array_append(items, {'_id': 'y'})");
        one.syncWith(two);
        assertThat(one.ids()).isEqualTo("axby");
    }

    @Test
    void an_index_on_a_list_warns_unless_it_is_for_text() {
        Statement ordered = Statement.prepare("CREATE INDEX i ON c (items)", one.options);
        Statement fulltext = Statement.prepare("CREATE FULLTEXT INDEX i ON c (items)", one.options);
        assertThat(ordered.textWarnings().toString()).contains("items is a LIST");
        assertThat(fulltext.textWarnings()).isEmpty();
    }

    @Test
    void no_index_changes_a_result() {
        declare("LIST");
        one.insert("['valve', 'pump', {'_id': 'a', 'text': 'hose'}]");
        one.run("INSERT INTO c DOCUMENTS ({'_id': 2, 'items': []}), ({'_id': 3})");
        one.raw(
                "INSERT INTO c DOCUMENTS ({'_id': 4, 'items': ['valve']}), ({'_id': 5, 'items': {'x': {'value': 'pump'}}})");
        one.run("INSERT INTO c DOCUMENTS ({'_id': 6, 'items': ['pump']})");
        one.raw("UPDATE c SET items = [] WHERE _id = 6");
        List<String> queries = Stream.of(
                        "items = []",
                        "items > ['a']",
                        "items IS MISSING",
                        "array_contains(items, 'valve')",
                        "'pump' IN items",
                        "ANY e IN items SATISFIES e = 'pump' END",
                        "MATCH(items, 'pump')",
                        "MATCH(items, 'hose')")
                .map(condition -> "SELECT [_id, coalesce(items, 0)] FROM c USE INDEX '%s' WHERE " + condition
                        + " ORDER BY items, _id")
                .toList();
        for (IndexShape.Kind kind : IndexShape.Kind.values()) {
            IndexShape index = new IndexShape(
                    "c",
                    kind.name(),
                    List.of(new IndexShape.Key(Path.of("items"), false)),
                    kind == IndexShape.Kind.ORDERED,
                    kind);
            one.store.write(IndexWork.create(one.store.store.head(), index, false));
            one.store.work(Integer.MAX_VALUE, 1_000);
            for (String query : queries) {
                assertThat(one.run(query.formatted(kind)))
                        .as(query, kind)
                        .isNotEmpty()
                        .isEqualTo(one.run(query.formatted("")));
            }
        }
    }

    @Test
    void an_undo_restores_elements_in_place_beside_later_work() {
        UndoneStore archive = new UndoneStore();
        ListPeer server = new ListPeer(archive.server, CHECKLIST)
                .insert("[{'_id': 'a'}, {'_id': 'b', 'ok': true}, {'_id': 'c'}, {'_id': 'd'}]");
        server.set("[{'_id': 'd'}, {'_id': 'a'}, {'_id': 'x'}, {'_id': 'c', 'ok': false}]");
        long mistake = archive.server.store.head().commitId();
        server.set("array_append(array_update(items, 'x', {'ok': true}), {'_id': 'e'})");
        archive.undo(mistake, mistake);
        assertThat(server.items()).isEqualTo("[{'_id':'a'},{'_id':'b','ok':true},{'_id':'c'},{'_id':'d'},{'_id':'e'}]");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void any_array_reads_back_as_it_was_assigned(boolean isStrict) {
        one.run("INSERT INTO c DOCUMENTS ({'_id': 1})");
        one.options = new StatementOptions(isStrict);
        List<String> values = List.of(
                "1",
                "1",
                "2.5",
                "'a'",
                "NULL",
                "[]",
                "[[1]]",
                "{}",
                "{'x': 1}",
                "{'y': {}}",
                "{'y': {'z': 1}}",
                "{'_id': 7}");
        Random random = new Random(1);
        for (int round = 0; round < 150; round++) {
            List<String> statements = new ArrayList<>();
            for (int statement = 0; statement < 2; statement++) {
                List<String> elements = new ArrayList<>();
                for (int i = random.nextInt(9); i > 0; i--) {
                    String value = values.get(random.nextInt(values.size()));
                    elements.add(
                            random.nextBoolean() && !value.startsWith("{")
                                    ? value
                                    : "{'_id': '%s', 'f%d': %s}"
                                            .formatted("k".repeat(i - 1), random.nextInt(2), value));
                }
                Collections.shuffle(elements, random);
                statements.add(
                        "UPDATE COLLECTION c (m MAP (l LIST)) SET m.l = %1$s RETURNING m.l = %1$s".formatted(elements));
            }
            assertThat(one.run(statements.toArray(String[]::new)))
                    .as("%s", statements)
                    .isEqualTo("true true");
        }
        assertThat(one.store.check()).isEmpty();
    }
}
