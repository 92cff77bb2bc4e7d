package io.ibid.server.auth;

import static io.ibid.server.auth.ShopFixture.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoAttachment;
import io.ibid.DittoAttachmentFetchResult;
import io.ibid.DittoConfig;
import io.ibid.DittoException;
import io.ibid.DittoFactory;
import io.ibid.DittoQueryResult;
import io.ibid.DittoQueryResultItem;
import io.ibid.DittoSyncSubscription;
import io.ibid.DittoTransaction;
import io.ibid.core.auth.Permissions;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.server.RealServer;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Wait;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How an app avoids refusals and recovers from them, through the public SDK and with a real server. */
@Tag("slow")
final class RefusalsTest {
    private static final String WARN = "ALTER SYSTEM SET forbidden_writes = 'WARN'";
    private static final String KIOSK = "ALTER SYSTEM SET logged_out_writes = 'ALLOW'";
    private static final String DENIED = "query/permission-denied";
    private static final String FIELDS = "SELECT fields FROM system:undelivered WHERE kind = 'change'";
    private static final String REFUSED = "SELECT kind FROM system:undelivered WHERE reason = 'permissionDenied'";
    private static final String EVICT = "EVICT FROM jobs j WHERE NOT subscribed(j)";
    private static final byte[] PHOTO = ShopFixture.photoOf("leaking valve's");

    @TempDir
    Path folder;

    private FakeProvider provider;
    private RealServer server;
    private Ditto app;
    private DittoSyncSubscription allJobs;

    @BeforeEach
    void start() throws IOException {
        provider = new FakeProvider();
        server = ShopFixture.server(folder, provider);
        rows(
                server,
                "INSERT INTO COLLECTION jobs (minutes COUNTER) DOCUMENTS ({'_id': 1, 'price': 90, 'minutes': 30, 'items': {'a': 1}}), ({'_id': 2, 'price': 50})");
        app = ShopFixture.till(folder, ShopFixture.url(server));
        allJobs = app.sync.registerSubscription("SELECT * FROM jobs");
        logIn("ann", "true", "_id == 1");
        app.sync.start();
        Wait.until(() -> rows(app, "SELECT * FROM jobs").size() == 2);
    }

    @AfterEach
    void stop() {
        app.close();
        server.close();
        provider.close();
    }

    @Test
    void a_forbidden_write_only_logs_its_id_in_warn_mode() {
        run(WARN);
        run("UPDATE jobs SET price = 1");
        Wait.until(() ->
                rows(app, "SELECT * FROM system:logs").toString().contains("refuse the change of document 2 in jobs"));
        Wait.until(() -> run(FIELDS).equals("[{fields:{price:1}}]"));
    }

    @Test
    void only_a_condition_on_carried_gives_up_the_work_of_another_device() throws IOException {
        logIn("ann", "true", "true");
        int port = FreePort.choose();
        try (Ditto colleague = ShopFixture.till(folder.resolve("colleague"), ShopFixture.url(server))) {
            ShopFixture.logIn(colleague);
            server.close();
            rows(colleague, "INSERT INTO jobs DOCUMENTS ({'_id': 3, 'price': 7})");
            app.updateTransportConfig(config -> config.listen()
                    .tcp()
                    .isEnabled(true)
                    .interfaceIp("127.0.0.1")
                    .port(port));
            colleague.updateTransportConfig(config -> config.connect().addTcpServers("127.0.0.1:" + port));
            colleague.sync.start();
            Wait.until(() -> rows(app, "SELECT * FROM jobs").size() == 3);
        }
        allJobs.close();
        run(EVICT);
        String list = "SELECT document_id, carried, fields, reason FROM system:undelivered";

        run("DELETE FROM system:undelivered WHERE true");
        assertThat(run(list)).isEqualTo("[{carried:true,document_id:3,reason:waiting}]");

        run("DELETE FROM system:undelivered WHERE carried");
        assertThat(run(list)).isEqualTo("[]");
    }

