package io.ibid.server.auth;

import static io.ibid.server.auth.ShopFixture.photoOf;
import static io.ibid.server.auth.ShopFixture.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoAttachment;
import io.ibid.DittoQueryResult;
import io.ibid.DittoQueryResultItem;
import io.ibid.DittoSyncSubscription;
import io.ibid.server.RealServer;
import io.ibid.server.backup.BackupFile;
import io.ibid.server.backup.Restore;
import io.ibid.testkit.Wait;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A schema, checklists with photos, subqueries and search together, on two devices and a real server. */
@Tag("slow")
final class ChecklistsTest {
    private static final String SCHEMA = """
            COLLECTION jobs (status STRING REQUIRED, minutes COUNTER);
            COLLECTION checks (job INTEGER REQUIRED, items LIST (text STRING, photo ATTACHMENT));
            COLLECTION inbox (work MAP)
            """;
    private static final String TEXTS = "SELECT ARRAY i.text FOR i IN items END AS t FROM checks WHERE _id = 1";
    private static final String COUNT = "SELECT COUNT(*) AS n FROM jobs";
    private static final String UNDELIVERED = "SELECT kind FROM system:undelivered";
    private static final String EVICT_DONE =
            "EVICT FROM checks WHERE _id IN (SELECT _id FROM jobs WHERE status = 'done')";
    private static final String APPEND_PUMP = "array_append(items, {'_id': 'c', 'text': 'pump', 'photo': :photo})";

    @TempDir
    Path folder;

    private FakeProvider provider;
    private RealServer server;
    private Tablet ann;
    private Tablet ben;

    @BeforeEach
    void start() throws IOException {
        provider = new FakeProvider();
        server = ShopFixture.server(folder, provider);
        rows(server, "ALTER SYSTEM SET schema = '" + SCHEMA.replace('\n', ' ') + "'");
        rows(
                server,
                "INSERT INTO jobs DOCUMENTS ({'_id': 1, 'status': 'open', 'minutes': 30}), ({'_id': 2, 'status': 'open'})");
        rows(
                server,
                "INSERT INTO checks SELECT _id, _id AS job, [{'_id': 'a', 'text': 'valve'}, {'_id': 'b', 'text': 'hose'}] AS items FROM jobs");
        ann = new Tablet("ann");
        ben = new Tablet("ben");
    }

    @AfterEach
    void stop() {
        ann.app.close();
        ben.app.close();
        server.close();
        provider.close();
    }

    @Test
    void offline_work_survives_a_restore_of_the_server() throws IOException, InterruptedException {
        Path backup = backUp();
        AtomicReference<String> found = ben.observe(
                "SELECT _id FROM jobs WHERE _id IN (SELECT job FROM checks WHERE MATCH(items.text, PLAIN_QUERY('pum')))");
        ann.app.sync.stop();
        String photo = ann.setItems(APPEND_PUMP, "pump");
        ann.run("UPDATE jobs APPLY minutes INCREMENT BY 15 SET status = 'done' WHERE _id = 1");
        ann.run(EVICT_DONE);
        ann.restart();
        assertThat(ann.run("SELECT _id FROM checks")).isEqualTo("[{_id:2}]");
        assertThatThrownBy(() ->
                        ann.run("EVICT FROM checks WHERE job IN (SELECT _id FROM jobs j WHERE NOT subscribed(j))"))
                .hasMessageContaining("Register the subscriptions first");
        ben.deliver("UPDATE checks SET items = array_move(items, 'b', 'a') WHERE _id = 1");
        ann.app.sync.start();

        ann.await(UNDELIVERED, "[]");
        Wait.until(found::get, "[{_id:1}]"::equals);
        assertThat(ben.run(TEXTS)).isEqualTo("[{t:[hose,valve,pump]}]");
        ben.assertFetches(photo, "pump");

        restore(backup);
        Wait.until(() -> plain(rows(server, TEXTS)), "[{t:[hose,valve,pump]}]"::equals);
        Wait.until(() -> plain(rows(server, "SELECT minutes FROM jobs WHERE _id = 1")), "[{minutes:45}]"::equals);
        awaitAtServer(photo, "pump");
        assertThat(server.execute("UPDATE jobs SET stauts = 'open'").body()).contains("did you mean status?");
    }

