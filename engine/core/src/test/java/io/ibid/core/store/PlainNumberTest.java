package io.ibid.core.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.value.Value;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A counter and the plain number of the same name are one value, whichever type a statement declares. */
final class PlainNumberTest {
    private final ListPeer device = new ListPeer(1, "COUNTER");
    private final ListPeer server = device.withoutSchema();

    @ParameterizedTest
    @ValueSource(strings = {"COUNTER", "PN_COUNTER"})
    void a_declared_counter_reads_a_plain_number(String type) {
        server.insert("7");
        ListPeer declaring = new ListPeer(device.store, type + " REQUIRED");
        assertThat(declaring.run("SELECT items FROM c WHERE items = 7")).isEqualTo("7");
        assertThat(declaring.raw("SELECT items FROM COLLECTION c (items " + type + ")"))
                .isEqualTo("7");
        assertThat(declaring.warnings).isEmpty();
    }

    @Test
    void a_declared_integer_follows_the_increments_of_others() {
        ListPeer declaring = new ListPeer(device.store, "INTEGER").insert("10");
        server.run("UPDATE c APPLY items INCREMENT BY -1");
        assertThat(declaring.items()).isEqualTo("9");
        declaring.set("20");
        assertThat(declaring.warnings).isEmpty();
        server.run("UPDATE c APPLY items INCREMENT BY -1");
        assertThat(declaring.items()).isEqualTo("19");
        declaring.run("UPDATE c UNSET items");
        assertThat(server.items()).isEqualTo("MISSING");
    }

    @Test
    void an_increment_of_a_number_in_a_string_fails() {
        server.insert("'100'");
        assertThatThrownBy(() -> server.run("UPDATE c APPLY items INCREMENT BY -1"))
                .hasMessageContaining("SET it to a number");
        assertThat(server.items()).isEqualTo("'100'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'many'", "true", "[1]", "{'a':1}"})
    void an_increment_of_another_value_fails(String value) {
        server.insert(value);
        assertThatThrownBy(() -> server.run("UPDATE c APPLY items INCREMENT BY 1"))
                .hasMessageContaining("SET it to a number");
        assertThat(server.items()).isEqualTo(value);
    }

    @ParameterizedTest
    @ValueSource(strings = {"5", "'text'", "[1]"})
    void a_nested_write_hides_no_plain_value(String value) {
        server.insert(value);
        assertThatThrownBy(() -> server.run("UPDATE c SET items.a = 1")).hasMessageContaining("would hide items");
        assertThatThrownBy(() -> server.run("UPDATE c APPLY items.a.b INCREMENT BY 1"))
                .hasMessageContaining("would hide items");
        assertThat(server.items()).isEqualTo(value);
    }

    @ParameterizedTest
    @ValueSource(strings = {"null", "''", "[]"})
    void a_nested_write_replaces_a_blank_value(String value) {
        server.insert(value);
        server.run("UPDATE c SET items.a = 1");
        assertThat(server.items()).isEqualTo("{'a':1}");
    }

    @Test
    void strict_mode_gives_its_number_to_the_counter_too() {
        device.insert("10");
        assertThat(server.run(StatementOptions.STRICT, "UPDATE c SET items = 100", "SELECT items FROM c"))
                .containsExactly(Value.of(100));
        assertThat(server.warnings).isEmpty();
        assertThat(device.run("UPDATE c SET items = items - 1", "SELECT items FROM c"))
                .isEqualTo("99");
    }

    @Test
    void an_increment_continues_a_later_number_that_hides_the_counter() {
        device.insert("10");
        server.run("UPDATE COLLECTION c (items REGISTER) SET items = 50");
        ListPeer other = new ListPeer(2, "COUNTER").withoutSchema();
        other.syncWith(server);
        server.run("UPDATE c APPLY items INCREMENT BY -1");
        other.run("UPDATE c APPLY items INCREMENT BY -2");
        other.syncWith(server);
        assertThat(device.items()).isEqualTo("47");
    }

    @Test
    void an_inserted_number_yields_to_the_restart_of_a_writer_that_it_knows() {
        ListPeer other = new ListPeer(2, "COUNTER");
        other.insert("1").run("DELETE FROM c");
        other.syncWith(server);
        other.run("/*+ {\"#restart_counters\": true} */ INSERT INTO c DOCUMENTS ({'_id': 1, 'items': 100})");
        server.store.advanceClock(1_000);
        other.syncWith(server.insert("50"));
        assertThat(server.items()).isEqualTo("100");
        assertThat(other.items()).isEqualTo("100");
    }

    @Test
    void the_first_increment_leaves_no_conflict() {
        ListPeer other = new ListPeer(2, "COUNTER");
        other.syncWith(server.insert("100"));
        other.run("UPDATE c APPLY items INCREMENT BY -1");
        assertThat(other.warnings).isEmpty();
        assertThat(other.run("SELECT conflicts(c) FROM c")).isEqualTo("MISSING");
    }

    @Test
    void a_number_counts_in_the_transaction_that_inserts_it() {
        assertThat(server.run(
                        "INSERT INTO c DOCUMENTS ({'_id': 1, 'items': 100})",
                        "UPDATE c APPLY items INCREMENT BY -1",
                        "UPDATE c UNSET items",
                        "UPDATE c SET items = 50",
                        "UPDATE c APPLY items INCREMENT BY -1",
                        "SELECT items FROM c"))
                .isEqualTo("49");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SET items = 2.5",
                "SET items = '50'",
                "SET items = items * 0.25",
                "APPLY items PN_INCREMENT BY 0.5"
            })
    void a_write_that_would_hide_the_count_fails(String change) {
        device.insert("10");
        assertThatThrownBy(() -> server.run("UPDATE c " + change)).hasMessageContaining("items is a COUNTER");
        assertThat(server.items()).isEqualTo("10");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            MAP OF COUNTER | {'n':5} | items = {'n': items.n + 1} | {'n':7}
            LIST (n COUNTER) | [{'_id':'a','n':5}] | items = array_update(items, 'a', {'n': 6}) | [{'_id':'a','n':7}]
            """)
    void a_nested_number_counts_with_and_without_the_schema(String type, String start, String change, String result) {
        ListPeer declaring = new ListPeer(device.store, type);
        if (type.startsWith("LIST")) {
            server.run("INSERT INTO COLLECTION c (items LIST) DOCUMENTS ({'_id': 1, 'items': " + start + "})");
        } else {
            server.insert(start);
        }
        ListPeer other = new ListPeer(2, type);
        other.syncWith(server);
        declaring.run("UPDATE c SET " + change);
        other.run("UPDATE c SET " + change);
        other.syncWith(server);
        assertThat(other.items()).isEqualTo(result);

        server.run("UPDATE c SET " + change.replace('6', '8'));
        other.run("UPDATE c SET " + change.replace('6', '8'));
        other.syncWith(server);
        assertThat(other.items()).isEqualTo(result.replace('7', '9'));
    }
}