    @Test
    void a_long_list_of_undelivered_work_hides_no_row() {
        app.sync.stop();
        logIn("ann", "true", "true");
        List<Map<String, Integer>> events =
                IntStream.range(0, 20_001).mapToObj(id -> Map.of("_id", id)).toList();
        app.store
                .execute("INSERT INTO inbox DOCUMENTS (:events)", Map.of("events", events))
                .close();
        run("UPDATE jobs SET price = 1 WHERE _id = 1");

        assertThat(run("SELECT COUNT(*) AS n FROM system:undelivered")).isEqualTo("[{n:20002}]");
        assertThat(run("SELECT _id FROM jobs j WHERE NOT EXISTS (SELECT 1 FROM system:undelivered u"
                        + " WHERE u.collection = 'jobs' AND u.document_id = j._id)"))
                .isEqualTo("[{_id:2}]");
        assertThat(
                        run(
                                "SELECT COUNT(*) AS n FROM inbox i JOIN system:undelivered u ON u.document_id = i._id AND u.collection = 'inbox'"))
                .isEqualTo("[{n:20001}]");
        run("DELETE FROM system:undelivered WHERE true");
        assertThat(run(FIELDS)).isEqualTo("[]");
    }

    @Test
    void a_refused_document_has_all_values_if_a_scope_has_withheld_it() {
        app.sync.stop();
        logIn("ann", "true", "true");
        run("ALTER SYSTEM SET user_collection_sync_scopes = {'jobs': 'SmallPeersOnly'}");
        app.sync.start();
        run("UPDATE jobs SET note = 'first' WHERE _id = 2");
        write("UPDATE jobs SET done = true WHERE _id = 2").join();
        app.sync.stop();
        logIn("ann", "true", "_id == 1");
        run("ALTER SYSTEM SET user_collection_sync_scopes = {}");
        app.sync.start();

        Wait.until(() -> run(REFUSED), "[{kind:change}]"::equals);
        assertThat(run(FIELDS)).isEqualTo("[{fields:{done:true,note:first}}]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UPDATE jobs SET done = true WHERE _id = 1", "DELETE FROM jobs WHERE _id = 1"})
    void a_database_is_deleted_only_once_its_work_is_delivered(String change) {
        app.sync.stop();
        run(change);
        run("EVICT FROM jobs WHERE true");
        app.close();
        assertThatThrownBy(() -> DittoFactory.deleteStore(app.getConfig()))
                .hasMessageContaining("such as document 1 in jobs");

        app = ShopFixture.till(folder, ShopFixture.url(server));
        logIn("ann", "true", "_id == 1");
        run("ALTER SYSTEM SET user_collection_sync_scopes = {'drafts': 'LocalPeerOnly'}");
        run("INSERT INTO drafts DOCUMENTS ({'_id': 1})");
        app.sync.start();
        Wait.until(() -> run("SELECT kind FROM system:undelivered"), "[]"::equals);
        app.close();
        DittoFactory.deleteStore(app.getConfig());
        assertThat(folder.resolve(ShopFixture.TILL)).doesNotExist();
    }

    @Test
    void each_run_of_a_save_logs_what_it_could_not_apply() {
        run("UPDATE jobs SET note = 'other' WHERE _id = 1");
        String save = "UPDATE jobs APPLY CHANGES FROM {'note': 'old', 'tag': 'old'} TO {} WHERE _id = 1";
        run(save);
        run("UPDATE jobs SET tag = 'other' WHERE _id = 1");
        run(save);
        Wait.untilAsserted(
                () -> assertThat(rows(app, "SELECT * FROM system:logs").toString())
                        .contains("note has changed since it was read", "tag has changed since it was read"));
    }

    @Test
    void a_refused_insert_lists_the_full_value_of_its_counter() {
        run(WARN);
        run("ALTER SYSTEM SET schema = 'COLLECTION jobs (stock COUNTER)'");
        run("INSERT INTO jobs DOCUMENTS ({'_id': 3, 'stock': 100})");
        run("UPDATE jobs SET stock = stock - 5 WHERE _id = 3");
        Wait.until(() -> run(FIELDS).equals("[{fields:{stock:95}}]"));
        run("DELETE FROM jobs WHERE _id = 3");
        Wait.until(() -> run(FIELDS).equals("[]"));
    }

    @Test
    void a_forbidden_mutation_of_synced_data_fails_whole() {
        String before = run("SELECT * FROM jobs");
        List.of(
                        "UPDATE jobs SET price = 1",
                        "UPDATE jobs UNSET price",
                        "UPDATE jobs APPLY minutes INCREMENT BY 1",
                        "PROFILE DELETE FROM jobs",
                        "INSERT INTO jobs DOCUMENTS ({'price': 1})",
                        "INSERT INTO jobs SELECT _id, 1 AS price FROM jobs ON ID CONFLICT DO UPDATE_LOCAL_DIFF")
                .forEach(this::assertDenied);
        assertThatThrownBy(() ->
                        transaction("UPDATE jobs SET done = true WHERE _id = 1", "DELETE FROM jobs WHERE _id = 2"))
                .hasMessageContaining("Cannot delete document 2 in jobs");
        assertThat(run("SELECT * FROM jobs")).isEqualTo(before);

        app.sync.stop();
        run("ALTER SYSTEM SET user_collection_sync_scopes = {'drafts': 'LocalPeerOnly'}");
        run("INSERT INTO drafts DOCUMENTS ({'_id': 1})");
        run("EVICT FROM jobs WHERE _id = 2");
        assertThat(run("SELECT _id, may_write('drafts', 1) AS may FROM jobs")).isEqualTo("[{_id:1,may:true}]");
    }

