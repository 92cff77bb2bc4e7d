package io.ibid.scenarios.languages;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.scenarios.App;
import io.ibid.scenarios.Notation;
import io.ibid.scenarios.Photos;
import io.ibid.scenarios.Sdk;
import io.ibid.scenarios.Sdks;
import io.ibid.scenarios.ShopServer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One app in each language shares a list of tasks through a server. */
@Tag("long")
final class SharedListTest {
    private static final String TASKS = "COLLECTION tasks (votes COUNTER)";

    private final Map<String, App> apps = new LinkedHashMap<>();
    private ShopServer server;

    @TempDir
    Path folder;

    @BeforeEach
    void startApps() throws Exception {
        server = new ShopServer(folder);
        for (Sdk sdk : Sdks.all()) {
            App app =
                    new App(sdk.driver(), folder.resolve(sdk.name()), App.serverOptions(server.url(), server.caFile()));
            apps.put(sdk.name(), app);
            app.subscribe("tasks");
            app.startSync("manager");
        }
    }

    @AfterEach
    void close() {
        apps.values().forEach(App::close);
        server.close();
    }

    @Test
    void all_apps_converge_after_offline_edits_with_photos() throws Exception {
        server.execute(
                "INSERT INTO tasks DOCUMENTS ({'_id': 'shared', 'title': 'Buy milk'}), ({'_id': 'old'})", Map.of());
        for (App app : apps.values()) {
            app.await("SELECT _id FROM tasks", Map.of("$count", 2L));
            app.run("sync", Map.of("active", false));
            app.await(
                    "SELECT * FROM system:data_sync_info WHERE documents.sync_session_status = 'Connected'", List.of());
        }

        Map<String, Long> commits = new HashMap<>();
        Map<String, Boolean> seen = new HashMap<>();
        for (String name : apps.keySet()) {
            App app = apps.get(name);
            String edit = "UPDATE tasks SET title = :name, seen." + name + " = true WHERE _id = 'shared'";
            app.write(edit, Map.of("name", name));
            app.write("UPDATE " + TASKS + " APPLY votes INCREMENT BY 1 WHERE _id = 'shared'", Map.of());
            app.write("DELETE FROM tasks WHERE _id = 'old'", Map.of());
            commits.put(name, app.insertPhoto("tasks", name, Photos.write(photoOf(name), 300_000)));
            assertThat(app.rows("SELECT votes FROM " + TASKS + " WHERE _id = 'shared'"))
                    .containsExactly(Map.of("votes", 1L));
            seen.put(name, true);
        }

        apps.values().forEach(app -> app.run("sync", Map.of("active", true)));
        apps.forEach((name, app) -> app.awaitSynced(commits.get(name)));
        String all = "SELECT * FROM " + TASKS + " ORDER BY _id";
        List<Map<String, Object>> agreed = server.execute(all, Map.of());
        assertThat(agreed).hasSize(apps.size() + 1).anySatisfy(task -> {
            assertThat(task).containsEntry("votes", (long) apps.size()).containsEntry("seen", seen);
            assertThat(task.get("title")).isIn(apps.keySet());
        });
        for (App app : apps.values()) {
            app.await(all, agreed);
            for (String author : apps.keySet()) {
                app.assertPhoto("SELECT * FROM tasks WHERE _id = '" + author + "'", photoOf(author));
            }
        }
        finishApps();
    }

    @Test
    void every_value_round_trips_between_all_apps() throws Exception {
        checkRoundTrips(apps.keySet(), SharedListTest::everyValue);
    }

    /** JavaScript has one type of number, so it cannot write a whole float, and does not see the difference. */
    @Test
    void a_whole_float_stays_a_float_in_every_language_but_javascript() throws Exception {
        List<String> languages =
                apps.keySet().stream().filter(name -> !name.equals("js")).toList();
        checkRoundTrips(languages, author -> Map.of("_id", author, "float", 2.0, "integer", 2L));
    }

    /** Lets each app write a task, and read and save those of all others. */
    private void checkRoundTrips(Collection<String> languages, Function<String, Map<String, Object>> taskOf)
            throws Exception {
        for (String author : languages) {
            apps.get(author).insert("tasks", taskOf.apply(author));
        }
        for (String reader : languages) {
            App app = apps.get(reader);
            for (String author : languages) {
                String query = "SELECT * FROM tasks WHERE _id = '" + author + "'";
                app.await(query, List.of(taskOf.apply(author)));
                String save = "INSERT INTO tasks DOCUMENTS (:doc) ON ID CONFLICT DO UPDATE_LOCAL_DIFF";
                assertThat(app.run("resave", Map.of("query", query, "statement", save)))
                        .as("%s saves the task of %s", reader, author)
                        .containsEntry("ids", List.of());
            }
            app.awaitSynced(app.insert("ends", Map.of("_id", reader)));
        }
        for (String author : languages) {
            Object stored = server.execute("SELECT * FROM tasks WHERE _id = :id", Map.of("id", author));
            assertThat(Notation.tag(stored)).isEqualTo(Notation.tag(List.of(taskOf.apply(author))));
        }
        finishApps();
    }

    private static Map<String, Object> everyValue(String id) {
        byte[] everyByte = new byte[256];
        List<Long> integers = new ArrayList<>(List.of(Long.MIN_VALUE, Long.MAX_VALUE));
        for (int i = 0; i < everyByte.length; i++) {
            everyByte[i] = (byte) i;
        }
        for (int bits = 0; bits < Long.SIZE - 1; bits++) {
            long power = 1L << bits;
            integers.addAll(List.of(power - 1, power, power + 1, -power, -power - 1));
        }
        return Map.of(
                "_id", id,
                "integers", integers,
                "floats", List.of(-0.0, 0.1, 1.5, 100_000.5, 1e21, Double.MIN_VALUE, -Double.MAX_VALUE),
                "texts",
                        List.of("", "a\0b", "\"\\\r\n", "é", "e\u0301", "日本語 🍰", "\uFEFFmark", "long ".repeat(20_000)),
                "bytes", List.of(new byte[0], everyByte),
                "others", Arrays.asList(true, false, null, List.of(), Map.of()),
                "nested", Map.of("naïve 🍰", Map.of("a.b", List.of(Map.of("deep", List.of(List.of(1L)))))));
    }

    private Path photoOf(String author) {
        return folder.resolve(author + ".jpg");
    }

    private void finishApps() throws Exception {
        for (App app : apps.values()) {
            app.finish();
        }
    }
}
