package io.ibid.server.auth;

import static io.ibid.server.auth.ShopFixture.rows;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.server.RealServer;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an operator sees of the work that a device cannot deliver, with a real server. */
@Tag("slow")
final class StuckWorkTest {
    private static final String REPORTED = "SELECT user_id, reason, count FROM system:undelivered_by_device";

    @TempDir
    Path folder;

    private FakeProvider provider;
    private RealServer server;
    private Ditto tablet;

    @BeforeEach
    void start() throws IOException {
        provider = new FakeProvider();
        server = ShopFixture.server(folder, provider);
        tablet = ShopFixture.till(folder, ShopFixture.url(server));
        logIn("ann", "true");
        rows(tablet, "INSERT INTO orders DOCUMENTS ({'_id': 1, 'total': 6000})");
    }

    @AfterEach
    void stop() {
        tablet.close();
        server.close();
        provider.close();
    }

    @Test
    void the_doctor_and_the_metrics_show_reported_work_until_it_is_delivered() {
        logIn("ann", "false");
        tablet.sync.start();
        Wait.until(() -> query(REPORTED), "[{count:1,reason:permissionDenied,user_id:ann}]"::equals);
        assertThat(query("SELECT message FROM system:sync_diagnosis WHERE cause = 'stranded_work'"))
                .contains("1 change of the user", "ann", "(permissionDenied)");
        assertThat(metrics())
                .containsPattern("ibid_server_undelivered_changes\\{.*device=\"pk.*reason=\"permissionDenied\"} 1")
                .containsPattern("ibid_server_undelivered_age_seconds\\{.*} \\d{1,3}\\.");

        logIn("ann", "true");
        Wait.until(() -> query(REPORTED), "[]"::equals);
        assertThat(metrics()).doesNotContain("ibid_server_undelivered_changes{");
    }

    @Test
    void the_office_accepts_an_order_whose_author_has_lost_the_right() {
        logIn("ann", "false");
        tablet.sync.start();
        String id = awaitRefused();
        assertThat(server.call("GET", "/api/v5/refused", null).body())
                .contains(id, "6000", "\"stored\":null", "\"total\":1");
        assertThat(query("SELECT cause FROM system:sync_diagnosis")).contains("refused_work");
        assertThat(metrics()).contains("ibid_server_refused_changes{database=\"demo\"} 1");

        assertThat(server.call("POST", "/api/v5/refused/" + id + "/accept", null)
                        .statusCode())
                .isEqualTo(200);

        assertThat(query("SELECT total FROM orders")).isEqualTo("[{total:6000}]");
        assertThat(server.call("POST", "/api/v5/refused/" + id + "/accept", null)
                        .statusCode())
                .isEqualTo(404);
        Wait.until(() -> rows(tablet, "SELECT * FROM system:undelivered").isEmpty());
    }

    @Test
    void a_dismissal_discards_the_refused_change() {
        logIn("ann", "false");
        tablet.sync.start();
        String id = awaitRefused();
        assertThat(server.call("GET", "/api/v5/refused?user=bob", null).body()).contains("\"total\":0");
        assertThat(server.call("DELETE", "/api/v5/refused/x", null).statusCode())
                .isEqualTo(404);

        assertThat(server.call("DELETE", "/api/v5/refused/" + id, null).statusCode())
                .isEqualTo(200);

        assertThat(List.of(query("SELECT * FROM system:refused"), query("SELECT * FROM orders")))
                .containsOnly("[]");
        Wait.until(() -> server.call("GET", "/api/v5/audit", null).body().contains("refused.dismiss"));
    }

    private String awaitRefused() {
        Wait.until(() -> !rows(server, "SELECT _id FROM system:refused").isEmpty());
        return query("SELECT _id FROM system:refused").replaceAll("\\[\\{_id:|}]", "");
    }

    @Test
    void a_malformed_report_is_ignored() {
        rows(
                server,
                "INSERT INTO __small_peer_info DOCUMENTS ({'_id': 'x', 'undelivered': [1, {'reason': 'a', 'count': 1, 'since': 1}]})");
        assertThat(query(REPORTED)).isEqualTo("[]");
    }

    /** @param rule the orders that the user may read and write */
    private void logIn(String user, String rule) {
        String orders = "{'everything':false,'queriesByCollection':{'orders':['" + rule + "']}}";
        provider.replies(
                200,
                "{'authenticated':true,'userID':'%s','expirationSeconds':3600,'permissions':{'read':%s,'write':%s}}"
                        .formatted(user, orders, orders));
        ShopFixture.logIn(tablet);
    }

    private String metrics() {
        return server.call("GET", "/metrics", null).body();
    }

    private String query(String statement) {
        return rows(server, statement).toString().replace("\"", "");
    }
}