    @Test
    void the_last_login_decides_until_a_logout() {
        app.sync.stop();
        logIn("ann", "true", "_id == 1", 2);
        Wait.until(() -> !app.getAuth().getStatus().isAuthenticated());
        restart(folder);
        assertDenied("DELETE FROM jobs WHERE _id = 2");
        run("UPDATE jobs SET done = true WHERE _id = 1");
        assertThat(run(FIELDS)).isEqualTo("[{fields:{done:true}}]");

        run(KIOSK);
        app.getAuth().logout();
        run("UPDATE jobs SET done = true WHERE _id = 2");
        logIn("ben", "true", "_id == 2");
        run("DELETE FROM jobs WHERE _id = 2");
        assertDenied("INSERT INTO jobs DOCUMENTS ({'_id': 1})");
    }

    @Test
    void writes_fail_between_a_logout_and_the_next_login() {
        run(KIOSK);
        AtomicReference<String> seen = observe("SELECT may_write('jobs', _id) AS may FROM jobs WHERE _id = 1");
        app.getAuth().logout();
        await(seen, "[{may:true}]");
        run("ALTER SYSTEM RESET logged_out_writes");
        await(seen, "[{may:false}]");
        logIn("ann", "true", "_id == 1");
        await(seen, "[{may:true}]");
        app.getAuth().logout();
        await(seen, "[{may:false}]");
        restart(folder);
        List.of(
                        "UPDATE jobs APPLY minutes INCREMENT BY 1",
                        "UPDATE jobs APPLY CHANGES FROM {'price': 90} TO {'price': 1} WHERE _id = 1",
                        "INSERT INTO jobs DOCUMENTS ({'price': 1})")
                .forEach(this::assertDenied);
        assertThatThrownBy(() -> transaction("DELETE FROM jobs WHERE _id = 1"))
                .hasMessageContaining("nobody is logged in, and logged_out_writes is 'FAIL'");
        run("ALTER SYSTEM SET user_collection_sync_scopes = {'drafts': 'LocalPeerOnly'}");
        run("INSERT INTO drafts DOCUMENTS ({'_id': 1})");
        run("EVICT FROM jobs WHERE _id = 2");

        logIn("ben", "true", "_id == 2");
        restart(folder);
        run(WARN);
        run("UPDATE jobs SET done = true WHERE _id = 1");
        app.getStore()
                .transaction(transaction -> {
                    transaction
                            .execute("INSERT INTO jobs DOCUMENTS ({'_id': 4})")
                            .toCompletableFuture()
                            .join()
                            .close();
                    app.getAuth().logout();
                    return transaction
                            .execute("DELETE FROM jobs")
                            .thenApply(result -> new DittoTransaction.Result.Commit<>("deleted"));
                })
                .handle((result, failure) -> assertThat(failure).hasMessageContaining("nobody is logged in"))
                .toCompletableFuture()
                .join();
    }

    @Test
    void an_app_that_has_dropped_its_server_keeps_writing_as_its_last_user() {
        app.close();
        app = DittoFactory.create(new DittoConfig.Builder("demo")
                .persistenceDirectory(folder.resolve(ShopFixture.TILL))
                .build());
        run("UPDATE jobs SET price = 1 WHERE _id = 2");
        restart(folder);
        logIn("ben", "true", "true");
        assertThat(run("SELECT user_id, reason FROM system:undelivered")).isEqualTo("[{reason:otherUser,user_id:ann}]");
    }

    @Test
    void writes_go_on_when_the_files_of_the_saved_login_are_damaged_in_turn() throws IOException {
        for (String file : List.of("ditto_auth/logins", "ditto_auth/logins.copy", "ditto_auth/logins")) {
            app.close();
            Files.writeString(folder.resolve(ShopFixture.TILL).resolve(file), "{");
            restart(folder);
        }
        run("UPDATE jobs SET price = 1 WHERE _id = 1");
        assertThat(run("SELECT price FROM jobs WHERE _id = 1")).isEqualTo("[{price:1}]");
    }