    @Test
    void a_removed_item_releases_its_concurrently_added_photo() throws IOException {
        ann.app.sync.stop();
        String removed = ann.setItems("array_update(items, 'a', {'text': 'leak', 'photo': :photo})", "leak");
        ann.setItems(APPEND_PUMP, "blurred");
        ann.run("UPDATE checks SET items = array_delete(items, 'c') WHERE _id = 1");
        String kept = ann.setItems(APPEND_PUMP, "pump");
        ben.deliver("UPDATE checks SET items = array_delete(items, 'a') WHERE _id = 1");
        ann.app.sync.start();

        ann.await(UNDELIVERED, "[]");
        ben.await(TEXTS, "[{t:[hose,pump]}]");
        assertThat(ben.run("SELECT _id FROM checks WHERE MATCH(items.text, 'leak')"))
                .isEqualTo("[]");
        ben.deliver("UPDATE checks SET items = array_append(items, {'_id': 'seal', 'text': 'seal'}) WHERE _id = 1");
        assertThat(server.call("GET", "/api/v5/unreferenced-attachments", null).body())
                .contains(removed)
                .doesNotContain(kept);
        ben.assertFetches(kept, "pump");
    }

    @Test
    void a_refused_edit_outlasts_an_eviction_by_a_subquery() throws IOException {
        AtomicReference<String> writable = ann.observe(
                "SELECT _id FROM jobs j WHERE EXISTS (SELECT 1 FROM checks c WHERE c.job = j._id AND may_write('checks', c._id)) ORDER BY _id");
        Wait.until(writable::get, "[{_id:1}, {_id:2}]"::equals);
        ann.app.sync.stop();
        String photo = ann.setItems("array_update(items, 'a', {'text': 'leak', 'photo': :photo})", "leak");
        ann.logIn("ann", "true", "_id == 2");
        Wait.until(writable::get, "[{_id:2}]"::equals);
        ben.deliver("UPDATE jobs SET status = 'done' WHERE _id = 1");
        ann.app.sync.start();
        ann.await("SELECT _id FROM jobs WHERE status = 'done'", "[{_id:1}]");
        ann.await(UNDELIVERED + " WHERE reason = 'permissionDenied' AND kind = 'change'", "[{kind:change}]");
        ann.checks.cancel();
        ann.run(EVICT_DONE);

        ann.run(
                "INSERT INTO inbox DOCUMENTS ({'work': (SELECT fields FROM system:undelivered WHERE kind = 'change')})");
        ann.run("DELETE FROM system:undelivered WHERE document_id = 1 AND kind = 'change'");
        ann.await(UNDELIVERED, "[]");
        assertThat(plain(rows(server, "SELECT work.items.a.`value`.text FROM inbox")))
                .isEqualTo("[{text:leak}]");
        assertThat(plain(rows(server, TEXTS))).isEqualTo("[{t:[valve,hose]}]");
        awaitAtServer(photo, "leak");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void refused_work_is_what_the_server_lacks(int timesHidden) {
        ann.deliver(
                "UPDATE checks SET items = array_append(array_update(items, 'a', {'text': 'leak'}), {'_id': 'c', 'text': 'pump'}) WHERE _id = 1");
        ann.app.sync.stop();
        ann.run("UPDATE checks SET items = array_move(array_delete(items, 'b'), 'c', 'a') WHERE _id = 1");
        for (int i = 0; i < timesHidden; i++) {
            ann.logIn("ann", "_id == 2", "_id == 2");
            ann.await("SELECT _id FROM checks", "[{_id:2}]");
            ann.logIn("ann", "true", "true");
            ann.await(TEXTS, "[{t:[pump,leak]}]");
        }
        ann.logIn("ann", "true", "_id == 2");
        ann.app.sync.start();

        ann.await(UNDELIVERED + " WHERE reason = 'permissionDenied'", "[{kind:change}]");
        assertThat(
                        ann.run(
                                "SELECT object_keys(fields.items) AS ids, object_keys(fields.items.c) AS parts, removed FROM system:undelivered"))
                .isEqualTo("[{ids:[c],parts:[moved],removed:[[items,b,at],[items,b,value,_id],[items,b,value,text]]}]");
    }

    @Test
    void queries_leave_out_a_husk_until_its_document_returns() throws IOException {
        AtomicReference<String> orphans = ann.observe("SELECT _id FROM checks WHERE job NOT IN (SELECT _id FROM jobs)");
        ann.app.sync.stop();
        ann.run("UPDATE jobs APPLY minutes INCREMENT BY 15 WHERE _id = 1");
        ben.deliver("DELETE FROM jobs WHERE _id = 1");
        ann.app.sync.start();
        Wait.until(orphans::get, "[{_id:1}]"::equals);
        assertThat(ann.run(COUNT)).isEqualTo("[{n:1}]");

        ann.app.sync.stop();
        ann.run("UPDATE jobs APPLY minutes INCREMENT BY 1 WHERE _id = 1");
        String photo = ann.setItems(APPEND_PUMP, "pump");
        ann.logIn("cai", "_id == 2", "_id == 2");
        Wait.until(orphans::get, "[]"::equals);
        assertThat(ann.run(COUNT)).isEqualTo("[{n:1}]");
        assertThat(ann.run("SELECT _id FROM checks WHERE MATCH(items.text, 'pump')"))
                .isEqualTo("[]");
        assertThat(ann.run("SELECT (SELECT ARRAY_AGG(fields) FROM system:undelivered) AS f"))
                .isEqualTo("[{}]");

        ann.logIn("ann", "true", "true");
        ann.app.sync.start();
        Wait.until(orphans::get, "[{_id:1}]"::equals);
        ann.await(UNDELIVERED, "[]");
        assertThat(ann.run(COUNT)).isEqualTo("[{n:1}]");
        ben.await(TEXTS, "[{t:[valve,hose,pump]}]");
        ben.assertFetches(photo, "pump");
    }

    private Path backUp() throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(server.uri("/api/v5/backup"))
                .header("Authorization", "Bearer " + RealServer.KEY)
                .build();
        return server.client
                .send(request, HttpResponse.BodyHandlers.ofFile(folder.resolve("backup")))
                .body();
    }

