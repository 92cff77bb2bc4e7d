package io.ibid.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.server.feed.Connectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes that need a unique value or a row which another write gives up. */
class HeldValuesTest extends BacklogFixture {
    @Test
    void a_write_waits_for_the_value_that_a_waiting_write_gives_up() throws Exception {
        sql("""
                CREATE TABLE t (id int PRIMARY KEY, name text UNIQUE, boss int REFERENCES t, tag text);
                INSERT INTO t VALUES (2, 'b', NULL), (3, 'c', NULL), (4, 'd', NULL), (5, 'e', NULL), (1, 'a', 3);
                CREATE FUNCTION busy() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'busy' USING ERRCODE = '55000'; END $$;
                CREATE TRIGGER busy BEFORE UPDATE ON t FOR EACH ROW WHEN (NEW.tag IS NOT NULL) EXECUTE FUNCTION busy()""");
        connectTables("{'t':{}}");
        offline("UPDATE t SET tag = 'waits' WHERE _id = 1");
        sync();
        offline(
                "UPDATE t SET name = 'spare', boss = 2 WHERE _id = 1",
                "UPDATE t SET name = 'a' WHERE _id = 2",
                "UPDATE t SET name = 'b' WHERE _id = 1",
                "DELETE FROM t WHERE _id = 3",
                "UPDATE t SET name = 'e' WHERE _id = 4");
        sync();
        sql("DROP FUNCTION busy CASCADE");

        awaitListed("{'id':4,'s':'23505','v':{'name':'e'}}");
        assertThat(rows("t")).containsExactly("(1,b,2,waits)", "(2,a,,)", "(4,d,,)", "(5,e,,)");
    }

    @ParameterizedTest
    @Tag("long")
    @ValueSource(booleans = {false, true})
    void half_of_a_swap_waits_for_the_other_beside_an_invalid_write(boolean isOtherEvicted) throws Exception {
        sql("""
                CREATE TABLE t (id int PRIMARY KEY, name text UNIQUE, note varchar(2), tag text);
                INSERT INTO t VALUES (1, 'a'), (2, 'b');
                CREATE FUNCTION busy() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'busy' USING ERRCODE = '55000'; END $$;
                CREATE TRIGGER busy BEFORE UPDATE ON t FOR EACH ROW WHEN (NEW.tag IS NOT NULL) EXECUTE FUNCTION busy()""");
        connectTables("{'t':{}}");
        if (isOtherEvicted) {
            dql("EVICT FROM t WHERE _id = 1");
        }
        offline(
                "UPDATE t SET tag = 'waits' WHERE _id = 1",
                "UPDATE t SET note = 'long' WHERE _id = 2",
                "UPDATE t SET name = 'b' WHERE _id = 1; UPDATE t SET name = 'a' WHERE _id = 2");
        sync();
        sql("DROP FUNCTION busy CASCADE");

        awaitListed("{'id':2,'s':'22001','v':{'note':'long'}}");
        assertThat(rows("t")).containsExactly("(1,b,,waits)", "(2,a,,)");
    }

    @Test
    @Tag("long")
    void a_swap_passes_before_the_next_commit_of_its_batch() throws Exception {
        sql("""
                CREATE TABLE lists (id int PRIMARY KEY, name text UNIQUE);
                CREATE TABLE items (id int PRIMARY KEY, list int REFERENCES lists ON DELETE CASCADE);
                INSERT INTO lists VALUES (1, 'a'), (2, 'b'); INSERT INTO items VALUES (1, 1)""");
        connectTables("{'lists':{},'items':{}}");
        connectors.close();
        offline(
                "UPDATE lists SET name = 'spare' WHERE _id = 1",
                "UPDATE lists SET name = 'a' WHERE _id = 2",
                "UPDATE lists SET name = 'b' WHERE _id = 1");
        deliver();
        offline(
                "DELETE FROM items",
                "DELETE FROM lists WHERE _id = 1",
                "INSERT INTO lists DOCUMENTS ({'_id': 3, 'name': 'b'})");
        deliver();
        connectors = new Connectors(database, () -> allowed);
        sync();

        assertThat(rows("lists")).containsExactly("(2,a)", "(3,b)");
        awaitListed();
    }
}
