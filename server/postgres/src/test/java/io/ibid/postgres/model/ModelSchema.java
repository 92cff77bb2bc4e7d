package io.ibid.postgres.model;

import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The tables of {@link ConnectorModelTest}, as the migrations so far have left them. */
final class ModelSchema {
    static final List<String> TABLES = List.of(
            "lists",
            "items",
            "holds",
            "stock",
            "products",
            "shelves",
            "sales",
            "invoices",
            "lines",
            "members",
            "accounts",
            "clients");

    /** The connector's tables. The only row of {@code marks} changes before each step of the pull. */
    static final String OPTIONS = """
            {"lists": {}, "items": {}, "holds": {}, "stock": {"counters": ["shelf"]}, "products": {"counters": ["sold"]},
             "shelves": {"readOnly": true}, "sales": {"log": true}, "invoices": {}, "lines": {}, "members": {"readOnly": true},
             "accounts": {"omit": ["iban"]}, "clients": {"id": ["id"]}, "marks": {"readOnly": true},
             "trips": {}, "legs": {}, "visits": {}, "bins": {}}""";

    /** Only device n writes to the rows with ids from n times this. All write to the rows below it. */
    static final int IDS_PER_OWNER = 1_000;

    /** The lists with ids from this up to {@link #IDS_PER_OWNER} are never deleted. */
    static final int LASTING_LIST = 500;

    /** The stock that never runs out. */
    static final int AMPLE = 1;

    /** The trigger refuses a tag that begins with "!", mostly with the SQLSTATE that follows. */
    static final List<String> FAILURES = List.of(
            "P0001", "55000", "40001", "40P01", "55P03", "57014", "57P01", "08006", "53100", "XX000", "ZZ999", "42501",
            "23503", "23505", "25006", "0A000", "ZERO.", "UNSET");

    /** The table {@code history} is not connected, and gets each committed version of each row. */
    private static final String SQL = """
            CREATE TYPE mood AS ENUM ('calm', 'glad', 'sad');
            CREATE TABLE lists (id int PRIMARY KEY, name text UNIQUE, code text UNIQUE DEFERRABLE INITIALLY DEFERRED,
                                note varchar(12), tag text);
            CREATE TABLE items (id int PRIMARY KEY, list int NOT NULL REFERENCES lists ON DELETE CASCADE, note varchar(12),
                                price int CHECK (price >= 0), mood mood, tag text, revision int NOT NULL DEFAULT 0);
            CREATE TABLE holds (id int PRIMARY KEY, item int REFERENCES items DEFERRABLE INITIALLY DEFERRED, note varchar(12));
            CREATE TABLE stock (id int PRIMARY KEY, shelf int NOT NULL CHECK (shelf >= 0), note varchar(12));
            CREATE TABLE marks (id int PRIMARY KEY, n int);
            CREATE TABLE history (position serial, collection text, id int, fields jsonb);

            CREATE FUNCTION guard() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                IF NEW.tag LIKE '!ZERO%' THEN PERFORM 1 / (NEW.id - NEW.id);
                ELSIF NEW.tag LIKE '!UNSET%' THEN PERFORM current_setting('app.unset');
                ELSIF NEW.tag LIKE '!%' THEN RAISE 'refused tag' USING ERRCODE = substr(NEW.tag, 2, 5);
                END IF;
                IF TG_TABLE_NAME = 'items' THEN NEW.revision = NEW.revision + 1; END IF;
                RETURN NEW;
            END $$;
            CREATE TRIGGER guard BEFORE INSERT OR UPDATE ON lists FOR EACH ROW EXECUTE FUNCTION guard();
            CREATE TRIGGER guard BEFORE INSERT OR UPDATE ON items FOR EACH ROW EXECUTE FUNCTION guard();
            CREATE FUNCTION remember() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                INSERT INTO public.history (collection, id, fields) VALUES (TG_TABLE_NAME, NEW.id, to_jsonb(NEW));
                RETURN NULL;
            END $$;
            """;

    private static final String ROWS = """
            INSERT INTO lists SELECT id, 'name' || id, 'code' || id, 'first'
                FROM (SELECT 1000 * owner + n FROM generate_series(0, 3) owner, generate_series(1, 3) n UNION SELECT 500) ids (id);
            INSERT INTO items SELECT id, id, 'first', 0, 'sad' FROM lists WHERE id <> 500;
            INSERT INTO holds VALUES (1, 1, 'first');
            INSERT INTO stock VALUES (1, 100000, 'first'), (2, 10, 'first');
            INSERT INTO marks VALUES (0, 0);""";

    final ModelColumn name = new ModelColumn("name");
    final ModelColumn code = new ModelColumn("code");
    final ModelColumn list = new ModelColumn("list");
    final ModelColumn item = new ModelColumn("item");
    final ModelColumn price = new ModelColumn("price");
    final ModelColumn mood = new ModelColumn("mood");
    final ModelColumn shelf = new ModelColumn("shelf");
    final ModelColumn tag = new ModelColumn("tag");
    final ModelColumn label = new ModelColumn("label");
    final ModelColumn sold = new ModelColumn("sold");
    final ModelColumn parts = new ModelColumn("parts");
    final ModelColumn source = new ModelColumn("source");
    final ModelColumn invoice = new ModelColumn("invoice");
    final ModelColumn customer = new ModelColumn("customer");

    /** Lists, items, holds and the stock have it, and a migration renames it in all of them. */
    final ModelColumn note = new ModelColumn("note");

    /** The columns that migrations have added to {@code items}, and not dropped. */
    final List<ModelColumn> added = new ArrayList<>();

    /** The labels of the enum. Only the last is ever renamed. */
    final List<String> moods = new ArrayList<>(List.of("calm", "glad", "sad"));

    final List<Integer> lastingLists = new ArrayList<>(List.of(LASTING_LIST));

    private int lastNumber = 10;

    /** Returns the script that creates and fills all tables. */
    static String script() {
        String triggers = TABLES.stream()
                .map(
                        "CREATE TRIGGER remember AFTER INSERT OR UPDATE OR DELETE ON %s FOR EACH ROW EXECUTE FUNCTION remember();"
                                ::formatted)
                .collect(Collectors.joining());
        return SQL
                + ProductWorkload.SQL
                + SalesWorkload.SQL
                + InvoiceWorkload.SQL
                + OfficeWorkload.SQL
                + ModelEpisodes.SQL
                + triggers
                + ROWS
                + ProductWorkload.ROWS
                + SalesWorkload.ROWS
                + InvoiceWorkload.ROWS
                + OfficeWorkload.ROWS;
    }

    /** Returns the columns that devices assign. */
    List<ModelColumn> registers() {
        return Stream.concat(
                        Stream.of(name, code, list, item, price, mood, tag, note, label, source, invoice, customer),
                        added.stream())
                .toList();
    }

    Value freshText() {
        return Value.of("v" + fresh());
    }

    /** Returns a number that no earlier call has returned, so that a value shows which write it is from. */
    int fresh() {
        return ++lastNumber;
    }

    static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
