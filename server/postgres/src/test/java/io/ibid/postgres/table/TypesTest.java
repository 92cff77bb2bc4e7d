package io.ibid.postgres.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.postgres.wal.ChangeStream;
import io.ibid.postgres.wal.Follower;
import io.ibid.postgres.wal.TableReader;
import io.ibid.server.feed.Connector;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Converts each type in both directions. The tables below have values in JSON, in which "0x…" stands for bytes. */
@Tag("slow")
class TypesTest {
    /** A type, PostgreSQL's input, and the field. Writing the field back gives the same row. */
    private static final String EXACT = """
            boolean | true | true
            smallint | -32768 | -32768
            bigint | 9223372036854775807 | 9223372036854775807
            real | 0.1 | 0.1
            real | NaN | "NaN"
            float8 | 0.30000000000000004 | 0.30000000000000004
            float8 | 5e-324 | 4.9e-324
            float8 | -Infinity | "-Infinity"
            numeric(15,2) | 9999999999999.99 | 9999999999999.99
            numeric(10) | 7 | 7.0
            numeric(10,2) | NaN | "NaN"
            numeric(16,2) | 12.5 | "12.50"
            numeric | 123456789012345678901234567890.10 | "123456789012345678901234567890.10"
            text | a'b"c\\N; é😀 | "a'b\\"c\\\\N; é😀"
            varchar(2) | 😀😀 | "😀😀"
            char(4) | ab | "ab"
            bytea | \\x00ff5c | "0x00ff5c"
            uuid | A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11 | "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11"
            timestamptz | 2026-03-15 12:30:45.12+02 | "2026-03-15T10:30:45.120Z"
            timestamptz | 0001-01-01 00:00+00 | "0001-01-01T00:00:00.000Z"
            timestamptz | -infinity | "-infinity"
            timestamptz | 0044-03-15 12:00+00 BC | "0044-03-15 12:00:00+00 BC"
            timestamptz | 12026-03-15 12:00+00 | "12026-03-15 12:00:00+00"
            timestamp | 2026-03-15 10:30:45 | "2026-03-15T10:30:45.000"
            date | 2026-03-15 | "2026-03-15"
            date | infinity | "infinity"
            time | 10:30:45.5 | "10:30:45.5"
            time | 24:00 | "24:00:00"
            timetz | 10:30+02 | "10:30:00+02"
            interval | P1DT2H | "1 day 02:00:00"
            inet | 192.0.2.0/24 | "192.0.2.0/24"
            int4range | [1,5) | "[1,5)"
            bit(3) | 101 | "101"
            money | 12.5 | "$12.50"
            point | (1,2) | "(1,2)"
            xml | <a/> | "<a/>"
            regtype | mood | "mood"
            mood | sad | "sad"
            pair | (1,x) | "(1,x)"
            price | 1.5 | 1.5
            jsonb | {"a": [1, 2.5, null], "b": {"c": "é"}} | {"a":[1,2.5,null],"b":{"c":"é"}}
            jsonb | {"": {}, "_id": {"a.b": null}, "e": []} | {"":{},"_id":{"a.b":null},"e":[]}
            jsonb | {} | {}
            json | "\\u0000" | "\\u0000"
            int[] | {} | []
            int[] | {{1,NULL},{3,4}} | [[1,null],[3,4]]
            int[] | [0:1]={1,2} | "[0:1]={1,2}"
            text[] | {"NULL",NULL,"","a,b","{\\"\\\\}"," "} | ["NULL",null,"","a,b","{\\"\\\\}"," "]
            box[] | {(1,1),(0,0);(2,2),(1,1)} | ["(1,1),(0,0)","(2,2),(1,1)"]
            bytea[] | {"\\\\x01"} | ["0x01"]
            price[] | {1.5} | [1.5]
            numeric(5,1)[] | {1.5,NaN} | [1.5,"NaN"]
            mood[] | {sad} | ["sad"]
            timestamptz[] | {2026-03-15T10:30:45Z} | ["2026-03-15T10:30:45.000Z"]
            jsonb[] | {"[1]","{}"} | [[1],{}]
            jsonb[] | {{1},{2}} | "{{1},{2}}"
            """;

