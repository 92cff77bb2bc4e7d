package io.ibid.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.server.feed.Connectors;
import io.ibid.server.feed.UnappliedWrites;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a rejection holds, and how the app and the operator retry it. */
class RetriesTest extends ConnectorFixture {
    private static final String SALE = "{'collection':'stock','id':1,'sequence':1}";

    @Test
    void an_app_retries_the_connectors_copy_once_whatever_it_has_made_of_the_rejection() throws Exception {
        sql(STOCK + "INSERT INTO stock VALUES (1, 10, 'a'), (2, 10, 'b')");
        connect("stock");
        dql("UPDATE stock APPLY shelf INCREMENT BY -11 WHERE _id = 1");
        awaitDocuments(
                "SELECT state, `values`, increments, document FROM connector_rejections",
                "{'state':'rejected','values':{'shelf':-1},'increments':{'shelf':-11},'document':{'shelf':-1,'note':'a'}}");
        sql("UPDATE stock SET shelf = 30 WHERE id = 1");
        awaitDocuments("SELECT shelf FROM stock WHERE _id = 1", "{'shelf':30}");

        String forged = "{'collection':'stock','id':2,'sequence':1}";
        dql("UPDATE connector_rejections SET increments.shelf = 500, `values`.note = 'edited'");
        dql("INSERT INTO connector_rejections DOCUMENTS ({'_id': " + forged + ", 'values': {'note': 'forged'}})");
        for (String id : List.of(SALE, forged, SALE)) {
            dql("INSERT INTO connector_retries DOCUMENTS ({'_id': " + id + "})");
            awaitDocuments("SELECT * FROM connector_retries");
        }
        awaitConfirmation();

        assertThat(sql("SELECT shelf || note FROM stock ORDER BY id")).containsExactly("19a", "10b");
        assertThat(dql("SELECT _id.id AS id FROM connector_rejections")).containsExactly(json("{'id':2}"));
    }

    @Test
    void the_operator_retries_each_kind_of_rejected_write() throws Exception {
        sql("""
                CREATE TABLE lists (id int PRIMARY KEY);
                CREATE TABLE items (id int PRIMARY KEY, list int REFERENCES lists ON DELETE CASCADE, n int CHECK (n > 0), note text);
                CREATE TABLE holds (item int REFERENCES items);
                INSERT INTO lists VALUES (1), (2); INSERT INTO items VALUES (1, 1, 1, 'a'), (2, 2, 2, 'b');
                INSERT INTO holds VALUES (2)""");
        connect("items");
        connectors.close();
        dql("UPDATE items SET n = 5, extra = 'kept' WHERE _id = 1");
        dql("DELETE FROM items WHERE _id = 2");
        dql("INSERT INTO items DOCUMENTS ({'_id': 3, 'n': 0}), ({'_id': 4, 'n': 0})");
        sql("DELETE FROM lists WHERE id = 1");
        connectors = new Connectors(database, () -> allowed);
        awaitDocuments(
                "SELECT operation, `values`, document FROM connector_rejections WHERE _id.id < 4 ORDER BY _id.id",
                "{'operation':'update','values':{'n':5},'document':{'list':1,'n':5,'note':'a','extra':'kept'}}",
                "{'operation':'delete','values':{},'document':{'list':2,'n':2,'note':'b'}}",
                "{'operation':'insert','values':{'n':0}}");

        sql("""
                INSERT INTO lists VALUES (1); DELETE FROM holds; ALTER TABLE items DROP CONSTRAINT items_n_check;
                INSERT INTO items VALUES (4, 2, 4, 'office')""");
        awaitDocuments("SELECT note FROM items WHERE _id = 4", "{'note':'office'}");
        assertThat(unapplied().retry(null)).isEqualTo(new UnappliedWrites.Retried(3, 1));
        awaitConfirmation();

        assertThat(sql("SELECT concat(id, n, note) FROM items ORDER BY id")).containsExactly("15a", "30", "44office");
        Value left = ((Value.Struct) dql("SELECT _id FROM connector_rejections").getFirst()).get("_id");
        assertThatThrownBy(() -> unapplied().retry(left)).hasMessageContaining("another document has its id");
        assertThatThrownBy(() -> unapplied().retry(json(SALE))).hasMessageContaining("has no rejection");
    }

    @Test
    @Tag("long")
    void values_that_no_rejection_can_hold_are_listed_in_parts_until_it_is_dismissed() throws Exception {
        sql(
                "CREATE TABLE notes (id int PRIMARY KEY, body text CHECK (length(body) < 9)); INSERT INTO notes VALUES (1)");
        connect("notes");
        String body = "a😀".repeat(600_000);
        database.execute(
                        "UPDATE notes SET body = :body",
                        Value.Struct.EMPTY.with("body", Value.of(body)),
                        ExecuteOptions.STANDARD)
                .close();
        waiting().untilTrue(() -> progress().rejections() == 1);

        String joined = dql("SELECT json FROM connector_rejections WHERE state = 'part' ORDER BY _id.part").stream()
                .map(part -> ((Value.Text) ((Value.Struct) part).get("json")).value())
                .collect(Collectors.joining());
        assertThat(((Value.Struct) Json.parse(joined))
                        .get("values")
                        .equals(Value.Struct.EMPTY.with("body", Value.of(body))))
                .isTrue();

        dql("DELETE FROM connector_rejections WHERE state = 'rejected'");
        awaitDocuments("SELECT _id FROM connector_rejections");
        assertThat(unapplied().retry(null)).isEqualTo(new UnappliedWrites.Retried(0, 0));
    }

    private UnappliedWrites unapplied() {
        return connectors.unapplied("shop");
    }
}
