package io.ibid.core.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.query.plan.StatementOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code APPLY CHANGES} makes of a read, an edited and a stored value. */
class SaveTest {
    private static final String TOKEN = "{'id':'" + "A".repeat(43) + "','len':1,'metadata':{}}";

    private static String save(String read, String edited) {
        return "UPDATE c APPLY CHANGES FROM {'items': " + read + "} TO {'items': " + edited + "} WHERE _id = 1";
    }

    /** Expands each capital letter that stands alone to an element with that id. */
    private static String elements(String text) {
        return text.replaceAll("\\b([A-Z])\\{", "{'_id':'$1',").replaceAll("(?<![\\w'])([A-Z])\\b", "{'_id':'$1'}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            # type | read | edited | stored | result | conflict
            STRING | 'a' | 'a' | 'b' | 'b' |
            STRING | 'a' | 'c' | 'b' | 'c' | items
            STRING | 'a' | 'b' | 'b' | 'b' |
            STRING | 'a' | MISSING | 'a' | MISSING |
            STRING | 'a' | NULL | 'b' | null | items
            STRING | 'a' | 'c' | MISSING | 'c' | items
            STRING | '' | 'c' | MISSING | 'c' |
            STRING | MISSING | NULL | 'b' | 'b' |
            NUMBER | 10.0 | 10 | 7 | 7 |
            ARRAY | [1] | [1,2] | [1,3] | [1,2] | items
            REGISTER | {'a':1} | {'a':2} | {'a':1,'b':1} | {'a':2} | items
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
            MAP | {'a':{'b':1}} | {'a':{'b':2}} | {'a':{'b':3}} | {'a':{'b':2}} | items.a.b
            MAP | {'a':1} | MISSING | {'a':1,'c':1} | {'c':1} |
            MAP | {'a':1} | NULL | {'a':1} | MISSING |
            MAP | {'a':1} | {} | {'a':1} | {} |
            MAP | NULL | {'a':1} | NULL | {'a':1} |
            MAP | MISSING | {'a':1} | {'b':1} | {'a':1,'b':1} |
            MAP | {'a':{'b':1}} | {'a':'text'} | {'a':{'b':1}} | {'a':'text'} |
            MAP OF COUNTER | {} | {'a':1} | {'a':1} | {'a':2} |
            (a INTEGER REQUIRED, b INTEGER) | {'a':1} | MISSING | {'a':1,'b':1} | MISSING | items
            (a INTEGER REQUIRED, b INTEGER) | {'a':1} | {'a':1,'b':2} | MISSING | {'a':1,'b':2} | items
            MAP OF (n COUNTER) | {'x':{'n':2}} | {'x':{'n':1}} | {} | {'x':{'n':1}} | items.x
            MAP OF (n COUNTER) | {'x':{'n':2}} | {} | {'x':{'n':1}} | {} | items.x
            LIST | [A,B] | [A,B,C] | [A,B,D] | [A,B,C,D] |
            LIST | [A,B] | [B] | [D,A,B] | [D,B] |
            LIST | [A,B,C] | [C,A,B] | [A,D,B,C] | [C,A,D,B] |
            LIST | [A,B,C] | [A,B,D,C] | [A,C] | [A,D,C] |
            LIST | [A,B,C] | [A,D,B,C] | [C,B,A] | [C,B,A,D] |
            LIST | [A,B,C] | [C,A,B] | [A,B] | [A,B] |
            LIST | [A] | [A{'x':1}] | [A{'y':1}] | [A{'x':1,'y':1}] |
            LIST | [A] | [A{'x':1}] | [A{'x':2}] | [A{'x':1}] | items["A"].x
            LIST | [A] | [A{'x':1}] | [] | [] | items["A"]
            LIST | [A] | [] | [A{'x':1}] | [] | items["A"]
            LIST | [A] | [] | [] | [] |
            LIST | [] | [A{'x':1}] | [A{'y':1}] | [A{'x':1,'y':1}] |
            LIST | [A] | MISSING | [A,B] | [B] |
            LIST | [A] | MISSING | [A] | MISSING |
            LIST | MISSING | [A] | MISSING | [A] |
            LIST | ['x','y'] | ['y','z'] | ['x','y','x'] | ['y','z','x'] |
            LIST | ['x'] | [] | ['x','x'] | ['x'] |
            LIST | [{'x':1,'y':null}] | [] | [{'x':1}] | [] |
            LIST | [{'n':0,'x':1}] | [] | [{'x':1}] | [] |
            LIST | [{'x':1}] | [{'n':0,'x':1}] | [{'x':1}] | [{'n':0,'x':1}] |
            LIST | [{'x':1}] | [{'x':2}] | [{'x':3}] | [{'x':2},{'x':3}] | items
            LIST (n COUNTER) | [A{'n':1}] | [A{'n':2}] | [A{'n':2}] | [A{'n':3}] |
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

    @Test
    void an_unchanged_copy_writes_nothing_and_a_move_writes_one_position() {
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
    void changes_is_no_reserved_word_and_other_assignments_may_follow() {
        ListPeer peer = new ListPeer(1, "COUNTER").insert("1");
        String update = "UPDATE c APPLY changes INCREMENT BY 1, changes FROM {} TO {'items': 2} SET note = 'x'";
        assertThat(peer.raw(update + " RETURNING [changes, items, note]")).isEqualTo("[1,3,'x']");
        assertThat(peer.raw("EXPLAIN " + update)).contains("CHANGES FROM {} TO ");
        assertThatThrownBy(() -> peer.raw(save("3", "3.5"))).hasMessageContaining("an integer");
    }
}
