package io.ibid.acceptance.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.testkit.Wait;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An upstream server, a regional server and its devices, as processes. */
@Tag("slow")
class RegionalServerTest {
    private static final String ORDERS = "SELECT * FROM orders";
    private static final String NORTH = "SELECT * FROM orders WHERE region = 'north'";

    @TempDir
    private Path folder;

    @Test
    @Tag("long")
    void a_regional_server_keeps_serving_without_its_upstream() throws Exception {
        try (Team team = new Team(folder)) {
            Child upstream = team.server("upstream", "--dev-token", "secret");
            order(upstream, "n1", "north");
            order(upstream, "s1", "south");
            SlowCable cable = team.cableTo(upstream);
            cable.leadTo("127.0.0.1:" + upstream.http().port());
            String[] region = {"--dev-token", "secret", "--connect", "http://" + cable.address(), "--subscribe", NORTH};
            Child regional = team.server("regional", region);
            Child till = device(team, "till", regional);
            Child kitchen = device(team, "kitchen", regional);

            team.awaitCount(till, ORDERS, 1);
            assertThat(regional.http().require("SELECT _id FROM orders").items())
                    .map(Json::write)
                    .containsExactly("{\"_id\":\"n1\"}");
            till.http().require("INSERT INTO notes DOCUMENTS ({'_id': 'outside the subscription'})");
            team.awaitCount(upstream, "SELECT * FROM notes", 1);
            anAttachmentTravels(till, upstream, 1);
            anAttachmentTravels(upstream, kitchen, 2);
            team.awaitCount(regional, "SELECT * FROM __small_peer_info", 3);
            team.awaitCount(upstream, "SELECT * FROM __small_peer_info", 1);
            assertThat(regional.http()
                            .require("SELECT * FROM system:sync_degradations")
                            .items())
                    .isEmpty();
            assertThat(regional.log() + upstream.log()).doesNotContain("WARN", "ERROR");

            upstream.kill();
            order(till, "n2", "north");
            team.awaitCount(kitchen, ORDERS + " WHERE _id = 'n2'", 1);
            till.kill();
            kitchen.kill();
            regional.http().require("EVICT FROM orders WHERE _id = 'n2'");
            regional.kill();
            team.server("regional", region);
            upstream = team.server("upstream", "--dev-token", "secret");
            cable.leadTo("127.0.0.1:" + upstream.http().port());
            team.awaitCount(upstream, ORDERS + " WHERE _id = 'n2'", 1);
        }
    }

    @Test
    void a_server_without_an_upstream_refuses_subscriptions() throws Exception {
        Child.Ended ended =
                Child.run(folder, "serve", "--data", folder.resolve("data").toString(), "--subscribe", NORTH);

        assertThat(ended.code()).isEqualTo(2);
        assertThat(ended.err()).contains("--subscribe can only be used with --connect");
    }

    private static Child device(Team team, String name, Child server) throws Exception {
        String url = server.url().toString();
        return team.peer(name, "--connect", url, "--dev-token", "secret", "--subscribe", ORDERS, "--fetch-attachments");
    }

    private static void order(Child at, String id, String region) throws Exception {
        at.http().require("INSERT INTO orders DOCUMENTS ({'_id': '" + id + "', 'region': '" + region + "'})");
    }

    private static void anAttachmentTravels(Child from, Child to, int number) throws Exception {
        byte[] content = new byte[300_000];
        new Random(number).nextBytes(content);
        HttpRequest upload = request(from, "upload")
                .header("Content-Type", "application/octet-stream")
                .POST(HttpRequest.BodyPublishers.ofByteArray(content))
                .build();
        Value.Struct token = (Value.Struct) Json.parse(Endpoint.client()
                .send(upload, HttpResponse.BodyHandlers.ofString())
                .body());
        String id = ((Value.Text) token.get("id")).value();
        from.http()
                .require(
                        "INSERT INTO COLLECTION orders (photo ATTACHMENT) DOCUMENTS ({'region': 'north', 'photo': {'id': '"
                                + id + "', 'len': " + content.length + ", 'metadata': {}}})");

        HttpResponse<byte[]> response = Wait.until(
                () -> Endpoint.client().send(request(to, id).build(), HttpResponse.BodyHandlers.ofByteArray()),
                download -> download.statusCode() != 404);
        assertThat(response.statusCode()).as("attachment %d", number).isEqualTo(200);
        assertThat(response.body()).isEqualTo(content);
    }

    private static HttpRequest.Builder request(Child at, String attachment) {
        return HttpRequest.newBuilder(at.http().uri("/api/v5/attachments/" + attachment))
                .header("Authorization", "Bearer " + Child.API_KEY);
    }
}
