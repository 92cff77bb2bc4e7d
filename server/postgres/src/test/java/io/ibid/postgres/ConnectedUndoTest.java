package io.ibid.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.postgres.table.SetupSql;
import io.ibid.postgres.table.TableChoice;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.server.feed.Connector;
import io.ibid.server.feed.ConnectorUndo;
import io.ibid.server.feed.Connectors;
import io.ibid.server.http.Fields;
import io.ibid.server.routing.Role;
import io.ibid.testbed.LocalPostgres;
import io.ibid.testkit.Wait;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An undo on connected tables is right, or refuses before it writes. */
class ConnectedUndoTest extends ConnectorFixture {
    private static final String COUNTED = "UPDATE COLLECTION stock (shelf COUNTER) APPLY shelf ";
    private static final String STOCKED = STOCK + "INSERT INTO stock VALUES (1, 100, 'a'), (2, 100, 'b');";
    private static final String COUNTER = "'stock':{'counters':['shelf']}";
    private static final String FAMILY = """
            CREATE TABLE orders (id serial PRIMARY KEY, shop int, client text);
            CREATE TABLE lines (id serial PRIMARY KEY, parent int REFERENCES orders ON DELETE CASCADE);
            CREATE TABLE gifts (id serial PRIMARY KEY, line int REFERENCES lines ON DELETE SET NULL);
            INSERT INTO orders (shop, client) VALUES (7, 'Ann'), (7, 'Bob');
            INSERT INTO lines (parent) VALUES (1), (1), (2); INSERT INTO gifts (line) VALUES (1), (3);""";
    private static final String FAMILY_OPTIONS = "'orders':{'id':['shop','id']},'lines':{},'gifts':{}";

    private final MemoryArchive archive = new MemoryArchive();
    private String span = "";
    private int beats;

    @BeforeEach
    void record() {
        connectors.close();
        database.close();
        database = OpenDatabase.open(DatabaseOptions.server(folder, "demo").recordedBy(archive));
        connectors = new Connectors(database, () -> allowed);
    }

    @Test
    void offline_edits_count_whether_they_arrive_before_the_undo_or_after_it() throws Exception {
        offline_edits_count_after("ibid DELETE FROM stock WHERE true");
    }

    @ParameterizedTest
    @Tag("long")
    @ValueSource(
            strings = {
                "DELETE FROM stock",
                "TRUNCATE stock",
                "UPDATE stock SET shelf = 50, note = 'x'",
                "ibid UPDATE stock SET note = 'x' WHERE true",
                "ibid " + COUNTED + "RESTART WITH 50 WHERE true"
            })
    void offline_edits_count_after(String mistake) throws Exception {
        connectTables(STOCKED, COUNTER);
        try (OpenDatabase early = till();
                OpenDatabase second = till();
                OpenDatabase late = till()) {
            for (OpenDatabase till : List.of(early, late)) {
                sync(till, write(till, COUNTED + "INCREMENT BY -3 WHERE true"));
            }
            write(early, COUNTED + "INCREMENT BY -7 WHERE _id = 1");
            long ofEarly = write(early, "UPDATE stock SET note = 'early' WHERE _id = 1");
            write(late, COUNTED + "INCREMENT BY -10 WHERE true");
            long ofLate = write(late, "UPDATE stock SET note = 'late' WHERE _id = 2");
            make(mistake);
            sync(early, ofEarly);
            sync(second, write(second, COUNTED + "INCREMENT BY -1 WHERE _id = 1"));

            undoTwice("");
            assertThat(connectors.unapplied("shop").retry(null).skipped()).isZero();
            awaitConfirmation();
            assertThat(rows("stock")).containsExactly("(1,86,early)", "(2,94,b)");
            assertThat(dql("SELECT * FROM connector_rejections")).isEmpty();
            sync(late, ofLate);
            assertThat(rows("stock")).containsExactly("(1,76,early)", "(2,84,late)");
            awaitDocuments("SELECT shelf FROM stock ORDER BY _id", "{'shelf':76}", "{'shelf':84}");
        }
    }