    @Test
    void writes_fail_when_the_saved_login_is_gone() throws IOException {
        app.close();
        Files.delete(folder.resolve(ShopFixture.TILL).resolve("ditto_auth/logins"));
        Files.delete(folder.resolve(ShopFixture.TILL).resolve("ditto_auth/logins.copy"));
        restart(folder);
        assertDenied("UPDATE jobs SET price = 1 WHERE _id = 1");
    }

    @Test
    void random_statements_leave_nothing_refused() {
        List<String> forms = List.of(
                "INSERT INTO $c DOCUMENTS ({'_id': $i, 'n': $j})",
                "INSERT INTO $c DOCUMENTS ({'n': $j})",
                "INSERT INTO $c DOCUMENTS ({'_id': $i, 'n': 1}), ({'_id': $j}) ON ID CONFLICT DO UPDATE",
                "INSERT INTO $c DOCUMENTS ({'_id': $i, 'n': $j}) ON ID CONFLICT DO UPDATE_LOCAL_DIFF",
                "INSERT INTO $c INITIAL DOCUMENTS ({'_id': $i})",
                "INSERT INTO $c SELECT * FROM jobs WHERE _id <= $i ON ID CONFLICT DO NOTHING",
                "UPDATE $c SET n = $j WHERE _id <= $i",
                "UPDATE $c UNSET n WHERE _id = $i",
                "UPDATE $c APPLY minutes INCREMENT BY $j WHERE may_write('$c', _id)",
                "DELETE FROM $c WHERE _id IN ($i, $j)",
                "EVICT FROM $c WHERE _id = $i",
                "EVICT FROM $c x WHERE NOT subscribed(x)",
                "DELETE FROM system:undelivered WHERE document_id = $i");
        logIn("ann", "_id > 0", "_id < 4");
        for (int seed = 0; seed < (Boolean.getBoolean("ibid.long") ? 100 : 6); seed++) {
            Random random = new Random(seed);
            rows(
                    server,
                    "INSERT INTO jobs DOCUMENTS ({'_id': %d, 'n': 0}) ON ID CONFLICT DO UPDATE".formatted(seed % 7));
            if (seed % 2 == 0) {
                app.sync.stop();
            }
            int denied = 0;
            for (int step = 0; step < 40; step++) {
                String[] statements = random.ints(1 + random.nextInt(2), 0, forms.size())
                        .mapToObj(form -> forms.get(form)
                                .replace(
                                        "$c",
                                        List.of("jobs", "jobs", "inbox", "prices")
                                                .get(random.nextInt(4)))
                                .replace("$i", String.valueOf(random.nextInt(7)))
                                .replace("$j", String.valueOf(random.nextInt(7))))
                        .toArray(String[]::new);
                denied += commitDespiteErrors(statements);
            }
            app.sync.start();
            Wait.until(() -> run("SELECT kind FROM system:undelivered WHERE reason = 'waiting'")
                    .equals("[]"));
            assertThat(rows(app, "SELECT * FROM system:undelivered"))
                    .as("seed %d", seed)
                    .isEmpty();
            assertThat(denied).as("seed %d", seed).isPositive();
        }
        assertThat(rows(server, "SELECT * FROM inbox")).isNotEmpty();
    }

    /** Returns how many statements were denied. */
    private int commitDespiteErrors(String... statements) {
        List<String> codes = new ArrayList<>();
        app.getStore()
                .transaction(transaction -> {
                    for (String statement : statements) {
                        try {
                            transaction
                                    .execute(statement)
                                    .toCompletableFuture()
                                    .join()
                                    .close();
                        } catch (CompletionException failure) {
                            codes.add(((DittoException) failure.getCause()).getCode());
                        }
                    }
                    return CompletableFuture.completedStage(new DittoTransaction.Result.Commit<>(true));
                })
                .toCompletableFuture()
                .join();
        assertThat(codes).isSubsetOf(DENIED, "query/evaluation");
        return Collections.frequency(codes, DENIED);
    }

