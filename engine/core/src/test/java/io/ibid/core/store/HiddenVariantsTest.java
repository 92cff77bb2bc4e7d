package io.ibid.core.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.store.decision.IndexWork;
import io.ibid.core.value.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A statement warns when its write hides a value of another CRDT type, or its declaration hides a later one. */
final class HiddenVariantsTest {
    private static void assertWarned(ListPeer peer, String statement) {
        assertThat(peer.warnings).as(statement).singleElement().asString().contains("of c: items", "ibid schema set");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            COUNTER              | 10      | true
            PN_COUNTER           | 10      | [0]
            LIST                 | []      | [1]
            REGISTER (a INTEGER) | {'a':1} | {'a':2}
            MAP OF COUNTER       | {'a':1} | {'a':true}
            MAP                  | {'a':1} | 'text'
            """)
    void the_writer_and_the_reader_both_warn(String type, String declared, String undeclared) {
        ListPeer peer = new ListPeer(1, type).insert(declared);
        IndexShape index = new IndexShape("c", "i", List.of(new IndexShape.Key(Path.of("items"), false)), true);
        peer.store.write(IndexWork.create(peer.store.store.head(), index, false));
        peer.store.work(Integer.MAX_VALUE, 1_000);
        String upsert = "INSERT INTO c DOCUMENTS ({'_id': 1, 'items': %s}) ON ID CONFLICT DO UPDATE";
        for (String write : List.of(upsert + "_LOCAL_DIFF", "UPDATE c SET items = %s", upsert)) {
            peer.raw(write.formatted(undeclared));
            assertWarned(peer, write);
        }
        assertThat(peer.items()).isEqualTo(declared);
        for (String query : List.of(
                "SELECT * FROM %s",
                "SELECT items FROM %s WHERE _id = 1",
                "SELECT MAX(items) FROM %s",
                "SELECT _id FROM %s USE INDEX '' WHERE items = " + declared,
                "SELECT COUNT(*) FROM %s USE INDEX 'i' WHERE items = " + declared)) {
            peer.run(query.formatted("c"));
            assertWarned(peer, query);
            peer.raw(query.formatted("COLLECTION c (items " + type + ")"));
            assertWarned(peer, query);
        }
        peer.run("UPDATE c SET note = 'other' WHERE _id = 1", "SELECT note FROM c");
        assertThat(peer.warnings).isEmpty();
    }

    @Test
    void a_declared_write_ends_the_warnings_of_reads() {
        ListPeer peer = new ListPeer(1, "COUNTER").insert("10");
        peer.raw("UPDATE COLLECTION c (items REGISTER) SET items = 100");
        String decrement = "UPDATE c APPLY items INCREMENT BY -1 WHERE items > 0";
        peer.run(decrement);
        assertWarned(peer, decrement);
        assertThat(peer.run(decrement, "SELECT items FROM c")).isEqualTo("8");
        assertThat(peer.warnings).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {"COUNTER|1", "LIST|[1]", "MAP|{'a':1}"})
    void null_under_a_schema_gives_no_warning(String type, String value) {
        ListPeer peer = new ListPeer(1, type).insert(value);
        for (String next : List.of("null", value, "null")) {
            assertThat(peer.run("UPDATE c SET items = " + next, "SELECT items FROM c"))
                    .isEqualTo(next);
            assertThat(peer.warnings).isEmpty();
        }
    }

    @Test
    void a_bare_register_of_a_schema_accepts_a_stored_map() {
        ListPeer peer = new ListPeer(1, "REGISTER REQUIRED").insert("'text'");
        peer.raw("UPDATE c SET items = {'a': {'b': 1}}");
        assertThat(peer.items()).isEqualTo("{'a':{'b':1}}");
        assertThat(peer.warnings).isEmpty();
        assertThat(peer.raw("SELECT items FROM COLLECTION c (items REGISTER)")).isEqualTo("'text'");
        peer.options = StatementOptions.STRICT.withSchema(peer.options.schema());
        assertThat(peer.run("SELECT items.a.b FROM c")).isEqualTo("1");
        assertThat(peer.written("INSERT INTO c SELECT * FROM c ON ID CONFLICT DO UPDATE_LOCAL_DIFF"))
                .isEmpty();
        peer.set("{'c': 1}");
        assertThat(peer.warnings).isEmpty();
        peer.raw("UPDATE c SET items = {'d': 1}");
        assertThat(peer.items()).isEqualTo("{'d':1}");
        new ListPeer(peer.store, "REGISTER").run("UPDATE c UNSET items");
        assertThat(peer.raw("SELECT items FROM c")).isEqualTo("MISSING");
    }
}
