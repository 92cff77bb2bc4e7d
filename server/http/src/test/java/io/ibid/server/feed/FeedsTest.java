package io.ibid.server.feed;

import static io.ibid.core.threshold.StoreThreshold.FEED_ACKNOWLEDGE_MS;
import static io.ibid.core.threshold.StoreThreshold.FEED_BACKOFF_MS;
import static io.ibid.core.threshold.StoreThreshold.FEED_WEBHOOK_TIMEOUT_MS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.ibid.core.query.schema.DeclaredSchema;
import io.ibid.core.store.image.FeedDefinition;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.server.RealServer;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Feeds of a real server to webhooks on loopback. */
@Tag("slow")
class FeedsTest {
    private static final String SECRET = "c2VjcmV0LW9mLXRoZS1mZWVk";

    /** A request that a webhook has accepted. Its event has single quotes. */
    private record Posted(String path, String signature, String feed, String server, String body) {
        String event() {
            return body.replace('"', '\'');
        }
    }

    private interface Script {
        int status(Posted request) throws InterruptedException;
    }

    @TempDir
    Path folder;

    private final List<Posted> accepted = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private volatile Script script = request -> 204;
    private HttpServer webhook;
    private RealServer server;

    @BeforeEach
    void start() throws IOException {
        webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        webhook.setExecutor(threads);
        webhook.createContext("/", exchange -> {
            try (exchange) {
                Posted request = new Posted(
                        exchange.getRequestURI().getPath(),
                        exchange.getRequestHeaders().getFirst("ditto-signature"),
                        exchange.getRequestHeaders().getFirst("ibid-feed"),
                        exchange.getRequestHeaders().getFirst("ibid-server"),
                        new String(exchange.getRequestBody().readAllBytes(), UTF_8));
                int status = script.status(request);
                if (status == 204) {
                    accepted.add(request);
                }
                exchange.sendResponseHeaders(status, -1);
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
            }
        });
        webhook.start();
        server = new RealServer(folder);
    }

    @AfterEach
    void stop() {
        server.close();
        threads.shutdownNow();
        webhook.stop(0);
    }

    private String url(String path) {
        return "http://127.0.0.1:" + webhook.getAddress().getPort() + "/" + path;
    }

    /** Creates a feed of cars, which posts to the path of its name. */
    private Value.Struct create(String name, String fields, String sinkFields) {
        HttpResponse<String> response = server.call(
                "POST",
                "/api/v5/feeds",
                "{'name':'" + name + "','collection':'cars'," + fields + "'sink':{" + sinkFields
                        + "'type':'webhook','url':'" + url(name) + "'}}");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(201);
        return (Value.Struct) Json.parse(response.body());
    }

    private Value status(String name, String field) {
        return ((Value.Struct) Json.parse(get("/api/v5/feeds/" + name))).get(field);
    }

    private String get(String path) {
        return server.call("GET", path, null).body();
    }

    private void execute(String statement) {
        assertThat(server.execute(statement).statusCode()).as(statement).isEqualTo(200);
    }

    private void insert(int from, int to) {
        execute("INSERT INTO cars DOCUMENTS "
                + IntStream.range(from, to)
                        .mapToObj(id -> "({'_id':" + id + ",'n':0})")
                        .collect(Collectors.joining(",")));
    }

    private List<String> events(String name) {
        return accepted.stream()
                .filter(request -> request.path.equals("/" + name))
                .map(Posted::event)
                .distinct()
                .toList();
    }

    private void awaitIdle(String name) throws InterruptedException {
        Wait.until(() -> get("/api/v5/feeds/" + name).matches(".*\"lagEvents\":0,.*\"state\":\"streaming\".*"));
    }