    @Test
    void observers_of_may_write_follow_logins_and_logouts() {
        run(KIOSK);
        List<AtomicReference<String>> seen = List.of(
                observe("SELECT MAX(_id) AS id FROM jobs WHERE may_write('jobs', _id)"),
                observe("SELECT _id AS id FROM jobs ORDER BY may_write('jobs', _id) DESC, _id DESC LIMIT 1"),
                observe("SELECT CASE WHEN may_write('jobs', 2) THEN 2 ELSE 1 END AS id"));
        seen.forEach(result -> await(result, "[{id:1}]"));
        app.getAuth().logout();
        seen.forEach(result -> await(result, "[{id:2}]"));
        logIn("ann", "true", "_id == 1");
        seen.forEach(result -> await(result, "[{id:1}]"));
    }

    @Test
    void over_http_may_write_answers_for_the_caller() {
        String query = "SELECT COUNT(*) AS n FROM jobs j WHERE may_write('jobs', _id) AND subscribed(j)";
        assertThat(server.execute(query).body()).contains("\"n\":2");
        Map.of(
                        "'name': 'reader', 'role': 'read'",
                        0,
                        "'name': 'one', 'role': 'write', 'permissions': " + permissions("true", "_id == 1"),
                        1)
                .forEach((key, count) -> {
                    Value.Struct created = (Value.Struct) Json.parse(
                            server.call("POST", "/api/v5/keys", "{" + key + "}").body());
                    String secret = ((Value.Text) created.get("key")).value();
                    assertThat(server.send("POST", "/api/v5/store/execute", secret, RealServer.body(query, "{}"))
                                    .body())
                            .contains("\"n\":" + count);
                });
    }

    @Test
    void refused_work_can_be_saved_elsewhere_with_its_photo() throws IOException {
        Map<String, Object> token = workOffline();
        logIn("ann", "_id == 2", "_id == 2");
        restart(folder);
        app.sync.start();
        Wait.until(() -> rows(app, REFUSED).size() == 2);
        assertThat(run("SELECT _id FROM jobs")).isEqualTo("[{_id:2}]");
        assertThat(run("SELECT object_unset(fields, 'photo') AS f FROM system:undelivered WHERE fields.photo.len > 0"))
                .isEqualTo("[{f:{items:{b:2},minutes:15,note:leak}}]");
        assertFetches(token);
        assertThat(server.ask("v5", "SYNC CONTEXT (PEERS WHERE true) SELECT * FROM system:undelivered", "{}")
                        .body())
                .contains("permissionDenied")
                .doesNotContain("leak");
        CompletableFuture<Void> later = write("UPDATE jobs SET done = true");

        transaction(
                "INSERT INTO inbox SELECT document_id AS _id, fields AS work FROM system:undelivered WHERE document_id = 1 AND fields IS NOT MISSING",
                "DELETE FROM system:undelivered WHERE document_id = 1 AND fields IS NOT MISSING");
        Wait.until(later::isDone);
        write("UPDATE jobs SET done = false").join();
        assertThat(run("SELECT * FROM system:undelivered")).isEqualTo("[]");
        assertThat(plain(rows(server, "SELECT work.note, work.photo.id FROM inbox")))
                .isEqualTo("[{id:" + token.get("id") + ",note:leak}]");
        assertServerHas(token);
    }

