package io.ibid.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoError;
import io.ibid.DittoQueryResultItem;
import io.ibid.DittoStoreObserver;
import io.ibid.DittoSyncSubscription;
import io.ibid.legacy.DefaultDittoDependencies;
import io.ibid.legacy.DittoDependencies;
import io.ibid.legacy.DittoIdentity;
import io.ibid.testkit.Wait;
import java.io.File;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A typical Java application for version 4 of Ditto. It opens with an identity, uses blocking calls, catches errors
 * where the documentation does, and has lambdas that return Kotlin's {@code Unit}.
 */
class OlderTaskListTest {
    @TempDir
    File directory;

    /** Stands in for Kotlin's {@code Unit}, which is not part of this library. */
    private enum Unit {
        INSTANCE
    }

    private final BlockingQueue<List<String>> shown = new LinkedBlockingQueue<>();
    private final List<DittoError> failures = new ArrayList<>();

    private Ditto ditto;
    private DittoSyncSubscription taskSubscription;
    private DittoStoreObserver taskObserver;

    private void initDitto() {
        try {
            DittoDependencies dependencies = new DefaultDittoDependencies(directory);
            var identity =
                    new DittoIdentity.OnlinePlayground(dependencies, "app", "token", false, "http://127.0.0.1:1");
            ditto = new Ditto(dependencies, identity);
            ditto.updateTransportConfig(config -> {
                config.getConnect().getWebsocketUrls().add("ws://127.0.0.1:1");

                return Unit.INSTANCE;
            });
            ditto.disableSyncWithV3();
            ditto.store.execute("ALTER SYSTEM SET DQL_STRICT_MODE = false");
            taskSubscription = ditto.sync.registerSubscription("SELECT * FROM tasks");
            taskObserver = ditto.store.registerObserver(
                    "SELECT * FROM tasks WHERE deleted=false ORDER BY title ASC", null, result -> {
                        var tasks = result.getItems().stream()
                                .map(OlderTaskListTest::title)
                                .collect(Collectors.toCollection(ArrayList::new));
                        shown.add(new ArrayList<>(tasks));
                        return Unit.INSTANCE;
                    });
            ditto.startSync();
        } catch (DittoError e) {
            failures.add(e);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private static String title(DittoQueryResultItem item) {
        Map<String, Object> task = item.getValue();
        assertThat(item.jsonString()).contains("\"title\"");
        return (String) task.get("title");
    }

    private void createTask(String title) {
        HashMap<String, Object> task = new HashMap<>();
        task.put("_id", title);
        task.put("title", title);
        task.put("done", false);
        task.put("deleted", false);

        HashMap<String, Object> args = new HashMap<>();
        args.put("task", task);
        try {
            ditto.store.execute("INSERT INTO tasks DOCUMENTS (:task)", args);
        } catch (DittoError e) {
            failures.add(e);
        }
    }

    private void deleteTask(String id) {
        HashMap<String, Object> args = new HashMap<>();
        args.put("id", id);
        try {
            ditto.store.execute("UPDATE tasks SET deleted=true WHERE _id=:id", args);
        } catch (DittoError e) {
            failures.add(e);
        }
    }

    private void toggleSync() {
        boolean isSyncActive = ditto.isSyncActive();
        try {
            if (isSyncActive) {
                ditto.stopSync();
            } else {
                ditto.startSync();
            }
        } catch (DittoError e) {
            failures.add(e);
        }
    }

    @Test
    @Tag("slow")
    void a_task_list_of_version_4_works_with_other_imports() throws Exception {
        initDitto();
        assertThat(shown.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).isEmpty();
        createTask("milk");
        assertThat(shown.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).containsExactly("milk");
        createTask("eggs");
        assertThat(shown.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).containsExactly("eggs", "milk");
        deleteTask("milk");
        assertThat(shown.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).containsExactly("eggs");
        assertThat(failures).isEmpty();

        createTask("eggs");
        assertThat(failures).singleElement().satisfies(e -> assertThat(e).hasMessageContaining("eggs"));
        assertThat(ditto.isSyncActive()).isTrue();
        toggleSync();
        assertThat(ditto.isSyncActive()).isFalse();
        taskSubscription.close();
        taskObserver.close();
        ditto.close();
        assertThat(new File(directory, "ditto")).isDirectory();
    }

    @Test
    @Tag("slow")
    void other_identities_open_a_database_too() {
        DittoDependencies dependencies = new DefaultDittoDependencies(directory);
        for (DittoIdentity identity : List.of(
                new DittoIdentity.OfflinePlayground(dependencies, "app"),
                new DittoIdentity.OnlinePlayground(dependencies, "app", "token"))) {
            try (Ditto opened = new Ditto(dependencies, identity)) {
                opened.store
                        .collection("tasks")
                        .upsert(Map.of("_id", identity.getClass().getName()));
                assertThat(opened.getConfig().getDatabaseId()).isEqualTo("app");
            }
        }
        DittoIdentity badKey = new DittoIdentity.SharedKey(dependencies, "app", "no key");
        assertThatThrownBy(() -> new Ditto(dependencies, badKey)).isInstanceOf(DittoError.class);
        assertThat(badKey.toString()).doesNotContain("no key");
    }

    @Test
    void a_bad_address_leaves_the_directory_free() {
        DittoDependencies dependencies = new DefaultDittoDependencies(directory);
        DittoIdentity bad = new DittoIdentity.OnlinePlayground(dependencies, "app", "token", true, "ftp://there");
        assertThatThrownBy(() -> new Ditto(dependencies, bad))
                .isInstanceOf(DittoError.class)
                .hasMessageContaining("ftp://there");
        new Ditto(dependencies, new DittoIdentity.OfflinePlayground(dependencies, "app")).close();
    }
}
