package io.ibid.cluster.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.cluster.KafkaSettings;
import io.ibid.cluster.TestKafka;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import io.ibid.testkit.Wait;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The feeds of a server to a real broker. */
@Tag("slow")
class KafkaFeedTest {
    private static final String KEY = "0123456789abcdef";

    private final String topic = "feed-" + UUID.randomUUID();
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private OpenDatabase database;
    private Server server;
    private String admin;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        database = OpenDatabase.open(DatabaseOptions.server(folder.resolve("demo"), "demo"));
        server = Server.start(database, new ServerOptions("127.0.0.1", 0).operatorKey(KEY));
        admin = send(KEY, "POST", "keys", "{'name':'a','role':'admin'}").replaceFirst(".*\"key\":\"(\\w+)\".*", "$1");
    }

    @AfterEach
    void stop() {
        client.shutdownNow();
        server.close();
        database.close();
    }

    /** The status and the body. */
    private String send(String key, String method, String path, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + server.port() + "/api/v5/" + path))
                .header("Authorization", key)
                .method(method, BodyPublishers.ofString(body.replace('\'', '"')))
                .build();
        HttpResponse<String> response = client.send(request, BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    private String create(String key, String brokers, String more) throws Exception {
        return send(
                key,
                "POST",
                "feeds",
                "{'name':'f','sink':{'type':'kafka','topic':'" + topic + "','brokers':'" + brokers + "'" + more + "}}");
    }

    private void awaitFeed(String fragment) throws InterruptedException {
        Wait.until(() -> send(KEY, "GET", "feeds/f", ""), feed -> feed.contains(fragment));
    }

    @Test
    void only_the_operator_touches_a_feed_with_properties() throws Exception {
        send(KEY, "POST", "feed-hosts", "{'hosts':[]}");
        assertThat(create(KEY, TestKafka.bootstrap(), ",'partitions':1,'properties':{'client.id':'x'}"))
                .startsWith("201");

        assertThat(List.of(
                        send(admin, "DELETE", "feeds/f", ""),
                        send(admin, "POST", "feeds/f/skip", ""),
                        send(admin, "POST", "feeds/f/sink", "{'properties':null}"),
                        send(admin, "POST", "feeds/f/sink", "{'type':'webhook','url':'http://hook.invalid'}")))
                .allMatch(response -> response.startsWith("401") && response.contains("needs the operator key"));
        assertThat(send(KEY, "DELETE", "feeds/f", "")).startsWith("200");
    }

    @Test
    void events_go_only_to_allowed_brokers_and_one_that_the_topic_rejects_is_replaced() throws Exception {
        try (Admin kafka = Admin.create(KafkaSettings.of(TestKafka.bootstrap()).admin("test"))) {
            NewTopic small = new NewTopic(topic, 1, (short) 1).configs(Map.of("max.message.bytes", "100000"));
            kafka.createTopics(List.of(small)).all().get();
        }
        // The broker advertises 127.0.0.1.
        send(KEY, "POST", "feed-hosts", "{'hosts':['localhost']}");
        assertThat(create(admin, TestKafka.bootstrap(), "")).startsWith("400");
        assertThat(create(admin, TestKafka.bootstrap().replace("127.0.0.1", "localhost"), ""))
                .startsWith("201");
        String documents = "[{'_id':1},{'_id':2,'t':'" + "x".repeat(200_000) + "'},{'_id':3}]";
        send(
                KEY,
                "POST",
                "store/execute",
                "{'statement':'INSERT INTO c DOCUMENTS (:d)','args':{'d':" + documents + "}}");
        awaitFeed("send to " + TestKafka.bootstrap());

        send(KEY, "POST", "feed-hosts", "{'hosts':['localhost','127.0.0.1']}");
        awaitFeed("\"deliveredEvents\":2,\"droppedEvents\":1");
    }
}