    /** A type, a field, and the form in which it comes back, or the SQLSTATE of its rejection. */
    private static final String WRITTEN = """
            int | 4.0 | 4
            int | 4.5 | 22P02
            int | "4" | 22P02
            smallint | 32768 | 22003
            bigint | 1e19 | 22003
            boolean | 1 | 22P02
            real | 0.10000000149011612 | 0.1
            real | 0.123456789 | 0.12345679
            real | 52.5200066 | 52.520008
            real | 21.450000000000003 | 21.45
            real | 1e-300 | 22003
            real | 16777217 | 22003
            real | 1e300 | 22003
            float8 | 9007199254740992 | 9007199254740992.0
            float8 | 9007199254740993 | 22003
            numeric(5,2) | 0.30000000000000004 | 0.3
            numeric(12,2) | 1234567890.2199998 | 1234567890.22
            numeric(12,2) | 1234567890.221 | 22003
            numeric(5,2) | 1.005 | 22003
            numeric(5,2) | "1.0000000001" | 22003
            numeric(5,2) | 999.99 | 999.99
            numeric(5,2) | 1000 | 22003
            numeric | "1e999999999" | 22P02
            price | -1 | 23514
            text | 5 | 22P02
            text | "a\\u0000" | 22021
            text | "\\t\\n\\r\\b\\f\\u000b" | "\\t\\n\\r\\b\\f\\u000b"
            text | null | null
            varchar(2) | "ab " | 22001
            char(4) | "ab " | 22P02
            name | "éééééééééééééééééééééééééééééééé" | 22001
            "char" | "ab" | 22001
            bytea | "AA==" | 22P02
            mood | "angry" | 22P02
            timestamptz | "2026-03-15T12:30:45.123456+02:00" | "2026-03-15T10:30:45.123Z"
            timestamptz | "2026-03-15T10:30:45.1234567Z" | 22007
            timestamptz | "2026-03-15T10:30:45" | 22007
            timestamptz | "now" | 22007
            timestamptz | 1773570645000 | 22P02
            timestamptz(0) | "2026-03-15T10:30:45.120Z" | 22007
            timestamp | "2026-03-15T10:30:45.120Z" | "2026-03-15T10:30:45.120"
            timestamp | "2026-03-15T10:30:45.120+02:00" | 22007
            date | "2026-03-15T10:30:45.120Z" | 22007
            date | "2026-02-30" | 22007
            jsonb | {"a":"\\u0000"} | 22P05
            jsonb | {"a":["0x00"]} | 22P02
            int[] | [[1],[2,3]] | 22P02
            int[] | [[1],[[2]]] | 22P02
            int[] | [[]] | 22P02
            int[] | "{1}" | 22P02
            varchar(1)[] | ["a "] | 22001
            """;

    /** A type, an id, and other spellings of that id, which must not reach its row. */
    private static final String KEYS = """
            int | 5 | ["5", 99999999999, null]
            boolean | true | ["t"]
            char(3) | "a" | ["a "]
            varchar(3) | "a,\\"" | ["a,\\" ", "a\\u0000"]
            bytea | "0x01" | ["\\\\x01"]
            uuid | "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11" | ["A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11", "x"]
            numeric(18) | 5 | ["5"]
            numeric(19) | "5" | [5, "05"]
            numeric(5,2) | "1.50" | ["1.5"]
            numeric | "10" | ["10.0", "1e1"]
            mood | "sad" | ["angry", "SAD"]
            cheer | "ok" | ["sad"]
            date | "2026-03-15" | ["2026-3-15", "12026-13-15"]
            time | "10:30:00" | ["10:30"]
            timestamp | "2026-03-15T10:30:45.000" | ["2026-03-15 10:30:45"]
            timestamptz | "2026-03-15T10:30:45.123450Z" | ["2026-03-15T10:30:45.12345Z", "2026-03-15T10:30:45.123Z"]
            """;

    @RegisterExtension
    final TestDatabase database = new TestDatabase();

    @TempDir
    private Path folder;

    private final SoftAssertions softly = new SoftAssertions();