    private static String signature(Posted request, String secret) throws Exception {
        String time = request.signature.substring(2, request.signature.indexOf(','));
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(Base64.getDecoder().decode(secret), "HmacSHA256"));
        return "t=" + time + ",v1="
                + HexFormat.of().formatHex(mac.doFinal((time + "." + request.body).getBytes(UTF_8)));
    }

    @Test
    void a_feed_requires_a_requery_after_a_schema_change() throws InterruptedException {
        execute("ALTER SYSTEM SET schema = 'COLLECTION cars (n INTEGER)'");
        create("f", "", "");
        insert(0, 1);
        execute("ALTER SYSTEM SET schema = 'COLLECTION cars (n INTEGER, tip INTEGER)'");
        execute("UPDATE cars SET tip = 5 WHERE _id = 0");
        awaitIdle("f");

        assertThat(events("f")).hasSize(3);
        assertThat(events("f").get(1)).isEqualTo("{'txnId':1,'type':'requeryRequired','documents':[]}");
        assertThat(events("f").get(2)).contains("'newValue':{'_id':0,'n':0,'tip':5}");
    }

    @Test
    void a_feed_that_was_stored_with_visible_husks_hides_them_after_a_start() throws InterruptedException {
        create("f", "", "");
        Map.Entry<Integer, FeedDefinition> feed = storedFeed();
        awaitIdle("f");
        FeedDefinition.Source showing = feed.getValue().source().hidingHusks(false);
        server.database.feeds().update(feed.getKey(), feed.getValue().withSource(showing));
        server.close();
        server = new RealServer(folder);

        Wait.until(() -> storedFeed().getValue().source().differsInHusks(false));
    }

    @Test
    void a_feed_follows_the_setting_for_husks() {
        create("f", "", "");
        execute("ALTER SYSTEM SET hide_husked_documents = false");
        assertThat(storedFeed().getValue().source().differsInHusks(false)).isFalse();
    }

    private Map.Entry<Integer, FeedDefinition> storedFeed() {
        return server.database
                .feeds()
                .feeds()
                .definitions()
                .entrySet()
                .iterator()
                .next();
    }

    @Test
    void the_declaration_of_another_collection_requires_no_requery() throws InterruptedException {
        create("f", "", "");
        execute("INSERT INTO boats DOCUMENTS ({'_id':1})");
        insert(0, 1);
        execute("ALTER SYSTEM SET schema = 'COLLECTION boats (n INTEGER)'");
        insert(1, 2);
        awaitIdle("f");

        assertThat(events("f")).hasSize(2).allMatch(event -> event.contains("upsert"));
    }

    @Test
    void a_feed_continues_if_a_schema_invalidates_its_condition() throws InterruptedException {
        create("f", "'condition':'n = 0',", "");
        execute("ALTER SYSTEM SET schema = 'COLLECTION cars (m INTEGER)'");
        execute(DeclaredSchema.UNDECLARED + "INSERT INTO cars DOCUMENTS ({'_id':1,'n':0})");

        Wait.until(() -> get("/api/v5/feeds/f").contains("follow an earlier schema"));
        Wait.until(() -> events("f").size() == 1);
    }

    @Test
    void events_and_conditions_see_documents_as_the_schema_declares_them() throws InterruptedException {
        execute("INSERT INTO cars DOCUMENTS ({'_id':1,'n':1,'more':1}), ({'_id':2,'n':'x'})");
        execute("ALTER SYSTEM SET schema = 'COLLECTION cars (n INTEGER REQUIRED, tags LIST OF STRING)'");
        create("typed", "'authors':false,'backfill':true,'condition':'n > 0',", "");
        String misspelt = "{'name':'bad','collection':'cars','condition':'tasg = 1','sink':{'type':'webhook','url':'"
                + url("bad") + "'}}";
        assertThat(server.call("POST", "/api/v5/feeds", misspelt).body()).contains("the condition is invalid", "tags");
        awaitIdle("typed");
        server.close();
        server = new RealServer(folder);

        execute(DeclaredSchema.UNDECLARED + "UPDATE cars SET more = 2 WHERE _id = 1");
        execute(DeclaredSchema.UNDECLARED
                + "UPDATE cars SET n = 2, tags = {'k':{'at':[0,1],'value':'a'}} WHERE _id = 2");
        execute(DeclaredSchema.UNDECLARED + "UPDATE cars UNSET n WHERE _id = 1");
        awaitIdle("typed");
        assertThat(events("typed"))
                .map(event -> event.substring(event.indexOf("'method'")))
                .containsExactlyInAnyOrder(
                        "'method':'upsert','oldValue':null,'newValue':{'_id':1,'n':1}}}",
                        "'method':'upsert','oldValue':null,'newValue':{'_id':2,'n':2,'tags':['a']}}}",
                        "'method':'remove','value':{'_id':1,'n':1}}}");
        assertThat(get("/api/v5/feeds/typed")).doesNotContain("COLLECTION");
    }

    @Test
    void a_webhook_gets_signed_events_of_statements_and_of_devices() throws Exception {
        String secret = ((Value.Text) create("fast", "'authors':false,'condition':'kw > 50',", "")
                        .get("secret"))
                .value();
        execute("INSERT INTO cars DOCUMENTS ({'_id':'é','kw':60}), ({'_id':'slow','kw':1})");
        execute("INSERT INTO dogs DOCUMENTS ({'_id':'other','kw':60})");
        execute("UPDATE cars SET kw = 70 WHERE _id = 'é'");
        execute("DELETE FROM cars WHERE true");
        try (OpenDatabase device = OpenDatabase.open(DatabaseOptions.peer(folder.resolve("device"), "demo"))) {
            device.execute(
                            "INSERT INTO cars DOCUMENTS ({'_id':1,'kw':90})",
                            Value.Struct.EMPTY,
                            ExecuteOptions.STANDARD)
                    .close();
            device.sync().start(List.of(), server.database.sync().listening());
            Wait.until(() -> events("fast").size() == 4);
        }

        String head = ",'type':'documentChanged','collection':'cars','change':{'method':";
        assertThat(events("fast").subList(0, 3))
                .containsExactly(
                        "{'txnId':1" + head + "'upsert','oldValue':null,'newValue':{'_id':'é','kw':60}}}",
                        "{'txnId':3" + head
                                + "'update','oldValue':{'_id':'é','kw':60},'newValue':{'_id':'é','kw':70}}}",
                        "{'txnId':4" + head + "'remove','value':{'_id':'é','kw':70}}}");
        assertThat(events("fast").getLast()).endsWith(head + "'upsert','oldValue':null,'newValue':{'_id':1,'kw':90}}}");
        for (Posted request : accepted) {
            assertThat(request.signature).isEqualTo(signature(request, secret));
            assertThat(request.path).isEqualTo("/" + request.feed);
            assertThat(request.server).isEqualTo(server.database.peerKey());
        }
        awaitIdle("fast");
        assertThat(get("/metrics"))
                .contains("ibid_server_feed_delivered_events_total{database=\"demo\",feed=\"fast\"} 4");
        assertThat(get("/api/v5/feeds") + get("/api/v5/audit"))
                .contains("feed.create")
                .doesNotContain(secret, url("fast"));

        assertThat(server.call("DELETE", "/api/v5/feeds/fast", null).body()).doesNotContain(secret);
        assertThat(get("/api/v5/feeds")).isEqualTo("{\"feeds\":[]}");
        assertThat(get("/metrics")).doesNotContain("feed=");
    }

    @Test
    void authorship_is_given_for_statements_not_for_backfills() throws InterruptedException {
        insert(0, 1);
        create("f", "'backfill':true,", "");
        awaitIdle("f");
        server.close();
        server = new RealServer(folder);
        execute("DELETE FROM cars WHERE _id = 0");
        awaitIdle("f");

        assertThat(events("f").getFirst()).endsWith("'newValue':{'_id':0,'n':0}}}");
        assertThat(events("f").getLast())
                .contains("'remove'", "'authorship':'proven'", "'credential':'operator'", "'user':null")
                .containsPattern("'receivedAt':'([^']+Z)'.*'writtenAt':'\\1'");
    }

    @Test
    void a_hanging_sink_delays_neither_writes_nor_other_feeds_nor_the_stop() throws Exception {
        CountDownLatch hanging = new CountDownLatch(1);
        script = request -> {
            if (request.path.equals("/hangs")) {
                hanging.countDown();
                new CountDownLatch(1).await();
            }
            return 204;
        };
        create("hangs", "", "");
        create("works", "", "");
        insert(0, 1);
        hanging.await();
        insert(1, 5);
        awaitIdle("works");
        assertThat(events("works")).hasSize(5);
        assertThat(get("/metrics")).contains("ibid_server_feed_lag_events{database=\"demo\",feed=\"hangs\"} 5");

        server.close();
        script = request -> 204;
        server = new RealServer(folder);
        awaitIdle("hangs");
        assertThat(events("hangs")).isEqualTo(events("works"));
    }

    @Test
    void a_new_sink_gets_the_events_that_the_old_one_failed() throws Exception {
        Tuning tuning = Tuning.production().with(FEED_BACKOFF_MS, 250);
        try (Tuning.Scope scope = tuning.install()) {
            script = request -> request.path.equals("/f") ? 302 : 204;
            create("f", "", "'secret':'" + SECRET + "',");
            insert(0, 3);
            Wait.until(() -> tuning.coverage().wasCrossed(FEED_BACKOFF_MS));
            assertThat(get("/api/v5/feeds/f"))
                    .contains("\"state\":\"failing\"", "HTTP status 302, and redirects", "\"lagEvents\":3");
            assertThat(get("/metrics")).contains("ibid_server_feed_failing{database=\"demo\",feed=\"f\"} 1");

            String updated = server.call("POST", "/api/v5/feeds/f/sink", "{'url':'" + url("moved") + "'}")
                    .body();
            awaitIdle("f");
            assertThat(updated).contains("\"secretCount\":1").doesNotContain("\"secret\"");
            assertThat(events("moved")).hasSize(3);
            assertThat(accepted.getFirst().signature).isEqualTo(signature(accepted.getFirst(), SECRET));
            assertThat(tuning.coverage().gaps(FEED_BACKOFF_MS)).isEmpty();
            assertThat(tuning.coverage().wasCrossed(FEED_ACKNOWLEDGE_MS)).isTrue();
        }
    }

    @Test
    void a_rejected_event_becomes_a_requery_that_names_its_document() throws Exception {
        script = request -> request.body.length() > 1_000 ? 413 : 204;
        create("f", "", "");
        execute("INSERT INTO cars DOCUMENTS ({'_id':'a','t':'" + "x".repeat(1_000) + "'})");
        insert(0, 1);
        awaitIdle("f");

        assertThat(events("f")).hasSize(2);
        assertThat(events("f").getFirst())
                .isEqualTo("{'txnId':1,'type':'requeryRequired','documents':[{'collection':'cars','_id':'a'}]}");
        assertThat(get("/api/v5/feeds/f")).contains("\"deliveredEvents\":1,\"droppedEvents\":1");
    }

    @Test
    void a_sink_that_rejects_the_requery_too_loses_no_event() throws Exception {
        CountDownLatch requeried = new CountDownLatch(1);
        script = request -> {
            if (request.body.contains("requeryRequired")) {
                requeried.countDown();
                return 400;
            }
            return requeried.getCount() == 0 ? 204 : 400;
        };
        create("f", "", "");
        insert(0, 1);
        awaitIdle("f");

        assertThat(events("f")).singleElement().asString().contains("upsert");
    }

    @Test
    void a_skip_gives_up_only_the_event_that_always_fails() throws Exception {
        script = request -> request.body.length() > 1_000 ? 500 : 204;
        create("f", "", "'concurrency':4,");
        assertThat(server.call("POST", "/api/v5/feeds/f/skip", null).body()).contains("it is not failing");
        String large = "'" + "x".repeat(1_000) + "'";
        execute("INSERT INTO cars DOCUMENTS ({'_id':'a'}), ({'_id':'b','t':" + large + "}), ({'_id':'c','t':" + large
                + "})");
        insert(0, 20);

        Wait.until(() -> get("/api/v5/feeds/f").contains("HTTP status 500"));
        assertThat(((Value.Text) status("f", "error")).value())
                .contains("event 2 (collection \"cars\", _id \"b\", txnId 1, ");
        assertThat(server.call("POST", "/api/v5/feeds/f/skip", "{'txnId':2}").statusCode())
                .isEqualTo(409);
        assertThat(server.call("POST", "/api/v5/feeds/f/skip", "{'sequence':2}").body())
                .contains("\"skippedEvent\":{\"_id\":\"b\"");

        server.close();
        server = new RealServer(folder);
        Wait.until(() -> get("/api/v5/feeds/f").contains("\"failedEvent\":{\"_id\":\"c\""));
        assertThat(server.call("POST", "/api/v5/feeds/f/skip", "{'sequence':2}").statusCode())
                .isEqualTo(409);
        assertThat(server.call("POST", "/api/v5/feeds/f/skip", null).statusCode())
                .isEqualTo(200);
        awaitIdle("f");

        assertThat(events("f")).hasSize(21).noneMatch(event -> event.contains("requeryRequired"));
        assertThat(get("/api/v5/feeds/f")).contains("\"deliveredEvents\":21,\"droppedEvents\":2");
        assertThat(get("/api/v5/audit")).contains("feed.skip");
    }

    @Test
    void until_hosts_are_listed_only_the_operator_sets_a_destination() {
        String created = server.call("POST", "/api/v5/keys", "{'name':'admin','role':'admin'}")
                .body();
        String admin = ((Value.Text) ((Value.Struct) Json.parse(created)).get("key")).value();
        create("f", "", "");
        String sink = "{\"type\":\"webhook\",\"url\":\"" + url("g") + "\"}";
        String feed = "{\"name\":\"g\",\"sink\":" + sink + "}";
        assertThat(server.send("POST", "/api/v5/feeds", admin, feed).body()).contains("needs the operator key");
        assertThat(server.send("POST", "/api/v5/feeds/f/sink", admin, sink).statusCode())
                .isEqualTo(401);
        assertThat(server.send("POST", "/api/v5/feeds/f/sink", admin, "{\"concurrency\":2}")
                        .statusCode())
                .isEqualTo(200);
        assertThat(get("/api/v5/feed-hosts")).contains("\"operatorOnly\":true");

        server.call("POST", "/api/v5/feed-hosts", "{'hosts':['127.0.0.1']}");
        assertThat(server.send("POST", "/api/v5/feeds", admin, feed).statusCode())
                .isEqualTo(201);
    }

    @Test
    void revoking_the_key_that_set_a_destination_pauses_the_feed() throws Exception {
        server.call("POST", "/api/v5/feed-hosts", "{'hosts':['127.0.0.1']}");
        String created = server.call("POST", "/api/v5/keys", "{'name':'admin','role':'admin'}")
                .body();
        String admin = ((Value.Text) ((Value.Struct) Json.parse(created)).get("key")).value();
        create("f", "", "");
        server.send("POST", "/api/v5/feeds/f/sink", admin, "{\"url\":\"" + url("g") + "\"}");
        server.call("POST", "/api/v5/feeds/f/sink", "{'concurrency':2}");
        server.call("DELETE", "/api/v5/keys/admin", null);
        server.call("POST", "/api/v5/keys", "{'name':'admin','role':'admin'}");
        insert(0, 1);

        Wait.until(() -> get("/api/v5/feeds/f").contains("was revoked"));
        assertThat(accepted).isEmpty();
        server.call("POST", "/api/v5/feeds/f/sink", "{'url':'" + url("f") + "'}");
        awaitIdle("f");
        assertThat(events("f")).hasSize(1);
    }

    @Test
    void the_operator_limits_the_hosts_of_new_changed_and_existing_feeds() throws Exception {
        String created = server.call("POST", "/api/v5/keys", "{'name':'admin','role':'admin'}")
                .body();
        String admin = ((Value.Text) ((Value.Struct) Json.parse(created)).get("key")).value();
        create("f", "", "");
        assertThat(server.send("POST", "/api/v5/feed-hosts", admin, "{\"hosts\":[\"*\"]}")
                        .statusCode())
                .isEqualTo(401);
        assertThat(server.call("POST", "/api/v5/feed-hosts", "{'hosts':['http://a']}")
                        .body())
                .contains("is not HOST");
        server.call("POST", "/api/v5/feed-hosts", "{'hosts':['127.0.0.1:1']}");
        insert(0, 1);

        Wait.until(() -> get("/api/v5/feeds/f").contains("allowed are 127.0.0.1:1"));
        assertThat(server.call("POST", "/api/v5/feeds/f/skip", null).body()).contains("no event causes its failure");
        String sink = "{\"type\":\"webhook\",\"url\":\"" + url("g") + "\"}";
        assertThat(server.send("POST", "/api/v5/feeds/f/sink", admin, sink).statusCode())
                .isEqualTo(400);
        server.close();
        server = new RealServer(folder);
        assertThat(server.send("POST", "/api/v5/feeds", admin, "{\"name\":\"g\",\"sink\":" + sink + "}")
                        .body())
                .contains("the operator does not let");
        assertThat(accepted).isEmpty();

        server.call("POST", "/api/v5/feed-hosts", "{'hosts':['127.0.0.1']}");
        awaitIdle("f");
        assertThat(events("f")).hasSize(1);
    }

    @Test
    void a_webhook_that_does_not_respond_times_out() throws Exception {
        try (Tuning.Scope scope =
                Tuning.production().with(FEED_WEBHOOK_TIMEOUT_MS, 50).install()) {
            script = request -> {
                new CountDownLatch(1).await();
                return 204;
            };
            create("f", "", "");
            insert(0, 1);
            Wait.until(() -> get("/api/v5/feeds/f").contains("the webhook did not respond within 50 ms, at event 1"));
        }
    }

    @Test
    void beyond_the_retention_requery_required_replaces_the_pending_events() throws Exception {
        script = request -> 503;
        create("f", "'retentionBytes':2048,", "");
        insert(0, 5);
        insert(5, 50);
        insert(50, 51);
        Wait.until(() -> status("f", "state").equals(Value.of("failing")));
        script = request -> request.event().startsWith("{'txnId':1,") ? 503 : 204;
        awaitIdle("f");

        assertThat(events("f")).hasSize(2);
        assertThat(events("f").getFirst()).isEqualTo("{'txnId':2,'type':'requeryRequired','documents':[]}");
        assertThat(events("f").getLast()).contains("'newValue':{'_id':50");
        assertThat(((Value.Int) status("f", "droppedEvents")).value()).isGreaterThanOrEqualTo(5);
    }

    @Test
    void a_backfill_larger_than_the_retention_survives_a_restart() throws Exception {
        insert(0, 60);
        script = request -> accepted.size() < 20 ? 204 : 503;
        create("f", "'backfill':true,'retentionBytes':4096,", "");
        Wait.until(() -> status("f", "state").equals(Value.of("failing")));
        server.close();
        script = request -> 204;
        server = new RealServer(folder);
        awaitIdle("f");

        assertThat(events("f")).hasSize(60).allMatch(event -> event.contains("'upsert'"));
    }

    @Test
    void concurrent_requests_keep_the_order_of_each_document_through_failures() throws Exception {
        AtomicInteger requests = new AtomicInteger();
        CountDownLatch together = new CountDownLatch(2);
        script = request -> {
            together.countDown();
            together.await();
            return requests.incrementAndGet() % 11 == 0 ? 500 : 204;
        };
        create("f", "", "'concurrency':8,");
        insert(0, 3);
        for (int n = 1; n <= 9; n++) {
            execute("UPDATE cars SET n = " + n);
        }
        awaitIdle("f");

        for (int id = 0; id < 3; id++) {
            String document = "'newValue':{'_id':" + id + ",'n':";
            assertThat(events("f").stream()
                            .filter(event -> event.contains(document))
                            .map(event -> event.charAt(event.indexOf(document) + document.length()) - '0'))
                    .containsExactly(0, 1, 2, 3, 4, 5, 6, 7, 8, 9);
        }
    }

    @Test
    void a_feed_belongs_to_one_database() throws Exception {
        server.call("POST", "/api/v5/databases", "{'id':'shop'}");
        server.call("POST", "/shop/api/v5/feeds", "{'name':'f','sink':{'type':'webhook','url':'" + url("f") + "'}}");
        insert(0, 1);
        server.send(
                "POST",
                "/shop/api/v5/store/execute",
                RealServer.KEY,
                RealServer.body("INSERT INTO toys DOCUMENTS ({'_id':1})", "{}"));
        Wait.until(() -> !events("f").isEmpty());
        assertThat(events("f")).singleElement().asString().contains("'collection':'toys'");
        assertThat(server.call("GET", "/api/v5/feeds/f", null).statusCode()).isEqualTo(404);

        server.call("DELETE", "/api/v5/databases/shop", null);
        Wait.until(() -> Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().equals("ibid-shop-feed-f")));
    }

    @Test
    void a_bad_request_is_refused_with_its_cause() {
        String sink = "'sink':{'type':'webhook','url':'" + url("hidden") + "'";
        Map.ofEntries(
                        Map.entry("'name':'a b'," + sink + "}", "the name must have"),
                        Map.entry("'name':'f','where':'x'," + sink + "}", "unknown field"),
                        Map.entry("'name':'f','condition':'x'," + sink + "}", "needs a collection"),
                        Map.entry(
                                "'name':'f','collection':'c','condition':'x >'," + sink + "}", "condition is invalid"),
                        Map.entry("'name':'f','collection':'system:indexes'," + sink + "}", "not a stored collection"),
                        Map.entry("'name':'f','retentionBytes':1023," + sink + "}", "from 1024"),
                        Map.entry("'name':'f','backfill':'yes'," + sink + "}", "true or false"),
                        Map.entry("'name':'f'", "is missing, and must be an object"),
                        Map.entry("'name':'f','sink':{'type':'mail'}", "must be webhook"),
                        Map.entry("'name':'f','sink':{'type':'webhook','url':'file:///hidden'}", "must start with"),
                        Map.entry("'name':'f'," + sink + ",'secret':['hidden',' ']}", "not blank"),
                        Map.entry("'name':'f'," + sink + ",'concurrency':65}", "from 1 to 64"))
                .forEach((fields, fault) -> {
                    HttpResponse<String> response = server.call("POST", "/api/v5/feeds", "{" + fields + "}");
                    assertThat(response.statusCode()).as(fields).isEqualTo(400);
                    assertThat(response.body())
                            .contains("cannot create the feed: ", fault)
                            .doesNotContain("hidden");
                });
        assertThat(get("/api/v5/feeds")).isEqualTo("{\"feeds\":[]}");

        create("f", "'retentionBytes':1024,", "'concurrency':64,");
        assertThat(server.call("POST", "/api/v5/feeds", "{'name':'f'," + sink + "}}")
                        .statusCode())
                .isEqualTo(409);
    }
}
