package io.ibid.core.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A write keeps each stored value that it cannot see, or fails with its path. SEQ stands for both ARRAY and LIST. */
final class UnseenValuesTest {
    private static final String SAVE = "UPDATE c APPLY CHANGES FROM {'items': items} TO {'items': %s} WHERE _id = 1";
    private static final String UPSERT = "INSERT INTO c DOCUMENTS ({'_id': 1, 'items': %s}) ON ID CONFLICT DO ";

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            ARRAY (n INTEGER REQUIRED)    | [{'x':1}]                 | array_append(items, {'n':2})      | [{'x':1},{'n':2}]
            SEQ (n INTEGER REQUIRED)      | [{'x':1},{'n':1}]         | []                                | [{'x':1}]
            SEQ OF INTEGER                | [1,'a',2,'b',3]           | array_remove(items, 2)            | [1,'a','b',3]
            ARRAY OF INTEGER              | [2,'a',1]                 | array_sort(items)                 | [1,2,'a']
            LIST (n INTEGER)              | [{'n':0.5}]               | array_prepend({'_id':'a'}, items) | [{'_id':'a'},{'n':0.5}]
            ARRAY (n INTEGER)             | [{'n':0.5}]               | array_prepend({'n':1}, items)     | [{'n':1},{'n':0.5}]
            LIST (n INTEGER)              | [{'n':1,'x':1},{'n':2}]   | [{'n':1},{'_id':'a'}]             | [{'n':1,'x':1},{'_id':'a'}]
            ARRAY (n INTEGER)             | [{'n':1,'x':1},{'n':2}]   | [{'n':3},{'n':1}]                 | [{'n':3},{'n':1,'x':1}]
            SEQ (n INTEGER)               | [{'n':1,'x':1},{'n':2}]   | [{'n':2}]                         | [{'n':2}]
            SEQ (n INTEGER)               | [{'x':1},{'x':1}]         | [{}]                              | [{'x':1}]
            SEQ (_id STRING, n INTEGER)   | [{'_id':'a','n':0.5}]     | [{'_id':'a','n':null}]            | [{'_id':'a','n':0.5}]
            SEQ (_id STRING, n INTEGER)   | [{'_id':'a','x':1}]       | array_update(items, 'a', {'n':1}) | [{'_id':'a','n':1,'x':1}]
            SEQ (_id STRING)              | [{'_id':'a','x':1}]       | [{'_id':'b'}]                     | [{'_id':'b'}]
            SEQ (_id STRING)              | [{'_id':'a','x':1}]       | array_delete(items, 'a')          | []
            SEQ (_id STRING, a ARRAY OF INTEGER) | [{'_id':'a','a':['x']}] | [{'_id':'a','a':[1]}]        | [{'_id':'a','a':['x',1]}]
            MAP (a SEQ OF INTEGER, n INTEGER) | {'a':['x',1],'n':0.5} | {'a':[1,2],'n':null}              | {'a':['x',1,2],'n':0.5}
            SEQ (n INTEGER)               | [{'n':1,'x':1}]           | [{'n':2}]                         | items[0].x
            SEQ (n INTEGER, m INTEGER)    | [{'m':1},{'n':0.5}]       | array_replace(items, {}, {'m':2}) | items[1].n
            SEQ (n INTEGER)               | [{'x':1},{'x':2}]         | array_distinct(items)             | items[0].x
            SEQ (_id STRING)              | [{'_id':'a','x':1}]       | [{}]                              | items[0].x
            SEQ OF ARRAY OF INTEGER       | [[1,'x']]                 | [[1,2]]                           | an element of items[0]
            ARRAY OF INTEGER              | ['x']                     | array_insert(items, 1, 1)         | an element of items
            ARRAY OF INTEGER              | ['x']                     | array_append(items, note)         | an element of items
            MAP (a SEQ, n INTEGER REQUIRED) | {'a':[1]}               | {'a':[2],'n':1}                   | items.a[0]
            """)
    void a_write_keeps_what_it_cannot_see_or_fails(String template, String stored, String value, String expected) {
        List<String> statements = value.contains("items")
                ? List.of("UPDATE c SET items = %s")
                : List.of("UPDATE c SET items = %s", UPSERT + "UPDATE", UPSERT + "UPDATE_LOCAL_DIFF", SAVE);
        for (String sequence : template.contains("SEQ") ? List.of("ARRAY", "LIST") : List.of("")) {
            String type = template.replace("SEQ", sequence);
            String untyped = type.startsWith("MAP") ? "MAP (a " + sequence + ")" : type.substring(0, type.indexOf(' '));
            String collection = "COLLECTION c (items " + untyped + ")";
            for (String statement : statements) {
                ListPeer peer = new ListPeer(1, type);
                if (type.startsWith("LIST")) {
                    peer.insertOldList(stored);
                } else {
                    peer.raw("INSERT INTO " + collection + " DOCUMENTS ({'_id': 1, 'items': " + stored + "})");
                }
                boolean fails = expected.contains("items");
                if (fails) {
                    assertThatThrownBy(() -> peer.run(statement.formatted(value)), "%s: %s", type, statement)
                            .hasMessageContainingAll("drop " + expected + ",", "#undeclared");
                } else {
                    peer.run(statement.formatted(value));
                }
                assertThat(peer.raw("SELECT items FROM " + collection))
                        .as("%s: %s", type, statement)
                        .isEqualTo(fails ? stored : expected);
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            REGISTER (total INTEGER)                 | {'discount':5,'total':25} | {'total':42}       | items.discount
            REGISTER (n INTEGER, m INTEGER)          | {'m':1,'n':0.5}           | {'m':2,'n':null}   | items.n
            REGISTER (n INTEGER, m INTEGER REQUIRED) | {'n':1}                   | {'m':2}            | items.n
            REGISTER OF ARRAY OF INTEGER             | {'a':['x'],'b':1}         | {'a':[1]}          | an element of items.a
            """)
    void a_change_of_a_register_with_hidden_fields_fails(String type, String stored, String value, String hidden) {
        ListPeer peer = new ListPeer(1, type);
        peer.raw("INSERT INTO COLLECTION c (items REGISTER) DOCUMENTS ({'_id': 1, 'items': " + stored + "})");
        for (String statement :
                List.of("UPDATE c SET items = %s", UPSERT + "UPDATE", UPSERT + "UPDATE_LOCAL_DIFF", SAVE)) {
            assertThatThrownBy(() -> peer.run(statement.formatted(value)), statement)
                    .hasMessageContainingAll("cannot see " + hidden + ".", "#undeclared");
        }
        assertThat(peer.raw("SELECT items FROM c")).isEqualTo(stored);
    }

    @Test
    void a_hidden_null_does_not_stop_the_change_of_a_register() {
        ListPeer peer = new ListPeer(1, "REGISTER (total INTEGER)");
        peer.raw(
                "INSERT INTO COLLECTION c (items REGISTER) DOCUMENTS ({'_id': 1, 'items': {'discount': null, 'total': 30}})");
        peer.set("{'total': 42}");
        assertThat(peer.raw("SELECT items FROM c")).isEqualTo("{'discount':null,'total':42}");
    }

    @Test
    void only_an_assignment_of_null_replaces_a_hidden_value() {
        ListPeer peer = new ListPeer(1, "INTEGER");
        peer.raw("INSERT INTO c DOCUMENTS ({'_id': 1, 'items': 0.5})");
        peer.run(UPSERT.formatted("null") + "UPDATE");
        assertThat(peer.raw("SELECT items FROM c")).isEqualTo("0.5");
        peer.set("null");
        assertThat(peer.raw("SELECT items FROM c")).isEqualTo("null");
    }
}
