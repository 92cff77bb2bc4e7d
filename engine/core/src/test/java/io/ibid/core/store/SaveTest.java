package io.ibid.core.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.plan.StatementOptions;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code APPLY CHANGES} makes of a read, an edited and a stored value. */
class SaveTest {
    private static final String TOKEN = "{'id':'" + "A".repeat(43) + "','len':1,'metadata':{}}";

    private static final String CONFLICTS =
            "SELECT ARRAY (ARRAY v.value FOR v IN f.`values` END) FOR f IN ifmissing(conflicts(c), []) END FROM c";

    private static String save(String read, String edited) {
        return "UPDATE c APPLY CHANGES FROM {'items': " + read + "} TO {'items': " + edited + "} WHERE _id = 1";
    }

    /** Expands each capital letter that stands alone to an element with that id. */
    private static String elements(String text) {
        return text.replaceAll("\\b([A-Z])\\{", "{'_id':'$1',").replaceAll("(?<![\\w'])([A-Z])\\b", "{'_id':'$1'}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            # type | read | edited | stored | result | the field in the warning
            STRING | 'a' | 'a' | 'b' | 'b' |
            STRING | 'a' | 'c' | 'b' | 'c' |
            STRING | 'a' | 'b' | 'b' | 'b' |
            STRING | 'a' | MISSING | 'a' | MISSING |
            STRING | 'a' | MISSING | 'b' | 'b' | items
            STRING | '2026-03-15T10:30:45.000Z' | MISSING | '2026-03-15T11:30:45+01:00' | MISSING |
            STRING | 'a' | NULL | 'b' | null |
            STRING | 'a' | 'c' | MISSING | 'c' |
            STRING | '' | 'c' | MISSING | 'c' |
            STRING | MISSING | NULL | 'b' | 'b' |
            NUMBER | 10.0 | 10 | 7 | 7 |
            ARRAY | [1] | [1,2] | [1,3] | [1,2] |
            REGISTER | {'a':1} | {'a':2} | {'a':1,'b':1} | {'a':2} |
            COUNTER | 10 | 11.0 | 15 | 16 |
            COUNTER | NULL | 2 | 5 | 7 |
            COUNTER | MISSING | 0 | MISSING | 0 |
            COUNTER | NULL | 2 | NULL | 2 |
            COUNTER | 10 | MISSING | 15 | 5 |
            COUNTER | 10 | NULL | 10 | 0 |
            (n COUNTER) | {'n':1} | {} | {'n':1} | {'n':0} |
            (n COUNTER) | {'n':1} | NULL | {'n':1} | MISSING |
            MAP OF COUNTER | {'a':1,'b':1} | {} | {'a':1,'b':3} | {'b':2} |
            COUNTER | 10 | MISSING | MISSING | MISSING |
            PN_COUNTER | 1.5 | 2 | 4 | 4.5 |
            MAP | {'a':1,'b':1} | {'a':2} | {'a':1,'b':1,'c':1} | {'a':2,'c':1} |
            MAP | {'a':{'b':1}} | {'a':{'b':2}} | {'a':{'b':3}} | {'a':{'b':2}} |
            MAP | {'a':1} | MISSING | {'a':1,'c':1} | {'c':1} |
            MAP | {'a':1} | NULL | {'a':1} | MISSING |
            MAP | {'a':1} | {} | {'a':1} | {} |
            MAP | NULL | {'a':1} | NULL | {'a':1} |
            MAP | MISSING | {'a':1} | {'b':1} | {'a':1,'b':1} |
            MAP | {'a':{'b':1}} | {'a':'text'} | {'a':{'b':1}} | {'a':'text'} |
            MAP OF COUNTER | {} | {'a':1} | {'a':1} | {'a':2} |
            (a INTEGER REQUIRED, b INTEGER) | {'a':1} | MISSING | {'a':1,'b':1} | MISSING | items
            (a INTEGER REQUIRED, b INTEGER) | {'a':1,'b':1} | MISSING | {'a':2,'b':1} | {'a':2,'b':1} | items
            (a INTEGER REQUIRED, b INTEGER) | {'a':1} | {'a':1,'b':2} | MISSING | MISSING | items
            (a INTEGER REQUIRED, b INTEGER) | {'a':1,'b':1} | {'a':2,'b':1} | MISSING | {'a':2,'b':1} |
            MAP OF (n COUNTER) | {'x':{'n':2}} | {'x':{'n':1}} | {} | {'x':{'n':1}} |
            MAP OF (n COUNTER) | {'x':{'n':2}} | {} | {'x':{'n':1}} | {'x':{'n':1}} | items.x
            LIST | [A,B] | [A,B,C] | [A,B,D] | [A,B,C,D] |
            LIST | [A,B] | [B] | [D,A,B] | [D,B] |
            LIST | [A,B,C] | [C,A,B] | [A,D,B,C] | [C,A,D,B] |
            LIST | [A,B,C] | [A,B,D,C] | [A,C] | [A,D,C] |
            LIST | [A,B,C] | [A,D,B,C] | [C,B,A] | [C,B,A,D] |
            LIST | [A,B,C] | [A,B,C,D] | [C,A,B] | [C,A,B,D] |
            LIST | [A,B,C] | [C,A,B] | [A,B] | [A,B] |
            LIST | [A] | [A{'x':1}] | [A{'y':1}] | [A{'x':1,'y':1}] |
            LIST | [A] | [A{'x':1}] | [A{'x':2}] | [A{'x':1}] |
            LIST | [A] | [A{'x':1}] | [] | [] | items["A"]
            LIST | [A] | [] | [A{'x':1}] | [] | items["A"]
            LIST | [A] | [] | [] | [] |
            LIST | [] | [A{'x':1}] | [A{'y':1}] | [A{'x':1,'y':1}] |
            LIST | [A] | MISSING | [A,B] | [B] |
            LIST | [A] | MISSING | [A] | MISSING |
            LIST | MISSING | [A] | MISSING | [A] |
            LIST | ['x','y'] | ['y','z'] | ['x','y','x'] | ['y','z','x'] |
            LIST | ['x'] | [] | ['x','x'] | ['x'] |
            LIST (n COUNTER) | [A{'n':1}] | [A{'n':2}] | [A{'n':2}] | [A{'n':3}] |
            LIST (n COUNTER) | [] | [A{'n':2},B] | [A{'n':2}] | [A{'n':2},B] |
            LIST (n COUNTER) | [] | [A{'n':2}] | [A{'n':3}] | [A{'n':2}] | items["A"].n
            LIST | [A] | [A,B] | [A,C,B] | [A,C,B] |
            LIST | [A] | [B,A] | [A,B] | [B,A] |
            LIST | ['x'] | ['x','y','y'] | ['x','z','y'] | ['x','z','y','y'] |
            LIST (s LIST) | [A{'s':[]}] | [A{'s':[B]}] | [A{'s':[C]}] | [A{'s':[B,C]}] |
            """)
    void a_save_writes_only_what_the_user_has_changed(
            String type, String read, String edited, String stored, String result, String conflict) {
        ListPeer peer = new ListPeer(1, type).insert(elements(stored));
        peer.run(save(elements(read), elements(edited)));
        assertThat(peer.warnings)
                .hasSize(conflict == null ? 0 : 1)
                .allMatch(warning -> warning.contains("`: " + conflict + " has changed since it was read"));
        assertThat(peer.items()).isEqualTo(elements(result));
    }

    @ParameterizedTest
    @ValueSource(strings = {"[{'x':1,'y':null}]", "[{'n':0,'x':1}]"})
    void a_save_removes_an_old_element_without_an_id(String read) {
        ListPeer peer = new ListPeer(1, "LIST").insertOldList("[{'x':1}]");
        peer.run(save(read, "[]"));
        assertThat(peer.items()).isEqualTo("[]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"[{'x':2}]", "[{'n':0,'x':1}]"})
    void a_save_cannot_edit_an_old_element_without_an_id(String edited) {
        ListPeer peer = new ListPeer(1, "LIST").insertOldList("[{'x':1}]");
        assertThatThrownBy(() -> peer.run(save("[{'x':1}]", edited))).hasMessageContaining("needs a string _id");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            # type | read | the first peer's edit | the second peer's edit | result
            COUNTER | 10 | 11 | 11 | 12
            REGISTER (a INTEGER, b INTEGER) | {'a':1,'b':1} | {'a':2,'b':1} | {'a':1,'b':2} | {'a':1,'b':2}
            MAP | {'a':1,'b':1} | {'a':2,'b':1} | {'a':1} | {'a':2}
            LIST | [] | [] | [A] | [A]
            LIST | [A,B,C] | [C,A,B] | [A,B,C{'x':1}] | [C{'x':1},A,B]
            LIST (n COUNTER) | [A{'n':1}] | [A{'n':2}] | [A{'n':2},B] | [A{'n':3},B]
            LIST (r REGISTER OF INTEGER) | [A{'r':{'a':1}}] | [A{'r':{'b':1}}] | [A{'r':{'c':1}}] | [A{'r':{'c':1}}]
            """)
    void offline_saves_merge_by_the_stored_type_with_and_without_the_schema(
            String type, String read, String first, String second, String result) {
        ListPeer one = new ListPeer(1, type).insert(elements(read));
        ListPeer two = new ListPeer(2, type);
        one.syncWith(two);
        one.run(save(elements(read), elements(first)));
        two.store.advanceClock(1_000);
        two.raw(save(elements(read), elements(second)));
        assertThat(two.warnings).isEmpty();
        one.syncWith(two);
        assertThat(one.items()).isEqualTo(two.items()).isEqualTo(elements(result));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            # type | read | the other's edit | the user's edit | result | the values of each conflict
            STRING | 'a' | 'b' | 'c' | 'c' | [['c','b']]
            STRING | MISSING | 'b' | 'c' | 'c' | [['c','b']]
            STRING | 'a' | 'b' | NULL | null | [[null,'b']]
            STRING | 'a' | NULL | 'c' | 'c' | [['c',null]]
            STRING | 'a' | 'b' | MISSING | 'b' | []
            STRING | 'a' | MISSING | 'c' | 'c' | []
            STRING | 'a' | 'c' | 'c' | 'c' | []
            ARRAY | [1] | [1,2] | [1,3] | [1,3] | [[[1,3],[1,2]]]
            MAP | {'a':1,'b':1} | {'a':2,'b':1} | {'a':3,'b':3} | {'a':3,'b':3} | [[3,2]]
            MAP | {'a':1,'b':1} | {'a':2,'b':1} | MISSING | {'a':2} | []
            MAP | {'a':1,'b':1} | MISSING | {'a':2,'b':1} | {'a':2} | []
            MAP | {'a':1} | {'a':{'b':1}} | {'a':2} | {'a':2} | [[2,{'b':1}]]
            (a INTEGER REQUIRED, b INTEGER) | {'a':1} | MISSING | {'a':1,'b':2} | MISSING | []
            (a INTEGER REQUIRED, b INTEGER) | {'a':1} | {'a':1,'b':2} | MISSING | MISSING | []
            MAP OF (a INTEGER REQUIRED, b INTEGER) | {'x':{'a':1}} | {} | {'x':{'a':1,'b':2}} | {} | []
            MAP OF (a INTEGER REQUIRED, b INTEGER) | {'x':{'a':1}} | {'x':{'a':1,'b':2}} | {} | {} | []
            LIST | [A{'x':1},B] | [A{'x':2},B] | [B,A{'x':3}] | [B,A{'x':3}] | [[3,2]]
            LIST | [A,B,C,D] | [A,D,B,C] | [D,A,B,C] | [D,A,B,C] | []
            LIST | [A{'x':1}] | [A{'x':2}] | [A] | [A{'x':2}] | []
            LIST | [A{'x':1}] | [A{'x':{'y':1}}] | [A{'x':3}] | [A{'x':3}] | [[3,{'y':1}]]
            LIST | [A{'x':1}] | [] | [A{'x':3}] | [] | []
            LIST | [A{'x':1}] | [A{'x':2}] | [] | [] | []
            LIST | [] | [A{'x':2}] | [A{'x':3}] | [A{'x':3}] | [[3,2]]
            LIST (n COUNTER) | [] | [A{'n':2}] | [A{'n':2}] | [A{'n':2}] | []
            LIST (n COUNTER) | [] | [A{'n':2}] | [A{'n':5}] | [A{'n':5}] | []
            LIST OF STRING | ['x'] | ['x','urgent'] | ['x','urgent'] | ['x','urgent'] | []
            LIST OF STRING | ['x'] | ['x','x'] | ['x','x'] | ['x','x'] | []
            LIST (s LIST) | [] | [A{'s':['x']}] | [A{'s':['x']}] | [A{'s':['x']}] | []
            LIST (s LIST) | [A{'s':[B]}] | [A{'s':[B{'x':2}]}] | [A{'s':[B{'x':3}]}] | [A{'s':[B{'x':3}]}] | [[3,2]]
            """)
    void the_result_is_the_same_whether_the_other_edit_arrives_before_the_save_or_after_it(
            String type, String read, String other, String edited, String result, String conflicts) {
        for (boolean arrivesBefore : List.of(true, false)) {
            ListPeer bob = new ListPeer(1, type).insert(elements(read));
            ListPeer ann = new ListPeer(2, type);
            ann.syncWith(bob);
            bob.run(save(elements(read), elements(other)));
            if (arrivesBefore) {
                ann.syncWith(bob);
            }
            ann.store.advanceClock(1_000);
            ann.run(save(elements(read), elements(edited)));
            ann.syncWith(bob);
            assertThat(List.of(ann, bob)).as("arrives before: " + arrivesBefore).allSatisfy(peer -> {
                assertThat(peer.items()).isEqualTo(elements(result));
                assertThat(peer.run(CONFLICTS)).isEqualTo(conflicts);
            });
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            # type | first | the other's earlier edit | read | the user's removal | result | the path in unsaved()
            STRING | 'a' | 'b' | 'c' | MISSING | 'b' | ['items']
            MAP | {'k':1,'l':1} | {'k':2,'l':1} | {'k':3,'l':1} | {'l':1} | {'k':2,'l':1} | ['items','k']
            MAP | {'k':1,'l':1} | {'k':2,'l':1} | {'k':3,'l':1} | MISSING | {'k':2} | ['items','k']
            LIST | [A{'x':1}] | [A{'x':2}] | [A{'x':3}] | [A] | [A{'x':2}] | ['items','A','x']
            """)
    void a_removal_spares_an_edit_that_has_lost_against_the_read_value(
            String type, String first, String other, String read, String edited, String result, String path) {
        for (boolean arrivesBefore : List.of(true, false)) {
            ListPeer bob = new ListPeer(1, type).insert(elements(first));
            ListPeer ann = new ListPeer(2, type);
            ann.syncWith(bob);
            bob.run(save(elements(first), elements(other)));
            ann.store.advanceClock(1_000);
            ann.run(save(elements(first), elements(read)));
            if (arrivesBefore) {
                ann.syncWith(bob);
            }
            assertThat(ann.run(save(elements(read), elements(edited)) + " RETURNING unsaved()[0].path"))
                    .isEqualTo(arrivesBefore ? path : "MISSING");
            ann.syncWith(bob);
            assertThat(ann.items()).isEqualTo(bob.items()).isEqualTo(elements(result));
        }
    }

    @Test
    void the_removal_of_a_large_map_spares_a_losing_edit() {
        String keys =
                IntStream.range(0, 20).mapToObj(key -> ",'n" + key + "':0").collect(Collectors.joining());
        ListPeer ann = new ListPeer(1, "MAP").insert("{'k':2" + keys + "}");
        ListPeer bob = new ListPeer(2, "MAP");
        ann.run(save("{'k':1}", "{'k':3}"));
        bob.syncWith(ann);
        ann.run(save("{'k':3" + keys + "}", "MISSING"));
        bob.syncWith(ann);
        assertThat(ann.items()).isEqualTo(bob.items()).isEqualTo("{'k':2}");
    }

    /** The reasons are in docs/internals/decisions/queries.md. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            # type | read | the other's clause | the user's edit | result if it arrives before | if it arrives after
            COUNTER | 10 | SET items = 50 | 11 | 51 | 50
            STRING | 'a' | SET items = 'a' | MISSING | MISSING | 'a'
            MAP OF (a INTEGER, b INTEGER) | {'x':{'a':1,'b':1}} | UNSET items.x | {'x':{'a':1,'b':2}} | {'x':{'a':1,'b':2}} | {'x':{'b':2}}
            """)
    void a_save_keeps_its_edit_where_the_order_of_arrival_matters(
            String type, String read, String other, String edited, String before, String after) {
        for (boolean arrivesBefore : List.of(true, false)) {
            ListPeer bob = new ListPeer(1, type).insert(read);
            ListPeer ann = new ListPeer(2, type);
            ann.syncWith(bob);
            bob.run("UPDATE c " + other);
            if (arrivesBefore) {
                ann.syncWith(bob);
            }
            ann.run(save(read, edited));
            ann.syncWith(bob);
            assertThat(ann.items()).isEqualTo(bob.items()).isEqualTo(arrivesBefore ? before : after);
        }
    }

    @Test
    void an_unread_value_outlasts_further_saves_until_an_update_sets_the_field() {
        ListPeer peer = new ListPeer(1, "STRING").insert("'m'");
        peer.set("'tea'");
        peer.run(save("'m'", "'mi'"));
        peer.run(save("'mi'", "'milk'"));
        assertThat(peer.run(CONFLICTS)).isEqualTo("[['milk','tea']]");
        peer.set("'milk'");
        assertThat(peer.run(CONFLICTS)).isEqualTo("[]");
    }

    @Test
    void saving_the_value_of_a_sibling_resolves_the_conflict() {
        ListPeer peer = new ListPeer(1, "STRING").insert("'tea'");
        peer.run(save("'m'", "'milk'"));
        peer.run(save("'milk'", "'tea'"));
        assertThat(peer.run("SELECT array_length(siblings(items)) FROM c")).isEqualTo("1");
    }

    @Test
    void a_save_keeps_only_the_newest_unread_values() {
        ListPeer peer = new ListPeer(1, "INTEGER").insert("1");
        IntStream.rangeClosed(2, 20).forEach(value -> peer.run(save("-1", "" + value)));
        assertThat(peer.run("SELECT [array_length(siblings(items)), siblings(items)[16].value] FROM c"))
                .isEqualTo("[17,4]");
    }

    @Test
    void a_save_replaces_what_its_own_transaction_has_written() {
        ListPeer peer = new ListPeer(1, "STRING").insert("'b'");
        peer.run(save("'a'", "'c'"), save("'a'", "'d'"));
        assertThat(peer.run(CONFLICTS)).isEqualTo("[['d','b']]");
    }

    @Test
    void an_unread_attachment_stays_as_a_sibling() {
        ListPeer peer = new ListPeer(1, "ATTACHMENT").insert(TOKEN);
        String other = TOKEN.replace('A', 'Q');
        peer.run(save("NULL", other));
        assertThat(peer.run(CONFLICTS)).isEqualTo("[[" + other + "," + TOKEN + "]]");
    }

    @Test
    void a_repeated_save_repeats_no_addition_to_a_list() {
        ListPeer peer = new ListPeer(1, "LIST").insert(elements("[A]"));
        String save = save(elements("[A]"), elements("['x',A,B{'n':2},'y']"));
        peer.run(save);
        assertThat(peer.written(save)).isEmpty();
    }

    @Test
    void a_repeated_addition_keeps_the_counts_since_the_first() {
        ListPeer peer = new ListPeer(1, "LIST (n COUNTER)").insert("[]");
        String save = save("[]", elements("[A{'n':2}]"));
        peer.run(save);
        peer.set("array_update(items, 'A', {'n': 3})");
        assertThat(peer.run(save + " RETURNING unsaved()"))
                .isEqualTo("[{'path':['items','A','n'],'reason':'changed','stored':3}]");
        assertThat(peer.items()).isEqualTo(elements("[A{'n':3}]"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            # type | read | edited | stored | unsaved
            STRING | 'a' | 'c' | 'b' | []
            STRING | 'a' | MISSING | 'b' | [{'path':['items'],'reason':'changed','stored':'b'}]
            LIST | [A] | [A{'x':1},B] | [] | [{'edited':A{'x':1},'path':['items','A'],'reason':'removed'}]
            LIST | [A{'x':1}] | [A] | [A{'x':2}] | [{'path':['items','A','x'],'reason':'changed','stored':2}]
            (a INTEGER REQUIRED, b INTEGER) | {'a':1} | {'a':1,'b':2} | MISSING | [{'edited':{'a':1,'b':2},'path':['items'],'reason':'removed'}]
            """)
    void a_save_returns_what_it_could_not_apply(
            String type, String read, String edited, String stored, String unsaved) {
        ListPeer peer = new ListPeer(1, type).insert(elements(stored));
        assertThat(peer.run(save(elements(read), elements(edited)) + " RETURNING unsaved()"))
                .isEqualTo(elements(unsaved));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            # type | read | edited | after the removal | removed edits
            LIST | [A{'x':1},B] | [A{'x':2},B] | [B] | [{'edited':{'x':2},'path':['items','A']}]
            LIST | [A{'x':1},B] | [B,A{'x':1}] | [] | MISSING
            LIST (l LIST) | [A{'l':[B{'x':1}]}] | [A{'l':[B{'x':2}]}] | [A{'l':[]}] | [{'edited':{'x':2},'path':['items','A','l','B']}]
            MAP | {'a':{'value':1}} | {'a':{'value':2}} | {} | MISSING
            """)
    void an_edit_whose_element_is_removed_concurrently_can_be_read(
            String type, String read, String edited, String removed, String edits) {
        ListPeer saver = new ListPeer(1, type).insert(elements(read));
        ListPeer remover = new ListPeer(2, type);
        remover.syncWith(saver);
        saver.run(save(elements(read), elements(edited)));
        remover.run(save(elements(read), elements(removed)));
        saver.syncWith(remover);

        String query = "SELECT removed_edits(c) FROM c";
        assertThat(saver.run(query)).isEqualTo(edits).isEqualTo(remover.run(query));
    }

    @Test
    void each_document_has_its_own_unsaved_edits() {
        ListPeer peer = new ListPeer(1, "STRING").insert("'b'");
        peer.run("INSERT INTO c DOCUMENTS ({'_id': 2, 'items': 'a'})");
        assertThat(peer.run(
                        "UPDATE c APPLY CHANGES FROM {'items': 'a'} TO {} RETURNING [_id, array_length(UNSAVED())]"))
                .isEqualTo("[1,1] [2,0]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT unsaved() FROM c",
                "UPDATE c SET note = 'x' RETURNING unsaved()",
                "UPDATE c APPLY CHANGES FROM {} TO {} WHERE unsaved() = []"
            })
    void only_the_result_of_a_save_has_unsaved_edits(String statement) {
        assertThatThrownBy(() -> new ListPeer(1, "STRING").run(statement))
                .hasMessageContaining("only in the RETURNING of an APPLY CHANGES");
    }

    @ParameterizedTest
    @ValueSource(strings = {"DELETE", "EVICT"})
    void a_save_without_a_document_fails(String removal) {
        ListPeer peer = new ListPeer(1, "STRING").insert("'a'");
        peer.run(removal + " FROM c WHERE _id = 1");
        assertThatThrownBy(() -> peer.run(save("'a'", "'b'")))
                .isInstanceOfSatisfying(
                        IbidException.class,
                        failure -> assertThat(failure.code()).isEqualTo(ErrorCode.STORE_DOCUMENT_NOT_FOUND));
    }

    @Test
    void a_save_writes_only_what_has_changed() {
        ListPeer peer = new ListPeer(1, "LIST").insert(elements("[A,B,C,D]"));
        assertThat(peer.written(save("[]", "[]"))).isEmpty();
        assertThat(peer.written(save(elements("[A,B,C]"), elements("[C,A,B]")))).containsExactly("items.C.moved");
    }

    @Test
    void removing_a_map_or_a_list_keeps_what_the_schema_hides() {
        ListPeer map = new ListPeer(1, "(a INTEGER)");
        map.raw("INSERT INTO c DOCUMENTS ({'_id': 1, 'items': {'a': 1, 'newer': 2}})");
        map.run(save("{'a': 1}", "MISSING"));
        assertThat(map.raw("SELECT items FROM c")).isEqualTo("{'newer':2}");

        ListPeer list = new ListPeer(1, "LIST").insert("['a', 7]");
        new ListPeer(list.store, "LIST OF STRING").run(save("['a']", "MISSING"));
        assertThat(list.items()).isEqualTo("[7]");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            MAP OF (s STRING) | {'x':{'h':2,'s':'tea'}} | {'x':{'s':'tea'}} | {} | {}
            (s STRING REQUIRED) | {'h':2,'s':'tea'} | {'s':'tea'} | NULL | MISSING
            ARRAY (u STRING) | [{'h':2}] | [{'u':null}] | [{'u':null},{'u':'box'}] | [{'h':2,'u':null},{'u':'box'}]
            """)
    void an_older_app_saves_beside_the_fields_of_a_newer_one(
            String type, String stored, String read, String edited, String result) {
        ListPeer peer = new ListPeer(1, type);
        peer.raw("INSERT INTO c DOCUMENTS ({'_id': 1, 'items': " + stored + "})");
        peer.run(save(read, edited));
        assertThat(peer.raw("SELECT items FROM c")).isEqualTo(result);
    }

    @Test
    void an_attachment_is_replaced_as_a_whole_without_a_declaration() {
        ListPeer peer = new ListPeer(1, "ATTACHMENT").insert("NULL");
        String other = TOKEN.replace('A', 'Q');
        peer.raw(save("NULL", TOKEN));
        peer.raw(save(TOKEN, other));
        assertThat(peer.warnings).isEmpty();
        assertThat(peer.items()).isEqualTo(other);
        peer.raw(save(other, "NULL"));
        assertThat(peer.items()).isEqualTo("MISSING");
    }

    @Test
    void strict_mode_replaces_an_undeclared_object() {
        ListPeer peer = new ListPeer(1, "REGISTER").insert("{'a': 1, 'b': 1}");
        peer.run(StatementOptions.STRICT, save("{'a': 1}", "{'a': 2}"));
        assertThat(peer.items()).isEqualTo("{'a':2}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            FROM NULL TO {} | two copies of a document, not null
            FROM {} TO [] | two copies of a document, not []
            FROM {'_id': 2} TO {'_id': 2, 'note': 'x'} | The read copy has the _id 2
            FROM {'_id': 1} TO {'_id': 2} | The edited copy has the _id 2
            FROM {} TO {'note': 7} | note must be a STRING
            FROM {} TO {'noet': 'x'} | did you mean note?
            FROM {} TO {'items': 'x'} | items must be an array
            FROM {} TO {'items': [A,A]} | two elements with the _id
            FROM {'items': [A]} TO {'items': [A{'n':0.5}]} | must be an integer
            FROM {} TO {'note': 'x'} SET note = 'y' | More than one modification specified for the path note
            FROM {} TO {}, CHANGES FROM {} TO {} | only once
            FROM {'items': [{}]} TO {'items': [{'n':1}]} | have an _id, which the read copy lacks
            FROM {'value': {'_id': 1}} TO {'_id': 1} | no field in common
            FROM {} | expected TO
            """)
    void a_wrong_save_fails(String clause, String message) {
        ListPeer peer = new ListPeer(1, "LIST (n COUNTER)").insert(elements("[A]"));
        assertThatThrownBy(() -> peer.run("UPDATE c APPLY CHANGES " + elements(clause)))
                .hasMessageContaining(message);
    }

    @Test
    void changes_is_no_reserved_word() {
        ListPeer peer = new ListPeer(1, "COUNTER").insert("1");
        String update = "UPDATE c APPLY changes INCREMENT BY 1, changes FROM {} TO {'items': 2} SET note = 'x'";
        assertThat(peer.raw(update + " RETURNING [changes, items, note]")).isEqualTo("[1,3,'x']");
        assertThat(peer.raw("EXPLAIN " + update)).contains("CHANGES FROM {} TO ");
        assertThatThrownBy(() -> peer.raw(save("3", "3.5"))).hasMessageContaining("an integer");
    }
}