    @BeforeEach
    void defineTypes() throws SQLException {
        database.execute("""
                CREATE TYPE mood AS ENUM ('sad', 'ok'); CREATE TYPE pair AS (a int, b text);
                CREATE DOMAIN price AS numeric(6,2) CHECK (VALUE >= 0);
                CREATE DOMAIN cheer AS mood CHECK (VALUE <> 'sad')""");
    }

    @Test
    void every_type_makes_the_round_trip_by_copy_query_and_stream() throws Exception {
        List<List<String>> cases = cases(EXACT);
        Table table = tableOf(cases);
        List<String> inputs =
                cases.stream().map(each -> Sql.literal(each.get(1))).toList();
        database.execute("INSERT INTO t VALUES (1, " + String.join(", ", inputs) + ")");
        Follower follower = new Follower();
        ChangeStream stream = follower.follow(database, List.of(table));
        Value.Struct copied =
                Objects.requireNonNull(follower.copied().getFirst().fields());

        List<String> writtenBack = new ArrayList<>();
        for (int i = 0; i < cases.size(); i++) {
            softly.assertThat(copied.get("c" + i))
                    .as("%s", cases.get(i))
                    .isEqualTo(value(cases.get(i).get(2)));
            writtenBack.add(
                    Sql.literal(Objects.requireNonNull(table.columns().get(i).toSql(copied.get("c" + i)))));
        }
        softly.assertAll();
        database.execute("INSERT INTO t VALUES (2, " + String.join(", ", writtenBack) + ")");

        RowImage expected = new RowImage(Value.of(2), copied);
        assertThat(Follower.nextRows(stream)).containsExactly(expected);
        assertThat(database.strings("SELECT DISTINCT substr(t::text, 3) FROM t"))
                .hasSize(1);
        // The driver prepares a statement on the server from its fifth use on.
        Connection connection = database.connect();
        for (int use = 0; use < 7; use++) {
            assertThat(TableReader.find(connection, table, List.of(Value.of(2))))
                    .containsExactly(expected);
        }
    }

    @Tag("long")
    @Test
    void every_type_passes_through_a_connector_in_both_directions() throws Exception {
        List<List<String>> cases = new ArrayList<>(cases(EXACT));
        // A new connector gives each decimal as a number if that is exact.
        cases.replaceAll(each -> each.getFirst().equals("numeric(16,2)") ? List.of(each.get(0), "12.5", "12.5") : each);
        String deepest = "{\"a\":".repeat(63) + "1" + "}".repeat(63);
        cases.add(List.of("jsonb", deepest, deepest));
        String tooDeep = "{\"a\":" + deepest + "}";
        cases.add(List.of("json", tooDeep, Json.write(Value.of(tooDeep))));
        tableOf(cases);
        List<String> inputs =
                cases.stream().map(each -> Sql.literal(each.get(1))).toList();
        database.execute("INSERT INTO t VALUES (1, " + String.join(", ", inputs) + ")");
        List<String> rows = database.strings("SELECT t FROM t");
        Value.Struct.Builder document = Value.Struct.builder().put("_id", Value.of(1));
        for (int i = 0; i < cases.size(); i++) {
            document.put("c" + i, value(cases.get(i).get(2)));
        }

        try (ConnectedStore store = new ConnectedStore(folder, database.request("t"))) {
            store.settle();
            assertThat(store.execute("SELECT message FROM " + Connector.REJECTIONS))
                    .isEmpty();
            assertThat(store.execute("SELECT * FROM t")).containsExactly(document.build());

            database.execute("TRUNCATE t");
            store.resync(Connector.Keep.IBID);
            assertThat(database.strings("SELECT t FROM t")).isEqualTo(rows);

            store.resync(Connector.Keep.POSTGRES);
            assertThat(store.execute("SELECT * FROM t")).containsExactly(document.build());
            assertThat(store.execute("SELECT * FROM " + Connector.REJECTIONS)).isEmpty();
        }
    }