    /** Replaces the server while the devices are connected. */
    private void restore(Path file) throws IOException {
        Path restored = folder.resolve("restored");
        try (BackupFile backup = BackupFile.open(file, null)) {
            assertThat(Restore.run(backup, restored, Restore.OnDamage.REFUSE)).isEmpty();
        }
        int port = server.http.port();
        server.close();
        server = new RealServer(
                restored, port, options -> options.providers(List.of(provider.webhook(FakeProvider.TIMEOUT))));
    }

    private void awaitAtServer(String id, String subject) {
        Wait.until(() ->
                server.call("GET", "/api/v5/attachments/" + id, null).body().length() == photoOf(subject).length);
    }

    private static String plain(List<String> rows) {
        return rows.toString().replace("\"", "");
    }

    /** A device that begins with all documents and all rights. */
    private final class Tablet {
        private final Path home;
        private final DittoSyncSubscription checks;
        private Ditto app;

        Tablet(String user) {
            home = folder.resolve(user);
            app = open();
            run("CREATE FULLTEXT INDEX words ON checks (items.text)");
            app.sync.registerSubscription("SELECT * FROM jobs");
            checks = app.sync.registerSubscription("SELECT * FROM checks");
            logIn(user, "true", "true");
            app.sync.start();
            await(COUNT + " WHERE _id IN (SELECT job FROM checks)", "[{n:2}]");
        }

        private Ditto open() {
            Ditto opened = ShopFixture.till(home, ShopFixture.url(server));
            opened.store
                    .execute("ALTER SYSTEM SET schema = :text", Map.of("text", SCHEMA))
                    .close();
            return opened;
        }

        void restart() {
            app.close();
            app = open();
        }

        void logIn(String user, String readable, String writable) {
            String rules = "{'everything':false,'queriesByCollection':{'inbox':['true'],'jobs':['$'],'checks':['$']}}";
            provider.replies(
                    200,
                    "{'authenticated':true,'userID':'%s','expirationSeconds':3600,'permissions':{'read':%s,'write':%s}}"
                            .formatted(user, rules.replace("$", readable), rules.replace("$", writable)));
            ShopFixture.logIn(app);
        }

        /** Assigns the first checklist, and returns the id of the new photo that the expression is given. */
        String setItems(String expression, String subject) throws IOException {
            try (DittoAttachment photo = app.store.newAttachment(new ByteArrayInputStream(photoOf(subject)))) {
                app.store
                        .execute("UPDATE checks SET items = " + expression + " WHERE _id = 1", Map.of("photo", photo))
                        .close();
                return photo.getId();
            }
        }

        void assertFetches(String id, String subject) throws IOException {
            assertThat(run("SELECT items FROM checks")).contains(id);
            Map<String, Object> token = Map.of("id", id, "len", photoOf(subject).length, "metadata", Map.of());
            var fetch = app.getStore().fetchAttachment(token).toCompletableFuture();
            Wait.until(fetch::isDone);
            try (DittoAttachment photo = fetch.join().asCompleted().getAttachment();
                    InputStream data = photo.getInputStream()) {
                assertThat(data.readAllBytes()).isEqualTo(photoOf(subject));
            }
        }

        void deliver(String statement) {
            try (DittoQueryResult result = app.store.execute(statement)) {
                var synced =
                        app.getSync().whenSyncedToServer(result.getCommitId()).toCompletableFuture();
                Wait.until(synced::isDone);
                synced.join();
            }
        }

        AtomicReference<String> observe(String query) {
            AtomicReference<String> newest = new AtomicReference<>("");
            app.store.registerObserver(
                    query,
                    result -> newest.set(plain(result.getItems().stream()
                            .map(DittoQueryResultItem::getJsonString)
                            .toList())));
            return newest;
        }

        void await(String query, String expected) {
            Wait.until(() -> run(query), expected::equals);
        }

        String run(String statement) {
            return plain(rows(app, statement));
        }
    }
}
