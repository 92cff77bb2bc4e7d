package io.ibid.acceptance.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.acceptance.Launched;
import io.ibid.cli.client.ApiClient;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.WebElement;

/** A visit to {@code ibid demo}, by the link that it prints. */
@InBrowser
@Tag("long")
class ConsoleDemoTest {
    private static final String HOSTILE_TEXT = "<img src=x onerror=a()>";

    private static Process demo;
    private static String link;
    private static String origin;

    @BeforeAll
    @Timeout(600)
    static void start(@TempDir Path folder) throws IOException {
        List<String> command = Launched.ibid("-Xmx256m", "-XX:+UseSerialGC", "-Djava.io.tmpdir=" + folder);
        command.add("demo");
        Path log = folder.resolve("demo.log");
        demo = new ProcessBuilder(command).redirectError(log.toFile()).start();
        link = demo.inputReader()
                .lines()
                .filter(line -> line.contains("/#key="))
                .findFirst()
                .orElse("")
                .strip();
        assertThat(link).as(Files.readString(log)).isNotEmpty();
        origin = link.substring(0, link.indexOf("/#"));
    }

    @AfterAll
    static void stop() throws InterruptedException {
        List<ProcessHandle> peers = demo.descendants().toList();
        demo.destroy();
        demo.waitFor();
        assertThat(peers).hasSize(3).noneMatch(ProcessHandle::isAlive);
    }

    private static ApiClient operator() {
        return new ApiClient(origin, null, link.replaceAll(".*#key=|&.*", ""));
    }

    private static Value.Struct json(String text) {
        return (Value.Struct) Json.parse(text);
    }

    /** Waits for the notes that the server, anna, ben and carla show, in this order. */
    private static void awaitNotes(ConsoleBrowser browser, String... expected) {
        browser.await(
                "the notes " + List.of(expected),
                () -> browser.findAll(".note strong").stream()
                        .map(WebElement::getText)
                        .toList()
                        .equals(List.of(expected)));
    }

    @Test
    void the_demo_shows_how_a_conflict_resolves(ConsoleBrowser browser) {
        browser.open(link);
        awaitNotes(browser, "Pizza", "Pizza", "Pizza", "Pizza");
        browser.awaitText("3 of 3 devices online");
        browser.assertAccessible();

        browser.press("Cut the link anna-server");
        browser.awaitText("1 of 3 devices online");
        browser.press("Save at anna");
        awaitNotes(browser, "Pizza", "Sushi", "Sushi", "Pizza");
        browser.press("Save at carla");
        awaitNotes(browser, "Tacos", "Sushi", "Sushi", "Tacos");
        browser.screenshot("demo"); // the manual's docs/operations/images/console.png
        browser.assertAccessible();
        try (ApiClient operator = operator()) {
            operator.call("POST", "demo/peers/ben/note", json("{\"text\": \"Sushi bowl\"}"));
        }
        browser.fill("Lunch, says carla", HOSTILE_TEXT);
        browser.press("Save at carla");
        awaitNotes(browser, HOSTILE_TEXT, "Sushi bowl", "Sushi bowl", HOSTILE_TEXT);

        browser.press("Reconnect");
        awaitNotes(browser, HOSTILE_TEXT, HOSTILE_TEXT, HOSTILE_TEXT, HOSTILE_TEXT);
        browser.awaitText("All 4 agree");
        assertThat(browser.findAll(".guide-values li"))
                .map(WebElement::getText)
                .satisfiesExactly(
                        winner -> assertThat(winner).contains(HOSTILE_TEXT, "Wins"),
                        loser -> assertThat(loser).contains("Sushi", "Kept"));
        browser.resize(390, 800);
        browser.assertAccessible();
        assertThat(browser.script("return document.documentElement.scrollWidth"))
                .isEqualTo(390L);

        browser.reset();
        browser.script("location.hash = '/data/notes?id=today'");
        browser.await(
                "the name of the author behind the relay",
                () -> browser.find(".data-values").getText().contains("ben"));
        browser.screenshot("demo-conflict");
        browser.script("location.hash = '/data/features'");
        browser.find(".data-grid[aria-label=features]");
        browser.screenshot("demo-features");
    }

    @Test
    void the_page_of_a_device_behind_a_relay_has_its_subscriptions_and_log(ConsoleBrowser browser) {
        browser.open(link);
        browser.click(".node.relayed a");
        browser.awaitText("SELECT * FROM `features`");
        browser.resize(1280, 1500);
        browser.screenshot("device-relayed");
        browser.press("Logs");
        browser.awaitText("Info and above");
        assertThat(browser.findAll(".log-line.debug")).isEmpty();
        browser.choose("Level", "All levels");
        browser.find(".log-line.debug");
        browser.fill("Search the log", "before the response was complete");
        browser.awaitText("No lines");
    }

    @Test
    void the_console_of_a_peer_queries_its_neighbour(ConsoleBrowser browser) {
        try (ApiClient operator = operator()) {
            Value.Array peers = (Value.Array) operator.call("GET", "demo", null).get("peers");
            Value.Text annasUrl = (Value.Text) ((Value.Struct) peers.elements().get(1)).get("url");
            browser.open(link.replace(origin, annasUrl.value()));
        }
        browser.click(".node.connected.device a");
        browser.awaitText("Answered");
        assertThat(browser.find("h1").getText()).isEqualTo("ben");
        browser.resize(390, 1500);
        browser.screenshot("device-narrow");
        assertThat(browser.script("return document.querySelector('.page-scroller').scrollWidth <= 390"))
                .isEqualTo(true);
        browser.press("Remote query");
        browser.press("Run");
        assertThat(browser.find(".device-result").getText()).contains("features");
    }

    @Test
    void a_read_key_only_watches(ConsoleBrowser browser) {
        try (ApiClient operator = operator()) {
            Value.Struct created = operator.call("POST", "keys", json("{\"name\": \"guest\", \"role\": \"read\"}"));
            String key = ((Value.Text) created.get("key")).value();
            browser.open(origin + "/#key=" + key + "&view=/mesh");
            browser.awaitText("This key may only watch");
            assertThat(browser.findAll(".link-label button, .guide button:enabled"))
                    .isEmpty();
            try (ApiClient guest = new ApiClient(origin, null, key)) {
                assertThatThrownBy(() -> guest.call("POST", "demo/links/ben-anna", json("{\"cut\": true}")))
                        .hasMessageContaining("role admin");
                assertThatThrownBy(() -> guest.call("POST", "demo/peers/ben/note", json("{\"text\": \"x\"}")))
                        .hasMessageContaining("role admin");
            }
        }
    }

    @Test
    void the_routes_refuse_bad_requests() {
        try (ApiClient operator = operator()) {
            assertThatThrownBy(() -> operator.call("POST", "demo/links/ben-zoe", json("{\"cut\": true}")))
                    .hasMessage("the demo has no link ben-zoe");
            assertThatThrownBy(() -> operator.call("POST", "demo/links/ben-anna", json("{\"cut\": 1}")))
                    .hasMessageContaining("the boolean \"cut\"");
            assertThatThrownBy(() -> operator.call("POST", "demo/peers/zoe/note", json("{\"text\": \"x\"}")))
                    .hasMessage("the demo has no peer zoe");
            assertThatThrownBy(() -> operator.call("POST", "demo/peers/ben/note", json("{}")))
                    .hasMessageContaining("the string \"text\"");
        }
    }
}