    @Test
    void a_value_that_does_not_fit_is_rejected() throws Exception {
        List<List<String>> cases = cases(WRITTEN);
        Table table = tableOf(cases);
        database.execute("INSERT INTO t VALUES (1)");
        Connection connection = database.connect();
        for (int i = 0; i < cases.size(); i++) {
            String expected = cases.get(i).get(2);
            softly.assertThat(write(
                            connection,
                            table,
                            table.columns().get(i),
                            value(cases.get(i).get(1))))
                    .as("%s", cases.get(i))
                    .isEqualTo(expected.matches("2[23]...") ? expected : value(expected));
        }
        softly.assertAll();
        assertThatThrownBy(() -> table.columns().getFirst().toSql(Value.TRUE))
                .hasMessage("the column \"c0\" cannot hold the value: expected an integer, found a boolean");

        Follower follower = new Follower();
        follower.follow(database, List.of(table)).close();
        assertThat(follower.copied()).isEqualTo(TableReader.find(connection, table, List.of(Value.of(1))));
    }

    /** Returns the field as it comes back, or the SQLSTATE of the rejection. */
    private static Object write(Connection connection, Table table, Column column, Value value) throws SQLException {
        try (PreparedStatement update =
                connection.prepareStatement("UPDATE public.t SET " + column.sqlName() + " = ?")) {
            update.setObject(1, column.toSql(value), Types.OTHER);
            update.execute();
        } catch (UnfitValue e) {
            return e.sqlState();
        } catch (SQLException e) {
            return e.getSQLState();
        }
        RowImage row = TableReader.find(connection, table, List.of(Value.of(1))).getFirst();
        return Objects.requireNonNull(row.fields()).get(column.name());
    }

    @Test
    void a_row_has_exactly_one_id() throws Exception {
        List<List<String>> cases = cases(KEYS);
        String[] names = new String[cases.size()];
        for (int i = 0; i < names.length; i++) {
            names[i] = "t%02d".formatted(i); // the catalog sorts by name
            database.execute("CREATE TABLE " + names[i] + " (k " + cases.get(i).getFirst() + " PRIMARY KEY)");
        }
        List<Table> tables = database.setUp(names);
        Connection connection = database.connect();
        connection.setAutoCommit(false);
        for (int i = 0; i < names.length; i++) {
            Value id = value(cases.get(i).get(1));
            database.execute("INSERT INTO " + names[i] + " VALUES ("
                    + Sql.literal(tables.get(i).keyToSql(id).getFirst()) + ")");
            List<Value> ids = new ArrayList<>(((Value.Array) value(cases.get(i).get(2))).elements());
            List<RowImage> expected = new ArrayList<>();
            ids.forEach(other -> expected.add(new RowImage(other, null)));
            ids.add(id);
            expected.add(new RowImage(id, Value.Struct.EMPTY));
            softly.assertThat(TableReader.find(connection, tables.get(i), ids))
                    .as("%s", cases.get(i))
                    .isEqualTo(expected);
        }
        softly.assertAll();
    }

    @Test
    void json_that_a_document_cannot_hold_exactly_stays_a_string() {
        for (String json :
                List.of("{\"n\": 12345678901234567890}", "1e400", "\"\\ud800\"", "[".repeat(500) + "]".repeat(500))) {
            assertThat(new JsonType().fromSql(json)).isEqualTo(Value.of(json));
        }
    }

    private Table tableOf(List<List<String>> cases) throws SQLException {
        StringBuilder definition = new StringBuilder("CREATE TABLE t (id int PRIMARY KEY");
        for (int i = 0; i < cases.size(); i++) {
            definition.append(", c").append(i).append(' ').append(cases.get(i).getFirst());
        }
        database.execute(definition + ")");
        return database.setUp("t").getFirst();
    }

    private static List<List<String>> cases(String table) {
        return table.lines().map(line -> List.of(line.split(" \\| ", -1))).toList();
    }

    private static Value value(String json) {
        return withBytes(Json.parse(json));
    }

    private static Value withBytes(Value value) {
        return switch (value) {
            case Value.Text(String text)
            when text.startsWith("0x") -> new Value.Binary(HexFormat.of().parseHex(text.substring(2)));
            case Value.Array(List<Value> elements) ->
                new Value.Array(elements.stream().map(TypesTest::withBytes).toList());
            case Value.Struct object when object.indexOf("a") >= 0 -> object.with("a", withBytes(object.get("a")));
            default -> value;
        };
    }
}
