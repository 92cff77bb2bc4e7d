package io.ibid.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.server.RealServer;
import io.ibid.server.threshold.ServerThreshold;
import io.ibid.testkit.LogLines;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The routes {@code find}, {@code findbyid}, {@code count} and {@code write}. JSON is written with apostrophes, and
 * each test has its collection.
 */
class LegacyRoutesTest {
    private static final String TOKEN = "'id':'" + "A".repeat(46) + "','len':3";

    @SuppressWarnings("NullAway.Init")
    private static RealServer server;

    @BeforeAll
    static void start(@TempDir Path directory) {
        server = new RealServer(directory);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    /** The status and the body, without the transaction ids. */
    private static String post(String route, String body) {
        HttpResponse<String> response =
                server.send("POST", "/api/v4/store/" + route, RealServer.KEY, body.replace('\'', '"'));
        String commit = response.headers().firstValue("X-DITTO-TXN-ID").orElse("none");
        return response.statusCode() + " "
                + Json.write(Json.parse(response.body()))
                        .replaceAll(",\"(txnId|transactionId)\":" + commit, "")
                        .replace('"', '\'');
    }

    private static String write(String commands) {
        return post("write", "{'commands':[" + commands + "]}");
    }

    private static String upsert(String collection, String value, String overrides) {
        return write("{'method':'upsert','collection':'" + collection + "','value':" + value + ",'valueTypeOverrides':"
                + overrides + "}");
    }

    private static String update(String collection, String changes) {
        return write(
                "{'method':'update','collection':'" + collection + "','query':'true','commands':[" + changes + "]}");
    }

    private static String fields(String collection, String serializedAs) {
        return post("findbyid", "{'collection':'" + collection + "','id':1,'serializedAs':'" + serializedAs + "'}")
                .replaceFirst("^200 \\{'fields':(.*),'id':1}$", "$1");
    }

    @Test
    void legacy_reads_follow_their_query_options() {
        server.execute(
                "INSERT INTO people DOCUMENTS ({'_id':1,'age':30}), ({'_id':2,'age':20}), ({'_id':{'k':3},'age':40})");
        String adults = "{'collection':'people','query':'age >= $args.least','args':{'least':25}";
        assertThat(post("find", adults + ",'sort':[{'property':'age','direction':'desc'}]}"))
                .isEqualTo("200 {'documents':[{'fields':{'age':40},'id':{'k':3}},{'fields':{'age':30},'id':1}]}");
        assertThat(post(
                        "find",
                        "{'collection':'people','query':'true','sort':[{'property':'age'}],'offset':1,'limit':1}"))
                .isEqualTo("200 {'documents':[{'fields':{'age':30},'id':1}]}");
        assertThat(post("count", adults + "}")).isEqualTo("200 {'count':2}");
        assertThat(post("findbyid", "{'collection':'people','id':{'k':3}}"))
                .isEqualTo("200 {'fields':{'age':40},'id':{'k':3}}");
        assertThat(post("findbyid", "{'collection':'people','id':9}")).isEqualTo("200 {'fields':null,'id':9}");

        String describe = "{'collection':'people','query':'age == 30','describe':true}";
        assertThat(post("find", describe))
                .isEqualTo("200 {'documents':[{'fields':{'full_scan':{}},'id':'query_details'}]}");
        server.execute("CREATE INDEX by_age ON people (age)");
        assertThat(post("find", describe)).contains("{'index_scan':{'path':['age']}}");
        assertThat(post("find", describe.replace("age", "_id"))).contains("{'index_scan':{'path':['_id']}}");
    }

    @Test
    void the_result_of_find_is_bounded() throws Exception {
        String documents = IntStream.range(0, 1_001)
                .mapToObj(i -> "{\"_id\":" + i + "}")
                .collect(Collectors.joining(",", "{\"all\":[", "]}"));
        server.execute("v5", "INSERT INTO many DOCUMENTS (:all)", documents);
        String all = "{\"collection\":\"many\",\"query\":\"true\"}";
        HttpRequest request = HttpRequest.newBuilder(server.uri("/api/v4/store/find"))
                .header("Authorization", RealServer.KEY)
                .header("Accept", "application/cbor")
                .header("X-DITTO-TXN-ID", Long.toString(server.database.publishedCommit()))
                .POST(BodyPublishers.ofString(all))
                .build();
        Value.Struct answer = (Value.Struct) Cbor.decode(
                server.client.send(request, BodyHandlers.ofByteArray()).body());
        assertThat(((Value.Array) answer.get("documents")).elements()).hasSize(1_000);
        assertThat(answer.get("txnId")).isEqualTo(Value.of(server.database.publishedCommit()));
        try (Tuning.Scope scope = Tuning.production()
                .with(ServerThreshold.HTTP_RESPONSE_BYTES, 1_000)
                .install()) {
            assertThat(post("find", all)).startsWith("400 {'message':'query result is too large");
        }
    }

    @Test
    void an_upsert_writes_the_types_that_it_is_given() {
        assertThat(upsert(
                        "typed",
                        "{'_id':1,'n':5,'box':{'a':1},'m':{'k':2,'s':'x'},'first name':3,'f':{" + TOKEN
                                + ",'metadata':{}}}",
                        "{'n':'counter','box':'register','m.k':'counter','first name':'counter','f':'attachment'}"))
                .isEqualTo("200 {'results':[{'id':1,'method':'upsert'}]}");
        assertThat(fields("typed", "latestValuesAndTypes").replace(".0", ""))
                .isEqualTo("{'box':{'register':{'value':{'a':1}}},'f':{'attachment':{'value':{" + TOKEN
                        + ",'metadata':{}}}},'first name':{'counter':{'value':3}},"
                        + "'m':{'map':{'value':{'k':{'counter':{'value':2}},'s':{'register':{'value':'x'}}}}},"
                        + "'n':{'counter':{'value':5}}}");
        upsert("typed", "{'_id':1,'n':7}", "{'n':'counter'}");
        assertThat(fields("typed", "latestValues")).contains("'box':{'a':1}", "'n':7");
        assertThat(upsert("typed", "{'m':{'k':1}}", "{'m':'register','m.k':'counter'}"))
                .contains("400 ", "lies inside m");
    }

    @Test
    void an_update_applies_every_method_in_order() {
        upsert(
                "cars",
                "{'_id':1,'views':1,'old':9,'reset':4,'tags':['a'],'owner':{'name':'Bob','age':7},'box':{'a':1}}",
                "{'views':'counter','reset':'counter','box':'register'}");
        server.execute("UPDATE COLLECTION cars (stock COUNTER) APPLY stock INCREMENT BY 10");
        assertThat(update("cars", """
                        {'method':'increment','path':'views','value':1.5}, {'method':'increment','path':'stock','value':-1},
                        {'method':'replaceWithCounter','path':'old','value':2}, {'method':'increment','path':'old','value':1},
                        {'method':'replaceWithCounter','path':'reset'}, {'method':'increment','path':'fresh','value':1},
                        {'method':'set','path':'tags[1]','value':'b'}, {'method':'set','path':'owner','value':{'name':'Ann'}},
                        {'method':'set','path':'box.b','value':null}, {'method':'set','path':'cars.n','value':1},
                        {'method':'setAttachment','path':'photo','value':{%s}}""".formatted(TOKEN)))
                .isEqualTo(
                        "200 {'results':[{'error':0,'internalError':0,'method':'update','permissionDenied':0,'updated':1}]}");
        assertThat(fields("cars", "latestValues").replace(".0", ""))
                .isEqualTo("{'box':{'a':1,'b':null},'cars':{'n':1},'fresh':1,'old':3,'owner':{'name':'Ann'},'photo':{"
                        + TOKEN + ",'metadata':{}},'reset':0,'stock':9,'tags':['a','b'],'views':2.5}");
        assertThat(update("cars", "{'method':'increment','path':'cars.n','value':1}"))
                .contains("400 ", "use replaceWithCounter first");
        assertThat(update("cars", "{'method':'set','path':'tags[5]','value':1}"))
                .contains("400 ", "no array");
        assertThat(update("cars", "{'method':'set','path':'_id','value':2}")).contains("400 ", "cannot be modified");
    }

    @Test
    void a_write_keeps_a_stored_counter_and_a_stored_list() {
        server.execute("INSERT INTO COLLECTION stock (n COUNTER, l LIST) DOCUMENTS ({'_id': 1, 'n': 10, 'l': ['a']})");
        String stored = "{'statement':'SELECT n, l FROM COLLECTION stock (n COUNTER, l LIST)'}";

        update("stock", "{'method':'set','path':'n','value':20}, {'method':'set','path':'l','value':['b']}");
        assertThat(post("execute", stored)).contains("{'l':['b'],'n':20}");
        upsert("stock", "{'_id':1,'n':30,'l':['c']}", "{}");
        assertThat(post("execute", stored)).contains("{'l':['c'],'n':30}");
        upsert("stock", "{'_id':1,'n':40}", "{'n':'counter'}");
        assertThat(post("execute", stored)).contains("'n':40}");
        post("execute", "{'statement':'UPDATE stock SET n = 50'}");
        assertThat(post("execute", stored)).contains("'n':50}");
    }

    @Test
    void a_write_of_a_number_keeps_a_pn_counter() {
        assertCountsOnAfterWrites("sales");
    }

    @Test
    void a_write_of_a_number_keeps_a_pn_counter_of_the_schema() {
        server.execute("ALTER SYSTEM SET schema = 'COLLECTION tickets (sold PN_COUNTER)'");
        try {
            assertCountsOnAfterWrites("tickets");
        } finally {
            server.execute("ALTER SYSTEM RESET schema");
        }
    }

    private static void assertCountsOnAfterWrites(String collection) {
        String increment = "{'method':'increment','path':'sold','value':1}";
        upsert(collection, "{'_id':1,'sold':5}", "{'sold':'counter'}");

        assertThat(update(collection, "{'method':'set','path':'sold','value':20}," + increment))
                .startsWith("200 ");
        assertThat(fields(collection, "latestValues")).isEqualTo("{'sold':21}");

        assertThat(upsert(collection, "{'_id':1,'sold':30}", "{}")).startsWith("200 ");
        assertThat(update(collection, increment)).startsWith("200 ");
        assertThat(fields(collection, "latestValues")).isEqualTo("{'sold':31}");
    }

    @Test
    void the_commands_of_a_request_are_one_transaction() {
        String insert = "{'method':'upsert','collection':'atomic','id':1,'value':{'n':1}},";
        String count = "{'collection':'atomic','query':'true'}";
        assertThat(write(insert + "{'method':'upsert','collection':'atomic','value':{'n':'x'},"
                        + "'valueTypeOverrides':{'n':'counter'}}"))
                .startsWith("400 ");
        assertThat(post("count", count)).isEqualTo("200 {'count':0}");
        assertThat(write(insert + insert.replace(":1", ":2")
                        + "{'method':'remove','collection':'atomic','query':'n == 1'}"))
                .endsWith("{'deleted':1,'internalError':0,'method':'remove','permissionDenied':0}]}")
                .doesNotContain("transactionId");
        assertThat(post("count", count)).isEqualTo("200 {'count':1}");
    }

    @Test
    void names_stay_names() {
        String odd = "a` WHERE true -- \\\\ system:x";
        upsert(odd, "{'_id':1}", "{}");
        assertThat(update(odd, "{'method':'set','path':'[\\'x` = 1, `y\\'].z','value':1}"))
                .startsWith("200 ");
        assertThat(fields(odd, "latestValues")).isEqualTo("{'x` = 1, `y':{'z':1}}");
        assertThat(post("count", "{'collection':'system:collections','query':'true'}"))
                .isEqualTo("200 {'count':0}");
        assertThat(post("find", "{'collection':'a','query':'true','sort':[{'property':'n DESC LIMIT 1'}]}"))
                .contains("400 ", "expected the end of the path");
    }

    @Test
    void an_error_is_a_message_that_names_the_field() {
        assertThat(post("find", "[]")).isEqualTo("400 {'message':'the body must be an object'}");
        assertThat(post("count", "{'query':'true'}")).contains("400 ", "collection", "is missing");
        assertThat(post("find", "{'collection':'c','query':'true','limit':-1}")).contains("400 ", "limit");
        assertThat(post("find", "{'collection':'c','query':'a = = 1'}")).startsWith("400 {'message':");
        assertThat(update("c", "{'method':'push','path':'a'}")).contains("400 ", "commands[0].commands[0].method");
        HttpResponse<String> anonymous = server.send("POST", "/api/v4/store/write", null, "{}");
        assertThat(anonymous.statusCode() + anonymous.body()).startsWith("401{\"message\":\"missing API key");
    }

    @Test
    void a_rounded_number_in_a_query_is_logged() {
        try (LogLines log = new LogLines("io.ibid.sdk")) {
            assertThat(post("count", "{'collection':'sims','query':'n == 9007199254740993 || n == 0.5'}"))
                    .startsWith("200");
            assertThat(log.lines()).noneMatch(line -> line.contains("9007199254740993"));
            assertThat(post("count", "{'collection':'sims','query':'n == 89000000000000000123'}"))
                    .startsWith("200");
            log.await("the number 89000000000000000123 has more digits than a float holds", 1);
        }
    }
}