    @Test
    @Tag("long")
    void an_edit_counts_that_arrives_during_the_undo_of_a_devices_deletion() throws Exception {
        connectTables(STOCKED, COUNTER);
        try (OpenDatabase careless = till();
                OpenDatabase offline = till()) {
            long sale = write(offline, COUNTED + "INCREMENT BY -7 WHERE _id = 1");
            long first = database.publishedCommit() + 1;
            sync(careless, write(careless, "DELETE FROM stock WHERE true"));
            span = "'from':" + first + ",'to':" + database.publishedCommit();
            ConnectorUndo real = connectors.beginUndo().getFirst();
            Object overtaken = Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {ConnectorUndo.class}, (proxy, method, arguments) -> {
                        if (method.getName().equals("rehearse")) {
                            sync(offline, sale);
                        }
                        return method.invoke(real, arguments);
                    });

            undo(List.of((ConnectorUndo) overtaken), ",'apply':true");
            connectors.unapplied("shop").retry(null);
            awaitConfirmation();
            assertThat(rows("stock")).containsExactly("(1,93,a)", "(2,100,b)");
        }
    }

    @Test
    void an_update_of_the_backend_counts_that_precedes_the_push_of_the_deletion() throws Exception {
        connectTables(
                STOCKED + "ALTER TABLE stock ADD tags jsonb DEFAULT jsonb_build_object('a', 1, 'b', 2);", COUNTER);
        sql(
                "BEGIN; UPDATE stock SET shelf = 93, note = 'office', tags = tags - 'a' || '{\"c\": {\"d\": 3}}' WHERE id = 1");
        long mistake = write(database, "DELETE FROM stock WHERE true");
        span = "'from':" + mistake + ",'to':" + mistake;
        sql("COMMIT");
        waiting().untilTrue(() -> rows("stock").isEmpty());

        undoTwice("");

        assertThat(sql("SELECT concat_ws(' ', shelf, note, tags) FROM stock ORDER BY id"))
                .containsExactly("93 office {\"b\": 2, \"c\": {\"d\": 3}}", "100 b {\"a\": 1, \"b\": 2}");
    }

    @Test
    @Tag("long")
    void an_evicted_share_that_returns_before_the_undo_does_not_count_again() throws Exception {
        connectTables(STOCKED, COUNTER);
        try (OpenDatabase till = till()) {
            sync(till, write(till, COUNTED + "INCREMENT BY -3 WHERE _id = 1"));
            write(database, "EVICT FROM stock WHERE _id = 1");
            run("UPDATE stock SET note = 'c' WHERE id = 1");
            make("DELETE FROM stock");
            sync(till, write(till, COUNTED + "INCREMENT BY -7 WHERE _id = 1"));

            undoTwice("");

            assertThat(sql("SELECT shelf FROM stock ORDER BY id")).containsExactly("90", "100");
        }
    }

    @Test
    void an_undo_restores_only_the_rows_that_its_cascade_deleted() throws Exception {
        connectTables(FAMILY, FAMILY_OPTIONS);
        make("ibid DELETE FROM orders WHERE _id.id = 1");
        run("DELETE FROM lines WHERE id = 3");

        assertThat(undo(",'collections':['orders']").get("unselectedChildren")).isEqualTo(texts(List.of("lines")));
        assertRefused(",'collections':['lines']", "23503");
        undoTwice("");
        assertThat(rows("orders", "lines", "gifts"))
                .containsExactly("(1,7,Ann)", "(2,7,Bob)", "(1,1)", "(2,1)", "(1,1)", "(2,)");
    }

    @ParameterizedTest
    @Tag("long")
    @ValueSource(
            strings = {
                "ibid DELETE FROM orders WHERE true",
                "DELETE FROM orders",
                "TRUNCATE orders RESTART IDENTITY CASCADE"
            })
    void parents_and_children_return_across_batches(String mistake) throws Exception {
        connectTables(FAMILY + """
                ALTER TABLE lines ADD next int REFERENCES lines, ADD padding text DEFAULT repeat('x', 9000);
                INSERT INTO lines (parent) SELECT 1 FROM generate_series(4, 70); UPDATE lines SET next = 70 WHERE id < 3""", FAMILY_OPTIONS);
        List<String> before = rows("orders", "lines", "gifts");
        make(mistake);

        undoTwice("");
        assertThat(rows("orders", "lines", "gifts").equals(before)).isTrue();
        assertThat(sql("SELECT nextval('orders_id_seq') > 2")).containsExactly("t");
    }

    @Test
    @Tag("long")
    void children_do_not_return_to_the_row_that_has_taken_their_parents_key() throws Exception {
        connectTables(FAMILY, FAMILY_OPTIONS);
        make("TRUNCATE orders RESTART IDENTITY CASCADE");
        run("INSERT INTO orders (shop, client) VALUES (7, 'Eve')");

        assertRefused("", "lines: the rows would refer to a parent");
    }

    @Test
    void an_undo_is_refused_table_by_table() throws Exception {
        Map<String, String> reasons = Map.of(
                "sales",
                "the table is a log",
                "people",
                "the rows would return without",
                "members",
                "the table is read-only",
                "bills",
                "the column id is read-only",
                "names",
                "PostgreSQL would reject the row 1");
        connectTables(
                STOCKED + """
                CREATE TABLE sales (id int PRIMARY KEY); CREATE TABLE people (id int PRIMARY KEY, iban text);
                CREATE TABLE members (id int PRIMARY KEY); CREATE TABLE names (id int PRIMARY KEY, name text UNIQUE);
                CREATE TABLE bills (id serial PRIMARY KEY, uid text NOT NULL UNIQUE);
                INSERT INTO sales VALUES (1); INSERT INTO people VALUES (1, 'DE'); INSERT INTO members VALUES (1);
                INSERT INTO names VALUES (1, 'a'); INSERT INTO bills VALUES (1, 'u');""" + trigger("sales", "UPDATE stock SET shelf = shelf - 10"),
                COUNTER
                        + ",'sales':{'log':true},'people':{'omit':['iban']},'members':{'readOnly':true},'bills':{'id':'uid'},'names':{}");
        make("DELETE FROM stock; DELETE FROM " + String.join("; DELETE FROM ", reasons.keySet()));
        run("INSERT INTO names VALUES (2, 'a')");

        String refusal = assertRefused("", "give --collection stock");
        reasons.forEach((table, reason) -> assertThat(refusal).contains(table + ": " + reason));
        undoTwice(",'collections':['stock','people'],'force':['people']");
        assertThat(rows("stock", "people")).containsExactly("(1,100,a)", "(2,100,b)", "(1,)");

        String forced = ",'collections':['names'],'force':['names'],'apply':true";
        assertThatThrownBy(() -> undo(forced)).hasMessageContaining("1 rejected in names");
        assertThatThrownBy(() -> undo(forced)).hasMessageContaining("1 rejected in names");
        assertThat(Json.write(undo(",'collections':['names']")))
                .contains("1 rejected in names")
                .doesNotContain("alreadyUndone");
        run("DELETE FROM names");
        connectors.unapplied("shop").retry(null);
        assertThat(Json.write(undo(forced))).contains("\"alreadyUndone\":1");
    }

    @Test
    void a_refusal_names_exactly_what_forcing_accepts() throws Exception {
        connectTables(
                FAMILY + "CREATE TABLE views (parent int REFERENCES orders ON DELETE SET NULL);"
                        + trigger("orders", "NEW.shop = 0"),
                "'orders':{'omit':['client']},'lines':{},'gifts':{}");
        make("DELETE FROM orders");

        assertThat(assertRefused("", "--force orders"))
                .contains(
                        "columns client",
                        "rows of public.views",
                        "old values of shop",
                        "lines: its rows refer to orders")
                .doesNotContain("--force lines", "--force gifts", "23503");
        undoTwice(",'force':['orders']");
        assertThat(rows("lines")).hasSize(3);
    }

    /** A trigger is given as its events and its statement. Without a refusal, the rows must be as they were. */
    @ParameterizedTest
    @Tag("long")
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            | ALTER TABLE t ADD g int GENERATED ALWAYS AS (n * 2) STORED | | DELETE FROM t | |
            | ALTER TABLE t ADD g int GENERATED ALWAYS AS IDENTITY | | DELETE FROM t | | identity columns g
            | ALTER TABLE t ADD r real DEFAULT 1 | | ibid UPDATE t SET r = 52.5200066 WHERE true | |
            | ALTER TABLE t ADD UNIQUE (n) DEFERRABLE | | UPDATE t SET n = 30 - n | |
            | ALTER TABLE side ADD t int REFERENCES t ON DELETE CASCADE | | DELETE FROM t | | rows of public.side
            | ALTER TABLE side ADD t int DEFAULT 1 REFERENCES t | | ibid DELETE FROM t WHERE true | |
            'columns':['n'] | | | ibid UPDATE t SET n = 0 WHERE true | |
            'columns':['n'] | | | ibid DELETE FROM t WHERE true | | columns s
            'readOnlyColumns':['s'] | | | UPDATE t SET n = 0 | |
            'readOnlyColumns':['s'] | | | UPDATE t SET s = 'x' | | column s is read-only
            'readOnly':true | | | ibid DELETE FROM t WHERE true | |
            'log':true | | | DELETE FROM t | |
            'filter':'n > 0' | | | DELETE FROM t | |
            'filter':'n > 0' | | | UPDATE t SET n = 0 | | 23505
            'counters':['n'] | ALTER TABLE t ADD CHECK (n > 0) | | ibid UPDATE COLLECTION t (n COUNTER) APPLY n INCREMENT BY -15 WHERE true | |
            'counters':['n'] | ALTER TABLE t ALTER n SET NOT NULL | | ibid UPDATE t UNSET n WHERE true | |
            'counters':['n'] | | | DELETE FROM t | INSERT INTO t VALUES (1, 10, 'A') |
            | | BEFORE INSERT OR UPDATE: NEW.s = upper(NEW.s) | ibid UPDATE t SET s = 'x' WHERE true | |
            | | BEFORE INSERT: NEW.n = 0 | DELETE FROM t | | old values of n
            | | AFTER INSERT: UPDATE side SET n = n - 1 | DELETE FROM t | | write to public.side
            | | AFTER DELETE: UPDATE side SET n = n + 1 | DELETE FROM t | | write to public.side
            | | AFTER INSERT: INSERT INTO side VALUES (1) | DELETE FROM t | | write to public.side
            | | AFTER INSERT OR DELETE: INSERT INTO side VALUES (1) | DELETE FROM t | |
            | | | DELETE FROM t | ALTER TABLE t RENAME s TO label |
            | | | ibid UPDATE t SET s = 'x' WHERE true | ALTER TABLE t RENAME s TO label |
            | | | DELETE FROM t | ALTER TABLE t ALTER n TYPE int USING n * 100 | rewritten
            | | | DELETE FROM t | ALTER TABLE t ADD needed int NOT NULL | 23502
            | | | DELETE FROM t | ALTER TABLE t DROP CONSTRAINT t_pkey | paused
            | | | ibid EVICT FROM t WHERE true | |
            """)
    void an_undo_is_right_or_refused(
            @Nullable String options,
            @Nullable String schema,
            @Nullable String trigger,
            String mistake,
            @Nullable String later,
            @Nullable String refusal)
            throws Exception {
        sql("""
                CREATE TABLE t (id int PRIMARY KEY, n int, s text); INSERT INTO t VALUES (1, 10, 'A'), (2, 20, 'B');
                CREATE TABLE side (n int); INSERT INTO side VALUES (0)""");
        if (trigger != null) {
            String[] parts = trigger.split(":", 2);
            sql(trigger("t", parts[1]).replace("BEFORE INSERT", parts[0]));
        }
        connectTables(Objects.toString(schema, ""), "'t':{" + Objects.toString(options, "") + "}");
        List<String> before = rows("t");
        make(mistake);
        run(Objects.toString(later, ""));

        if (refusal == null) {
            undoTwice("");
            assertThat(rows("t")).isEqualTo(before);
            assertThat(progress().problem()).isNull();
        } else {
            List<String> mistaken = rows("t", "side");
            assertRefused("", refusal);
            assertThat(rows("t", "side")).isEqualTo(mistaken);
        }
    }

    @Test
    @Tag("long")
    void an_undo_keeps_a_later_edit_of_the_backend() throws Exception {
        connectTables(STOCKED, COUNTER);
        make("ibid UPDATE stock SET note = 'x' WHERE true");
        run("UPDATE stock SET note = 'office' WHERE id = 1");
        undoTwice("");
        assertThat(rows("stock")).containsExactly("(1,100,office)", "(2,100,b)");

        connectors.close();
        sql("DELETE FROM ibid.positions");
        connectors = new Connectors(database, () -> allowed);
        awaitState(Connector.State.HALTED);
        assertRefused("", "is halted");
    }

    private void connectTables(String schema, String tables) throws Exception {
        Value.Struct request = json("{'name':'shop','tables':{'beats':{}," + tables + "}}");
        sql("CREATE TABLE beats (id int PRIMARY KEY);" + schema);
        sql(SetupSql.of("shop", LocalPostgres.USER, TableChoice.parse(new Fields(request))));
        connectors.create(
                request.with("postgres", Value.of(postgres.url(sql.getCatalog())))
                        .with("password", Value.of(postgres.password())),
                Role.ADMIN);
        awaitState(Connector.State.STREAMING);
    }

    /** Runs a statement in PostgreSQL, or after the word "ibid" on the server, and makes its commits the span. */
    private void make(String mistake) throws SQLException {
        long first = database.publishedCommit() + 1;
        boolean isOfIbid = mistake.startsWith("ibid ");
        long last = isOfIbid ? write(database, mistake.substring(5)) : 0;
        run(isOfIbid ? "" : mistake);
        span = "'from':" + first + ",'to':" + (isOfIbid ? last : database.publishedCommit());
    }

    /** Runs SQL, and waits until both sides have all writes so far. */
    private void run(String script) throws SQLException {
        awaitConfirmation();
        sql(script + "; INSERT INTO beats VALUES (" + ++beats + ")");
        waiting()
                .untilTrue(() ->
                        dql("SELECT * FROM beats").size() == beats && progress().state() != Connector.State.COPYING);
    }

    private Value.Struct undo(String options) {
        return undo(connectors.beginUndo(), options);
    }

    private Value.Struct undo(List<ConnectorUndo> parts, String options) {
        return archive.undo(database, parts, "{" + span + options + "}", idleRounds -> {
            LockSupport.parkNanos(5_000_000);
            return idleRounds * 5L < Wait.LIMIT.toMillis();
        });
    }

    private void undoTwice(String options) {
        undo(options + ",'apply':true");
        assertThat(undo(options + ",'apply':true").get("changed")).isEqualTo(Value.of(0));
    }

    private String assertRefused(String options, String reason) {
        Value.Struct preview = undo(options);
        assertThat(preview.get("refused")).isNotEqualTo(texts(List.of()));
        long commit = database.publishedCommit();
        assertThatThrownBy(() -> undo(options + ",'apply':true")).hasMessageContainingAll("nothing was undone", reason);
        assertThat(database.publishedCommit()).isEqualTo(commit);
        return Json.write(preview.get("obstacle"));
    }

    private List<String> rows(String... tables) throws SQLException {
        List<String> rows = new ArrayList<>();
        for (String table : tables) {
            rows.addAll(sql("SELECT whole::text FROM " + table + " whole ORDER BY 1"));
        }
        return rows;
    }

    private OpenDatabase till() {
        if (database.sync().listening().isEmpty()) {
            database.sync().start(List.of("127.0.0.1:0"), List.of());
        }
        OpenDatabase till = OpenDatabase.open(DatabaseOptions.peer(null, "demo"));
        till.subscribe("SELECT * FROM stock", Value.Struct.EMPTY);
        till.sync().expectRemotePeer(true);
        till.sync().start(List.of(), database.sync().listening());
        Wait.until(() -> {
            try (Execution stock = till.execute("SELECT * FROM stock", Value.Struct.EMPTY, ExecuteOptions.STANDARD)) {
                return stock.rest().size() == 2;
            }
        });
        till.sync().stop();
        return till;
    }

    private void sync(OpenDatabase till, long commit) {
        till.sync().start(List.of(), database.sync().listening());
        Wait.until(() -> till.sync().hasArrived(commit, null));
        till.sync().stop();
        awaitConfirmation();
    }

    private static long write(OpenDatabase peer, String statement) {
        try (Execution execution = peer.execute(statement, Value.Struct.EMPTY, ExecuteOptions.STANDARD)) {
            return execution.commitId();
        }
    }
}
