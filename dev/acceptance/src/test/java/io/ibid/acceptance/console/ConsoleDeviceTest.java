package io.ibid.acceptance.console;

import static io.ibid.acceptance.console.ConsoleBrowser.HOSTILE;
import static io.ibid.acceptance.console.Site.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.ibid.acceptance.processes.Child;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.WebElement;

/**
 * The page of a device that has logged in with narrow permissions. The last tests stop the device and then the server.
 */
@InBrowser
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsoleDeviceTest {
    private static final String NAME = "<script>a()</script>'\"";
    private static final String LOGIN = """
            {"authenticated": true, "userID": %s, "expirationSeconds": 3600, "identityServiceMetadata": {"badge": %<s},
             "permissions": {"read": {"queriesByCollection": {"orders": ["_id.shop == 'north'"]}},
                             "write": {"queriesByCollection": {"orders": ["_id.shop == 'north'"]}}}}
            """.formatted(json(HOSTILE));

    private static HttpServer webhook;
    private static Site server;
    private static Site device;
    private static String page;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        webhook.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(LOGIN.getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        webhook.start();
        String provider = "staff=http://127.0.0.1:" + webhook.getAddress().getPort();
        server = Site.of(
                Site.start(folder, "serve", "--http=127.0.0.1:0", "--peer=127.0.0.1:0", "--auth-webhook", provider));
        Child peer = Site.start(
                Files.createDirectory(folder.resolve("device")),
                "peer",
                "--http=127.0.0.1:0",
                "--connect=" + server.url(),
                "--login=staff:ann",
                "--device-name=" + NAME,
                "--subscribe=SELECT * FROM orders");
        device = Site.of(peer);
        page = "/mesh/" + ((Value.Text) device.call("GET", "api/v5/whoami", "").get("peerKey")).value();
        device.execute("ALTER SYSTEM SET forbidden_writes = 'WARN'");
        device.execute("INSERT INTO notes DOCUMENTS ({'_id': :id})", "{\"id\": " + json(HOSTILE) + "}");
    }

    @AfterAll
    static void stop() {
        device.process().close();
        server.process().close();
        webhook.stop(0);
    }

    @Test
    @Order(1)
    void the_server_shows_what_a_device_syncs_and_what_not(ConsoleBrowser browser) {
        browser.open(server, page);
        browser.awaitText("Answered");
        browser.find(".device-degradations");
        browser.find(".device-findings");

        // The name and the disk come from the device's report, which follows its connection.
        browser.await("the device's name", () -> browser.find("h1").getText().equals(NAME));
        List.of("SELECT * FROM `orders`", "_id.shop == 'north'", HOSTILE, "free")
                .forEach(browser::awaitText);
        assertThat(browser.find("[aria-label='Documents that do not sync']").getText())
                .contains("notes", "<script>alert(2)", "may not");
        assertThat(browser.find("[aria-label='Undelivered work']").getText())
                .contains("notes", "<script>alert(2)", "change, visible", "No permission to write");
        browser.assertAccessible();
        browser.resize(1280, 1500);
        browser.screenshot("device");

        // The device's system:system_info still has the count of its last sample.
        device.execute("INSERT INTO drafts DOCUMENTS ({'_id': 1}), ({'_id': 2}), ({'_id': 3})");
        browser.press("Ask again");
        browser.await("the new count", () -> browser.text().matches("(?s).*drafts\\s+3 documents.*"));
        assertThat(browser.findAll(".stat"))
                .map(WebElement::getText)
                .filteredOn(figure -> figure.contains("Sampled"))
                .singleElement()
                .asString()
                .startsWith("On disk");
        assertThat(server.send(server.request("api/v5" + page).DELETE()).statusCode())
                .as("forgetting a connected device")
                .isEqualTo(409);
    }

    @Test
    @Order(2)
    void a_remote_query_shows_rows_that_never_sync_and_errors(ConsoleBrowser browser) {
        browser.open(server, page + "?tab=query");
        browser.fill("A SELECT to run on this device", "SELECT * FROM notes");
        browser.press("Run");
        assertThat(browser.find(".device-result td").getText()).isEqualTo(HOSTILE);
        browser.assertAccessible();

        browser.fill("A SELECT to run on this device", "SELECT * FORM notes");
        browser.press("Run");
        browser.awaitText("did you mean FROM?");
    }

    @Test
    @Order(3)
    void a_devices_log_is_shown_on_request(ConsoleBrowser browser) {
        browser.open(server, page + "?tab=logs");
        browser.press("Request the log");
        browser.find(".log-line");

        browser.fill("Search the log", "<script>alert(2)");
        browser.await(
                "the warning about the refused document",
                () -> browser.findAll(".log-line").stream()
                        .allMatch(line -> line.getText().contains("<script>alert(2)")));
        assertThat(browser.findAll(".log-line")).isNotEmpty();
        browser.assertAccessible();
        browser.screenshot("device-log");
    }

    @Test
    @Order(4)
    void a_read_key_sees_the_page_but_neither_reads_logs_nor_queries(ConsoleBrowser browser) {
        browser.open(server.withNewKey("reader", "read"), page);
        browser.awaitText("_id.shop == 'north'");
        assertThat(browser.text()).doesNotContain("Revoke login");
        browser.press("Logs");
        browser.awaitText("This key may not read logs");
        assertThat(browser.text()).doesNotContain("Request the log");
        browser.press("Remote query");
        browser.press("Run");
        browser.awaitText("This key has no access");
    }

    @Test
    @Order(5)
    void a_peer_shows_its_own_page_and_log(ConsoleBrowser browser) {
        browser.open(device, "/mesh");
        browser.click(".node.self a");
        browser.awaitText("_id.shop == 'north'");
        browser.find(".device-degradations");
        browser.press("Logs");
        browser.find(".log-line");
        browser.press("Remote query");
        browser.press("Run");
        browser.find(".device-result td");
    }

    @Test
    @Order(6)
    void an_offline_device_shows_its_last_report_whatever_it_holds(ConsoleBrowser browser) throws IOException {
        device.process().close();
        browser.open(server, page);
        browser.awaitText("Offline");
        browser.awaitText("Reported");
        assertThat(browser.text()).contains("SELECT * FROM `orders`", "_id.shop == 'north'", "Sampled");
        assertThat(browser.text()).doesNotContain("unknown time");
        assertThat(browser.find("[aria-label='Reported work']").getText()).contains(HOSTILE, "No permission to write");
        browser.resize(390, 1200);
        browser.screenshot("device-offline-narrow");
        browser.reset();

        server.execute(
                "UPDATE __small_peer_info SET recent_errors = [{'message': :text}, 7], local_subscriptions = 'none'",
                "{\"text\": " + json("failed: " + HOSTILE) + "}");
        browser.awaitText("failed: " + HOSTILE);
        browser.press("Logs");
        browser.press("Request the log");
        browser.awaitText("The device sends it when it next connects.");
        browser.find(".log-line");

        replaceLog("{\"level\": \"ERROR\", \"message\": \"rotated\"}\n", "torn: " + HOSTILE + "\n");
        browser.awaitText("torn: " + HOSTILE);
        assertThat(browser.find(".log-line.error").getText()).contains("rotated");
    }

    @Test
    @Order(7)
    void an_admin_accepts_refused_work(ConsoleBrowser browser) {
        browser.open(server, "/admin/refused");
        browser.awaitText("No document");
        assertThat(browser.find("tbody").getText()).contains(HOSTILE, "notes").doesNotContain("\"_id\"");
        browser.screenshot("refused-work");
        browser.assertAccessible();
        int rows = browser.findAll("tbody tr").size();
        browser.find("tbody button").click();
        browser.press("Accept the change");
        browser.await("the row to end", () -> browser.findAll("tbody tr").size() == rows - 1);
    }

    @Test
    @Order(8)
    void an_admin_retires_an_offline_device(ConsoleBrowser browser) {
        browser.open(server, page);
        browser.press("Revoke login");
        assertThat(browser.find("dialog").getText()).doesNotContain("reported this user id itself");
        browser.assertAccessible();
        browser.press("Revoke");
        browser.awaitText("Revoked the logins");
        assertThat(server.execute("SELECT args.user AS id FROM system:revocations"))
                .containsExactly(Json.parse("{\"id\": " + json(HOSTILE) + "}"));

        browser.press("Forget");
        browser.find("dialog[open]");
        browser.press("Forget");
        browser.awaitText("No device has connected yet");
        assertThat(server.execute("SELECT * FROM system:sync_peers")).isEmpty();
        assertThat(server.execute("SELECT * FROM __small_peer_info")).isEmpty();
        assertThat(Json.write(server.call("GET", "api/v5/audit", ""))).contains("device.forget");

        browser.press("Inspect this server");
        browser.awaitText("On disk");
        server.process().close();
        browser.find(".banner");
        assertThat(browser.text()).as("the page keeps what it has").contains("On disk");
    }

    /** Stores an archive as a device uploads it, with one gzip member for each log file. */
    private static void replaceLog(String... files) throws IOException {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        for (String file : files) {
            try (GZIPOutputStream member = new GZIPOutputStream(archive)) {
                member.write(file.getBytes(StandardCharsets.UTF_8));
            }
        }
        String token = server.send(server.request("api/v5/attachments/upload")
                        .header("Content-Type", "application/octet-stream")
                        .POST(BodyPublishers.ofByteArray(archive.toByteArray())))
                .body();
        server.execute(
                "UPDATE __small_peer_info SET log_requests.device_logs.logs = :token",
                "{\"token\": " + token.replace("}", ", \"metadata\": {}}") + "}");
    }
}
