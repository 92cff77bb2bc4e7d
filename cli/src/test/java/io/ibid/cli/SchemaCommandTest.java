package io.ibid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class SchemaCommandTest {
    private static final String KEY = "the key of the operator";
    private static final String TOKEN = "{'id': '" + "A".repeat(43) + "', 'len': 1, 'metadata': {}}";
    private static final String WORK = """
            COLLECTION work (
              status STRING REQUIRED CHECK (status IN ('open', 'done')), -- it's checked
              minutes COUNTER,
              items LIST (ok BOOLEAN));
            COLLECTION wages (cents INTEGER);
            """;

    @TempDir
    private Path folder;

    private OpenDatabase database;
    private Server server;

    @BeforeEach
    void start() {
        database = OpenDatabase.open(DatabaseOptions.server(folder.resolve("demo"), "demo"));
        server = Server.start(database, new ServerOptions("127.0.0.1", 0).operatorKey(KEY));
    }

    @AfterEach
    void stop() {
        server.close();
        database.close();
    }

    private Invocation withKey(String key, Object... words) {
        return Invocation.of(Stream.concat(
                        Stream.of(words), Stream.of("--url=http://127.0.0.1:" + server.port(), "--api-key=" + key))
                .toArray());
    }

    private Invocation served(Object... words) {
        return withKey(KEY, words);
    }

    private void execute(String statement) {
        database.execute(statement, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE).close();
    }

    private void insert(String collection, Stream<Value> documents) {
        Value.Struct arguments = Value.Struct.of(Map.of("all", new Value.Array(documents.toList())));
        database.execute("INSERT INTO " + collection + " DOCUMENTS (:all)", arguments, ExecuteOptions.FLEXIBLE)
                .close();
    }

    private Path file(String schema) throws IOException {
        return Files.writeString(folder.resolve("schema.dql"), schema);
    }

    @Test
    void a_list_with_only_the_remains_of_removed_elements_is_still_a_list() {
        execute("INSERT INTO COLLECTION work (items LIST) DOCUMENTS ({'items': [{'_id': 'a', 'ok': false}]})");
        String remains = "({'items': {'a': {'value': {'ok': true}}}})";
        execute("INSERT INTO work DOCUMENTS " + remains + ", " + remains);

        assertThat(served("schema", "propose").output()).contains("items LIST").doesNotContain("mixed");
    }

    @Test
    void a_string_or_an_object_is_a_register() throws IOException {
        execute("INSERT INTO work DOCUMENTS ({'owner': 'ann'}), ({'owner': {'name': 'ben'}}), ({'owner': {'id': 1}})");
        String proposal = served("schema", "propose").output();
        assertThat(proposal).contains("owner REGISTER").doesNotContain("No type");
        assertThat(served("schema", "check", file(proposal)).output()).contains("all fit");
    }

    @Test
    void a_proposal_has_the_stored_types() throws IOException {
        execute("""
                INSERT INTO COLLECTION work (minutes COUNTER, balance PN_COUNTER, spot REGISTER, items LIST (photo ATTACHMENT)) DOCUMENTS
                ({'_id': {'job': 'a'}, 'minutes': 3, 'balance': 1.5, 'spot': {'x': 1}, 'price': 1, 'code': 'a', 'tags': ['a'],
                  'items': [{'_id': 'i', 'photo': %s}], 'days': {'2026-01-01': {'hours': 1}}, 'site': {'line2': 'a'}}),
                ({'_id': {'job': 'b'}, 'price': 1.5, 'code': 7, 'items': [], 'days': {'2026-01-02': {'note': 'a'}}, 'order': null})
                """.formatted(TOKEN));
        insert(
                "votes",
                Stream.of("ann", "bob", "cy", "di", "ed", "flo")
                        .map(user -> Value.Struct.of(
                                Map.of("users", Value.Struct.of(Map.of(user, new Value.Binary(new byte[1])))))));

        String proposal = served("schema", "propose").output();
        assertThat(proposal).isEqualToNormalizingWhitespace("""
                -- Proposed from 6 documents.
                COLLECTION votes ( _id STRING, users MAP OF BINARY);
                -- Proposed from 2 documents.
                -- code has mixed types: 1 STRING, 1 INTEGER.
                COLLECTION work ( _id ( job STRING REQUIRED), balance PN_COUNTER, code REGISTER,
                  days MAP OF ( hours INTEGER, note STRING), items LIST ( _id STRING REQUIRED, photo ATTACHMENT),
                  minutes COUNTER, `order` REGISTER, price NUMBER, site MAP ( line2 STRING), spot REGISTER ( x INTEGER),
                  tags ARRAY OF STRING);""");
        assertThat(served("schema", "check", file(proposal)).output()).contains("checked 8 documents: all fit");
        assertThat(served("schema", "propose", "--required", "--collection=work")
                        .output())
                .contains("price NUMBER REQUIRED", "minutes COUNTER,")
                .doesNotContain("votes");

        served("schema", "set", file(WORK)).output();
        execute("ALTER SYSTEM SET dql_strict_mode = true");
        assertThat(served("schema", "propose").output()).isEqualTo(proposal);
        stop();
        assertThat(Invocation.of("schema", "propose", "--data", folder).output())
                .isEqualTo(proposal);
        start();
        assertThat(served("schema", "show").output()).isEqualToNormalizingNewlines(WORK);
    }

    @Test
    void a_proposal_from_random_data_fits_that_data() throws IOException {
        Random random = new Random(1);
        for (int i = 0; i < 40; i++) {
            insert(
                    "COLLECTION c" + i + " (a REGISTER)",
                    Stream.<Value>generate(() -> Value.Struct.of(
                                    Map.of("a", random(random, 4), "b", new Value.Array(List.of(random(random, 4))))))
                            .limit(1 + i % 3));
        }
        assertThat(served(
                                "schema",
                                "check",
                                file(served("schema", "propose", "--required").output()))
                        .output())
                .contains("all fit");
    }

    @Test
    @Tag("long")
    void a_proposal_stays_within_its_limits() throws IOException {
        insert("deep", Stream.of(Json.parse("{\"a\":".repeat(30) + "1" + "}".repeat(30))));
        insert(
                "keys",
                Stream.of(
                        Value.Struct.of(Map.of("named", object(200, Value.TRUE), "pooled", object(201, Value.TRUE)))));
        insert(
                "large",
                IntStream.range(0, 3)
                        .mapToObj(i -> Value.Struct.of(Map.of("f" + i, object(140, object(140, Value.TRUE))))));
        insert("widest", Stream.of(object(999, Value.TRUE)));

        String proposal = served("schema", "propose", "--required").output();
        assertThat(proposal)
                .contains("named MAP (", "pooled MAP OF BOOLEAN", "COLLECTION large")
                .doesNotContain("left out");
        assertThat(served("schema", "check", file(proposal)).output()).contains("all fit");

        insert("widest", Stream.of(object(1_000, Value.TRUE)));
        assertThat(served("schema", "propose", "--collection=widest").output()).contains("Some fields are left out");
    }

    private static Value object(int fields, Value value) {
        return Value.Struct.of(IntStream.range(0, fields).boxed().collect(Collectors.toMap(i -> "k" + i, i -> value)));
    }

    private static Value random(Random random, int depth) {
        List<String> names = List.of(
                "", "_id", "check", "unique", "primary", "key", "of", "string", "select", "a`b", "a\\b", "a\nb", "--",
                "é", "7");
        Stream<Value> children =
                Stream.generate(() -> random(random, depth - 1)).limit(random.nextInt(4));
        return switch (random.nextInt(depth == 0 ? 3 : 9)) {
            case 0 -> Value.NULL;
            case 1 -> Value.of("text");
            case 2 -> Value.of(1);
            case 3 -> new Value.Array(children.toList());
            default ->
                Value.Struct.of(children.collect(Collectors.toMap(
                        child -> names.get(random.nextInt(names.size())), child -> child, (first, second) -> first)));
        };
    }

    @Test
    void check_names_each_misfit() throws IOException {
        execute("""
                INSERT INTO work DOCUMENTS ({'_id': 1, 'stauts': 'done'}), ({'_id': 2, 'status': 7, 'minutes': 2.5}),
                  ({'_id': 3, 'status': 'lost', 'minutes': 5, 'items': {'a': {'at': [0, 1], 'value': {'ok': 1}}, 'b': 1}})""");
        execute("INSERT INTO COLLECTION work (minutes COUNTER) DOCUMENTS ({'_id': 4, 'status': 'open', 'minutes': 1})");
        execute("INSERT INTO notes DOCUMENTS ({'_id': 1})");
        String stored = served("dql", "SELECT * FROM work").output();

        Invocation check = served("schema", "check", file(WORK));
        assertThat(check.code()).isEqualTo(1);
        assertThat(check.out())
                .hasLineCount(8)
                .containsPattern("work 1: .*stauts.*did you mean.*status")
                .contains(
                        "work 1: status is REQUIRED",
                        "work 2: minutes is declared as COUNTER, but stored as the REGISTER 2.5",
                        "work 2: status must be a STRING, not 7",
                        "work 3: items.b is no element of a LIST",
                        "work 3: items[0].ok must be a BOOLEAN",
                        "work 3: status fails CHECK",
                        "checked 4 documents: 3 do not fit");
        assertThat(check.err()).contains("the collection notes is not declared");
        assertThat(served("schema", "check", file(WORK), "--ignore-undeclared", "--format=json")
                        .out())
                .hasLineCount(6)
                .startsWith("{\"_id\":1,\"collection\":\"work\",\"path\":\"status\",\"reason\":");
        assertThat(served("schema", "propose").output())
                .contains("minutes COUNTER", "2 NUMBER, 1 COUNTER. No type shows all");
        assertThat(served("dql", "SELECT * FROM work").output()).isEqualTo(stored);

        served("schema", "set", file(WORK)).output();
        assertThat(served("schema", "check")).isEqualTo(check);
    }

    @Test
    void a_keys_rights_limit_its_access_to_the_schema() throws IOException {
        served("schema", "propose").assertFailure(1, "has no documents");
        served("schema", "set").assertFailure(2, "name the file");
        served("schema", "set", file(WORK), "--collection=work").assertFailure(2, "propose and check");
        assertThat(served("schema", "set", file(WORK)).output()).contains("2 collections");
        served("schema", "set", file("")).assertFailure(1, "declares no collection");
        served("dql", "SELECT stauts FROM work").assertFailure(1, "status");

        Path rules = Files.writeString(
                folder.resolve("rules.json"), "{\"read\": {\"queriesByCollection\": {\"work\": [\"_id == 1\"]}}}");
        Value created = Json.parse(
                served("keys", "create", "--name=reader", "--role=read", "--permissions", rules, "--format=json")
                        .output());
        String reader = ((Value.Text) ((Value.Struct) created).get("key")).value();
        assertThat(withKey(reader, "schema", "show").output())
                .contains("COLLECTION work")
                .doesNotContain("wages");
        withKey(reader, "schema", "reset").assertFailure(1, "admin");

        served("schema", "reset").output();
        served("schema", "show").assertFailure(1, "has no schema");
    }

    @Test
    void a_folder_takes_a_schema_for_one_command() throws IOException {
        Path phone = folder.resolve("phone");
        String insert = "INSERT INTO work DOCUMENTS ({'status': 7})";
        Invocation.of("dql", "--data", phone, "--schema", file(WORK), insert).assertFailure(1, "must be a STRING");
        Invocation.of("dql", "--data", phone, insert).output();
        served("shell", "--schema", file(WORK)).assertFailure(2, "schema set");
        Invocation.of("schema", "set", file(WORK), "--data", phone).assertFailure(2, "--url");
    }
}
