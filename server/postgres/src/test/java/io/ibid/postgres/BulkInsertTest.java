package io.ibid.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import io.ibid.postgres.session.BulkInsert;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.server.feed.Connectors;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BulkInsertTest extends ConnectorFixture {
    private static final List<String> NOTES =
            List.of("", "\\N", "\\.", "\n\\.\n", "a\tb", "\r\n", "\\", "\"'", "tee 🍵");

    @ParameterizedTest
    @ValueSource(ints = {BulkInsert.ROWS_MIN - 1, BulkInsert.ROWS_MIN})
    void text_stays_text_and_null_stays_null(int count) throws Exception {
        sql(STOCK);
        connect("stock");
        List<String> notes = IntStream.range(0, count)
                .mapToObj(id -> id < NOTES.size() ? NOTES.get(id) : null)
                .toList();
        insert(notes);
        awaitConfirmation();
        assertThat(sql("SELECT note FROM stock WHERE shelf = 0 ORDER BY id")).isEqualTo(notes);
    }

    @Test
    void a_conflicting_or_bad_row_does_not_fail_its_batch() throws Exception {
        sql(STOCK + "ALTER TABLE stock ADD CHECK (note <> '200')");
        connect("stock");
        connectors.close();
        insert(IntStream.range(0, 256).mapToObj(String::valueOf).toList());
        sql("INSERT INTO stock VALUES (3, 7, 'office')");
        connectors = new Connectors(database, () -> allowed);
        awaitConfirmation();
        assertThat(sql("SELECT count(*) || ' ' || sum(shelf) FROM stock WHERE note = id::text"))
                .containsExactly("255 7");
        awaitDocuments("SELECT _id.id AS id, sqlState FROM connector_rejections", "{'id':200,'sqlState':'23514'}");
    }

    private void insert(List<String> notes) {
        List<Value> documents = IntStream.range(0, notes.size())
                .<Value>mapToObj(id -> Value.Struct.EMPTY
                        .with("_id", Value.of(id))
                        .with("note", notes.get(id) == null ? Value.NULL : Value.of(notes.get(id))))
                .toList();
        database.execute(
                        "INSERT INTO stock DOCUMENTS (:all)",
                        Value.Struct.EMPTY.with("all", new Value.Array(documents)),
                        ExecuteOptions.STANDARD)
                .close();
    }
}