    @Test
    void neither_the_next_user_nor_a_logged_out_device_reads_the_work() throws IOException {
        Map<String, Object> token = workOffline();
        logIn("ann", "_id == 2", "_id == 2");
        app.getAuth().logout();
        assertWithheld(token);
        logIn("ben", "true", "_id == 2");
        app.sync.start();
        Wait.until(() -> rows(app, "SELECT * FROM jobs").size() == 2);
        assertWithheld(token);

        logIn("ann", "_id == 2", "_id == 2");
        assertThat(run(FIELDS)).contains("note:leak");
        assertFetches(token);
        logIn("ben", "true", "_id == 2");
        run("DELETE FROM system:undelivered WHERE kind = 'content' AND user_id = 'ann'");
        assertThat(run("SELECT kind FROM system:undelivered")).isEqualTo("[{kind:change}]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"user_id = 'ann'", "user_id != 'ben'", "reason = 'otherUser'"})
    void only_a_condition_that_asks_for_it_gives_up_another_users_work(String condition) throws IOException {
        workOffline();
        String id =
                run("SELECT _id FROM system:undelivered WHERE kind = 'change'").replaceAll("\\[\\{_id:|}]", "");
        String discard = "DELETE FROM system:undelivered WHERE ";
        app.getAuth().logout();
        assertDenied(discard + "_id = '" + id + "'");
        logIn("ben", "true", "_id == 2");
        List.of("_id = '" + id + "'", "true", "reason != 'waiting'", "kind = 'content'")
                .forEach(accident -> assertDenied(discard + accident));
        assertThat(rows(app, "SELECT * FROM system:undelivered")).hasSize(2);

        run(discard + "_id = '" + id + "' AND " + condition);
        assertThat(run(FIELDS)).isEqualTo("[]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"_id == 2", "true"})
    void a_refused_photo_stays_with_its_change_after_another_user_has_synced(String readRule) throws IOException {
        workOffline();
        logIn("ann", readRule, "_id == 2");
        logIn("ben", "_id == 2", "_id == 2");
        app.sync.start();
        write("UPDATE jobs SET done = true").join();
        logIn("ann", readRule, "_id == 2");
        Wait.until(() -> run(REFUSED).contains("change"));
        assertThat(rows(app, REFUSED)).hasSize(2);

        run("DELETE FROM system:undelivered WHERE kind = 'change'");
        assertThat(run("SELECT kind FROM system:undelivered")).isEqualTo("[]");
        Wait.until(write("UPDATE jobs SET done = false WHERE _id = 2")::isDone);
    }

    @Test
    void a_write_between_two_users_does_not_reveal_the_delivered_values_of_the_first() {
        run(WARN);
        write("UPDATE jobs SET note = 'private' WHERE _id = 1").join();
        run(KIOSK);
        app.getAuth().logout();
        run("UPDATE jobs SET seen = true WHERE _id = 1");
        logIn("ben", "_id == 2", "_id == 2");
        assertThat(run(FIELDS)).isEqualTo("[{fields:{seen:true}}]");

        run("INSERT INTO jobs DOCUMENTS ({'_id': 1, 'evicted': true})");
        run("EVICT FROM jobs WHERE true");
        assertThat(run(FIELDS)).isEqualTo("[{fields:{evicted:true,seen:true}}]");

        run("INSERT INTO jobs DOCUMENTS ({'_id': 1, 'hidden': true})");
        logIn("cai", "_id == 2", "_id == 2");
        logIn("ben", "_id == 2", "_id == 2");
        assertThat(run(FIELDS)).isEqualTo("[{fields:{evicted:true,hidden:true,seen:true}}]");
    }

    @Test
    void an_insert_does_not_reveal_a_crowded_document_of_the_former_user() {
        allJobs.cancel();
        for (int i = 0; i <= StoreThreshold.CROWDED_DOCUMENT_ACTORS.value(); i++) {
            run("INSERT INTO jobs DOCUMENTS ({'_id': 1, 'note': 'private'}) ON ID CONFLICT DO UPDATE");
            run("EVICT FROM jobs WHERE true");
        }
        Wait.until(() -> run(FIELDS).equals("[]"));
        logIn("ben", "_id == 2", "true");
        write("INSERT INTO jobs DOCUMENTS ({'_id': 1, 'seen': true})").join();
        assertThat(run("SELECT * FROM jobs")).isEqualTo("[{_id:1,seen:true}]");
        assertThat(plain(rows(server, "SELECT note, seen FROM jobs WHERE _id = 1")))
                .isEqualTo("[{note:private,seen:true}]");
    }

    @Test
    void the_fields_join_an_evicted_version_with_a_rewritten_one() throws IOException {
        workOffline();
        run("EVICT FROM jobs WHERE true");
        run("INSERT INTO jobs DOCUMENTS ({'_id': 1, 'again': true})");
        String fields = run(FIELDS);
        assertThat(fields).contains("again:true", "note:leak").doesNotContain("price");
        logIn("ben", "_id == 2", "_id == 2");
        logIn("ann", "_id == 2", "_id == 2");
        app.close();
        Path copy = Files.createDirectory(folder.resolve("copy"));
        try (Stream<Path> files = Files.walk(folder.resolve(ShopFixture.TILL))) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(folder.relativize(file)));
            }
        }
        restart(copy);
        logIn("ann", "_id == 2", "_id == 2");
        assertThat(run(FIELDS)).isEqualTo(fields);
    }

    @Test
    void strict_mode_can_give_up_work_whose_id_is_an_object() {
        run(WARN);
        run("ALTER SYSTEM SET dql_strict_mode = true");
        run("INSERT INTO prices DOCUMENTS ({'_id': {'job': 1}, 'eur': 5})");
        assertThat(run("DELETE FROM system:undelivered RETURNING document_id, fields"))
                .isEqualTo("[{document_id:{job:1},fields:{eur:5}}]");
        assertThat(run("SELECT * FROM prices")).isEqualTo("[]");
    }

    @Test
    void subscribed_reads_each_subscription_with_its_own_arguments_and_types() {
        run("CREATE INDEX by_price ON jobs (price)");
        run("ALTER SYSTEM SET dql_restrict_subscriptions = false");
        String query =
                "SELECT _id FROM COLLECTION jobs (minutes REGISTER) j WHERE price > 0 AND subscribed(j) ORDER BY _id";
        AtomicReference<String> seen = observe(query);
        allJobs.cancel();
        Map.of(
                        "jobs LIMIT 1",
                        "[{_id:1}, {_id:2}]",
                        "jobs WHERE price = :price",
                        "[{_id:2}]",
                        "jobs WHERE items[:key] = 1",
                        "[{_id:1}]",
                        "jobs WHERE items[:odd].x IS MISSING",
                        "[{_id:1}, {_id:2}]",
                        "jobs WHERE minutes = 30",
                        "[{_id:1}]",
                        "COLLECTION jobs (minutes REGISTER) WHERE minutes = 30",
                        "[]",
                        "inbox",
                        "[]")
                .forEach((from, expected) -> {
                    await(seen, "[]");
                    DittoSyncSubscription subscription = app.sync.registerSubscription(
                            "SELECT * FROM " + from, Map.of("price", 50, "key", "a", "odd", "`\\"));
                    assertThat(run(query)).as(from).isEqualTo(expected);
                    await(seen, expected);
                    subscription.cancel();
                });
        for (String call : List.of("subscribed(jobs)", "may_write('jobs', _id)")) {
            assertThatThrownBy(() -> app.sync.registerSubscription("SELECT * FROM jobs WHERE " + call))
                    .hasMessageContaining("Unsupported feature");
            assertThatThrownBy(() -> run("CREATE INDEX i ON jobs (" + call + ")"))
                    .isInstanceOf(DittoException.class);
            assertThatThrownBy(() ->
                            Permissions.parse("{\"read\": {\"queriesByCollection\": {\"jobs\": [\"" + call + "\"]}}}"))
                    .hasMessageContaining("invalid permissions");
        }
    }

    @Test
    void an_eviction_by_subscribed_keeps_undelivered_work() throws IOException {
        Map<String, Object> token = workOffline();
        restart(folder);
        assertThatThrownBy(() -> run(EVICT)).hasMessageContaining("Register the subscriptions first");
        app.sync.registerSubscription("SELECT * FROM jobs WHERE price < 60");
        CompletableFuture<Void> evicted = write(EVICT);
        assertThat(run("SELECT _id FROM jobs")).isEqualTo("[{_id:2}]");
        app.sync.start();
        evicted.join();
        assertThat(plain(rows(server, "SELECT note FROM jobs WHERE _id = 1"))).isEqualTo("[{note:leak}]");
        assertServerHas(token);
    }

    @Test
    void a_husk_is_tested_by_its_remaining_fields_whose_keys_may_be_any_valid_string() {
        app.sync.stop();
        run("ALTER SYSTEM SET hide_husked_documents = false");
        String update = "UPDATE jobs SET items[:key] = 2 WHERE _id = 1";
        assertThatThrownBy(() -> app.store.execute(update, Map.of("key", "\ud83d")))
                .hasMessageContaining("surrogate");
        app.store.execute(update, Map.of("key", "")).close();
        rows(server, "DELETE FROM jobs WHERE _id = 1");
        app.sync.start();
        Wait.until(() -> run("SELECT * FROM jobs WHERE _id = 1").equals("[{_id:1,items:{:2}}]"));
        allJobs.cancel();
        app.sync.registerSubscription("SELECT * FROM jobs WHERE price > 0");
        assertThat(run("SELECT _id FROM jobs j WHERE subscribed(j)")).isEqualTo("[{_id:2}]");
        app.sync.registerSubscription("SELECT * FROM jobs WHERE items[:key] = 2", Map.of("key", ""));
        assertThat(run("SELECT _id FROM jobs j WHERE NOT subscribed(j)")).isEqualTo("[]");
    }

    @Test
    void an_eviction_by_subscriptions_keeps_a_local_collection() {
        app.sync.stop();
        run("ALTER SYSTEM SET user_collection_sync_scopes = {'drafts': 'LocalPeerOnly'}");
        run("INSERT INTO drafts DOCUMENTS ({'_id': 1})");
        run("EVICT FROM drafts d WHERE NOT subscribed(d)");
        assertThat(run("SELECT _id FROM drafts")).isEqualTo("[{_id:1}]");
    }

    /** Changes job 1, and returns the token of its new photo. */
    private Map<String, Object> workOffline() throws IOException {
        app.sync.stop();
        try (DittoAttachment photo = app.store.newAttachment(new ByteArrayInputStream(PHOTO))) {
            app.store
                    .execute(
                            "UPDATE jobs APPLY minutes INCREMENT BY 15 SET note = 'leak', items[:key] = 2, photo = :photo WHERE _id = 1",
                            Map.of("key", "b", "photo", photo))
                    .close();
            return tokenOf(photo, PHOTO.length);
        }
    }

    private static Map<String, Object> tokenOf(DittoAttachment attachment, int length) {
        return Map.of("id", attachment.getId(), "len", length, "metadata", Map.of());
    }

    private CompletableFuture<DittoAttachmentFetchResult> fetch(Map<String, Object> token) {
        return app.getStore().fetchAttachment(token).toCompletableFuture();
    }

    private void assertFetches(Map<String, Object> token) throws IOException {
        try (DittoAttachment photo = Wait.until(fetch(token)::toCompletableFuture, CompletableFuture::isDone)
                        .join()
                        .asCompleted()
                        .getAttachment();
                InputStream data = photo.getInputStream()) {
            assertThat(data.readAllBytes()).isEqualTo(PHOTO);
        }
    }

    private void assertWithheld(Map<String, Object> token) throws IOException {
        assertThat(run("SELECT * FROM system:undelivered"))
                .contains("kind:change", "kind:content")
                .doesNotContain("fields", (String) token.get("id"));
        CompletableFuture<DittoAttachmentFetchResult> withheld = fetch(token);
        try (DittoAttachment later = app.store.newAttachment(new ByteArrayInputStream(new byte[1]))) {
            fetch(tokenOf(later, 1)).join().asCompleted().getAttachment().close();
        }
        assertThat(withheld).isNotDone();
    }

    private void assertServerHas(Map<String, Object> token) {
        assertThat(server.call("GET", "/api/v5/attachments/" + token.get("id"), null)
                        .body())
                .hasSize(PHOTO.length);
    }

    private void assertDenied(String statement) {
        assertThatThrownBy(() -> run(statement), statement)
                .isInstanceOfSatisfying(
                        DittoException.class,
                        failure -> assertThat(failure.getCode()).isEqualTo(DENIED));
    }

    private void restart(Path parent) {
        app.close();
        app = ShopFixture.till(parent, ShopFixture.url(server));
    }

    private void logIn(String user, String readable, String writable) {
        logIn(user, readable, writable, 3600);
    }

    private void logIn(String user, String readable, String writable, int seconds) {
        provider.replies(
                200,
                "{'authenticated':true,'userID':'%s','expirationSeconds':%d,'permissions':%s}"
                        .formatted(user, seconds, permissions(readable, writable)));
        ShopFixture.logIn(app);
    }

    /** Everybody may write the inbox, and nobody may read it. */
    private static String permissions(String readableJobs, String writableJobs) {
        return "{'read':{'everything':false,'queriesByCollection':{'jobs':['" + readableJobs + "']}},"
                + "'write':{'everything':false,'queriesByCollection':{'inbox':['true'],'jobs':['" + writableJobs
                + "']}}}";
    }

    private void transaction(String... statements) {
        app.getStore()
                .transaction(transaction -> {
                    for (String statement : statements) {
                        transaction
                                .execute(statement)
                                .toCompletableFuture()
                                .join()
                                .close();
                    }
                    return CompletableFuture.completedStage(new DittoTransaction.Result.Commit<>(true));
                })
                .toCompletableFuture()
                .join();
    }

    private CompletableFuture<Void> write(String statement) {
        try (DittoQueryResult result = app.store.execute(statement)) {
            return app.getSync().whenSyncedToServer(result.getCommitId()).toCompletableFuture();
        }
    }

    private AtomicReference<String> observe(String query) {
        AtomicReference<String> newest = new AtomicReference<>("");
        app.store.registerObserver(
                query,
                result -> newest.set(plain(result.getItems().stream()
                        .map(DittoQueryResultItem::getJsonString)
                        .toList())));
        return newest;
    }

    private static void await(AtomicReference<String> seen, String expected) {
        Wait.until(seen::get, expected::equals);
    }

    private String run(String statement) {
        return plain(rows(app, statement));
    }

    private static String plain(List<String> rows) {
        return rows.toString().replace("\"", "");
    }
}
