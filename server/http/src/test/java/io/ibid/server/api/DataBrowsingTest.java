package io.ibid.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.server.Events;
import io.ibid.server.RealServer;
import io.ibid.testkit.Wait;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The features of DQL that a data browser needs: keyset paging, and conflicts with their authors. */
class DataBrowsingTest {
    private static RealServer server;

    @BeforeAll
    static void start(@TempDir Path folder) {
        server = new RealServer(folder);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static Value member(HttpResponse<String> response, String name) {
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 201);
        return ((Value.Struct) Json.parse(response.body())).get(name);
    }

    private static String items(String statement) {
        return Json.write(member(server.execute(statement), "items")).replace('"', '\'');
    }

    @Test
    @Tag("slow")
    void a_comparison_of_arrays_finds_the_same_rows_with_and_without_a_range() {
        List<String> ids = List.of("false", "true", "-1", "7", "''", "'a'", "[1]", "{'k': 1}", "{'k': 2}");
        List<String> values = List.of("true", "1", "1.0", "'x'", "[]", "{'k': 1}", "NULL", "MISSING", "NULL");
        for (int i = 0; i < ids.size(); i++) {
            items("INSERT INTO mixed DOCUMENTS ({'_id': " + ids.get(i) + ", 'v': " + values.get(i) + "})");
        }
        items("CREATE INDEX by_v ON mixed (v)");
        for (String operator : List.of("<", "<=", ">", ">=")) {
            for (int i = 0; i < ids.size(); i++) {
                assertSameWithoutRange("[_id] " + operator + " [" + ids.get(i) + "]");
                assertSameWithoutRange("[_id] " + operator + " [" + values.get(i) + "]");
                assertSameWithoutRange("[v, _id] " + operator + " [" + values.get(i) + ", " + ids.get(i) + "]");
                assertSameWithoutRange("NOT [v] " + operator + " [" + values.get(i) + ", 1]");
            }
        }
    }

    private static void assertSameWithoutRange(String condition) {
        assertThat(items("SELECT _id FROM mixed USE INDEX 'by_v' WHERE " + condition + " ORDER BY _id"))
                .as(condition)
                .isEqualTo(items("SELECT _id FROM mixed WHERE coalesce(" + condition + ", FALSE) ORDER BY _id"));
    }

    @Test
    @Tag("slow")
    void a_keyset_page_reads_only_its_own_rows() {
        items("INSERT INTO many DOCUMENTS (["
                + IntStream.range(0, 1000)
                        .mapToObj(i -> "{'_id': " + i + ", 'n': " + -i + "}")
                        .collect(Collectors.joining(","))
                + "])");
        items("CREATE INDEX by_n ON many (n)");
        for (String page : List.of(
                "[_id] > [900] ORDER BY _id",
                "[_id] < [100] ORDER BY _id DESC",
                "[n, _id] > [-100, 100] ORDER BY n, _id",
                "[n, _id] < [-900, 900] ORDER BY n DESC, _id DESC")) {
            assertThat(items("PROFILE SELECT * FROM many WHERE " + page + " LIMIT 5"))
                    .as(page)
                    .contains("'documentsOut':6")
                    .doesNotContainPattern("'documentsOut':\\d\\d");
        }
    }

    @Test
    @Tag("slow")
    void conflicts_are_listed_with_their_authors_until_they_are_resolved(@TempDir Path folder) throws Exception {
        try (OpenDatabase device = OpenDatabase.open(DatabaseOptions.peer(folder, "demo"));
                Events events = new Events(server, RealServer.KEY, """
                        SELECT ARRAY [f.path, ARRAY v.value FOR v IN f.`values` END] FOR f IN conflicts(c) END AS found
                        FROM cars AS c""")) {
            device.execute(
                            "INSERT INTO cars DOCUMENTS ({'_id': 1, 'same': 1, 'shape': {'a': 1}, 'm': {'a.b': 'old'}})",
                            Value.Struct.EMPTY,
                            ExecuteOptions.STANDARD)
                    .close();
            assertThat(events.next("items")).isEqualTo("[]");
            Thread.sleep(2); // the server's write is the later one
            items(
                    "INSERT INTO cars DOCUMENTS ({'_id': 1, 'same': 1, 'shape': 2, 'm': {'a.b': 'new'}, 'own': {'a': 1}})");
            items("UPDATE cars SET own = 3");
            assertThat(events.next("items")).isEqualTo("[{}]");

            device.sync().start(List.of(), server.database.sync().listening());
            assertThat(events.next("items"))
                    .as("the visible values do not change, and the live query is told all the same")
                    .isEqualTo("[{'found':[[['m','a.b'],['new','old']],[['shape'],[2,{'a':1}]]]}]");
            String authors = "SELECT a.peerKey, a.isLocal FROM cars AS c JOIN system:authors AS a"
                    + " ON ANY v IN conflicts(c)[0].`values` SATISFIES v.author = a._id END ORDER BY a.isLocal";
            Wait.until(() -> items(authors).contains("false"));
            assertThat(items(authors))
                    .isEqualTo("[{'isLocal':false,'peerKey':'%s'},{'isLocal':true,'peerKey':'%s'}]"
                            .formatted(device.peerKey(), server.database.peerKey()));

            assertThat(rowsForReaderOf("cars")).contains("\"old\"");
            assertThat(rowsForReaderOf("other")).isEqualTo("[]");

            items("UPDATE COLLECTION cars (shape MAP) SET m.`a.b` = 'old' UNSET shape");
            assertThat(events.next("items")).isEqualTo("[{}]");
            assertThat(items("SELECT shape, m FROM cars")).isEqualTo("[{'m':{'a.b':'old'},'shape':2}]");
        }
    }

    private static String rowsForReaderOf(String collection) {
        String request =
                "{'name': '%s', 'role': 'read', 'permissions': {'read': {'queriesByCollection': {'%s': ['true']}}}}"
                        .formatted(collection, collection);
        Value.Text key = (Value.Text) member(server.call("POST", "/api/v5/keys", request), "key");
        String body = RealServer.body("SELECT conflicts(cars) FROM cars", "{}");
        return Json.write(member(server.send("POST", "/execute", key.value(), body), "items"));
    }
}
