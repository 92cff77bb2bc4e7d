package io.ibid.acceptance.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.processes.Child;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.JvmMachine;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.Logins;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;
import org.openqa.selenium.Point;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.interactions.Actions;

/** The graph and its lists, on a real server with devices that run in this JVM. */
@InBrowser
class ConsoleMeshTest {
    private static final String HOSTILE_NAME = "<img src=x onerror=a()>\"";

    private static int databases;

    private final List<OpenDatabase> devices = new ArrayList<>();
    private String databaseId;
    private Site site;

    @BeforeEach
    void createDatabase(Site shared) {
        databaseId = "mesh" + ++databases;
        site = shared.createDatabase(databaseId);
        site.acceptToken("token");
    }

    @AfterEach
    void closeDevices() {
        devices.forEach(OpenDatabase::close);
    }

    private OpenDatabase connect(String name) {
        OpenDatabase device = OpenDatabase.open(DatabaseOptions.peer(null, databaseId));
        devices.add(device);
        String url = site.url().toString();
        device.mesh().introduce(JvmMachine.described(name, "{}"));
        device.subscribe("SELECT * FROM cars", Value.Struct.EMPTY);
        device.sync().logins().use(ServerAddress.parse(url), Logins.DEVELOPMENT, "token");
        device.sync().start(List.of(), List.of(url));
        return device;
    }

    private static String card(OpenDatabase device) {
        return "[data-peer='" + device.peerKey() + "']";
    }

    private static Object placeOf(ConsoleBrowser browser, OpenDatabase device) {
        return browser.script("return arguments[0].parentElement.style.cssText", browser.find(card(device)));
    }

    @Test
    void icons_show_the_platform(ConsoleBrowser browser) {
        OpenDatabase chrome = connect("Chrome on Windows");
        browser.open(site, "/mesh");

        browser.find(card(chrome) + " [data-icon=computer]"); // the reported platform wins over the name
        assertThat(browser.script(
                        "const [name] = arguments; return name.scrollWidth <= name.clientWidth && name.scrollHeight <= name.clientHeight",
                        browser.find(card(chrome) + " .node-name")))
                .isEqualTo(true);
        assertThat(browser.script("""
                const { iconOf } = await load('mesh/labels.js');
                return [{ platform: 'Firefox on Android', os: 'Android' }, { platform: 'Node 22.12.0 on Linux', os: 'Linux' },
                        { os: 'Linux' }, { os: 'Android' }, { role: 'server', os: 'Linux' }, {}].map(iconOf);
                """))
                .isEqualTo(List.of("browser", "terminal", "computer", "device", "server", "peer"));
        browser.screenshot("mesh-platforms");
    }

    @Test
    @Tag("long")
    void the_mesh_view_lets_a_user_explore_connected_devices(ConsoleBrowser browser) {
        browser.open(site, "/mesh");
        browser.awaitText("No device has connected yet");
        browser.assertAccessible();

        OpenDatabase till = connect("till");
        browser.awaitText("till");
        Object place = placeOf(browser, till);
        connect(HOSTILE_NAME);
        browser.awaitText(HOSTILE_NAME);
        assertThat(placeOf(browser, till)).isEqualTo(place);
        assertThat(browser.find(".legend").getText()).contains("WebSocket");
        assertThat(browser.findAll(".link.up")).hasSize(2);
        browser.screenshot("mesh");

        int width = browser.find(card(till)).getRect().width;
        browser.press("Zoom out");
        assertThat(((Number) browser.script(
                                "return arguments[0].getBoundingClientRect().width", browser.find(card(till))))
                        .intValue())
                .isLessThan(width);
        new Actions(browser.driver())
                .dragAndDropBy(browser.find(card(till)), 30, 20)
                .perform();
        assertThat(placeOf(browser, till)).isNotEqualTo(place);
        assertThat(browser.fragment()).as("dragging is no click").isEqualTo("#/mesh");

        browser.fill("Find a device", "TIL");
        browser.awaitText("1 of 3 match");
        assertThat(browser.findAll(".node.dimmed")).hasSize(2);
        browser.assertAccessible();
        browser.press("Devices");
        assertThat(browser.fragment()).isEqualTo("#/mesh?q=TIL&as=devices");
        assertThat(browser.findAll("tbody tr")).hasSize(1);
        browser.assertAccessible();
        browser.find("tbody a").sendKeys(Keys.ENTER);
        browser.awaitText("Subscriptions");
        assertThat(browser.fragment()).isEqualTo("#/mesh/" + till.peerKey());
    }

    @Test
    @Tag("long")
    void the_graph_works_under_a_rate_limit(ConsoleBrowser browser, @TempDir Path folder) {
        try (Child server =
                Site.start(folder, "serve", "--http=127.0.0.1:0", "--peer=127.0.0.1:0", "--rate-limit-address=5/s")) {
            site = Site.of(server);
            databaseId = "demo";
            site.acceptToken("token");
            List<OpenDatabase> namesakes = List.of(connect("laptop"), connect("laptop"));
            browser.open(site, "/mesh");
            browser.awaitText("2 of 2 devices online");
            browser.find(".node-key");

            browser.open(site, "/");
            browser.find(".node-key");
            assertThat((Long) browser.script("return 1 + performance.getEntriesByType('resource').length"))
                    .isLessThanOrEqualTo(30);
            assertThat(namesakes)
                    .allMatch(device -> browser.find(card(device))
                            .getText()
                            .contains(device.peerKey().toString().substring(0, 8)));
            browser.screenshot("mesh-namesakes");

            assertThat(browser.findAll(".link-label")).hasSize(2);
            WebElement moved = browser.find(card(namesakes.getFirst()));
            Point from = moved.getLocation();
            Point self = browser.find(".node.self a").getLocation();
            new Actions(browser.driver())
                    .dragAndDropBy(moved, self.x + 280 - from.x, self.y - from.y)
                    .perform();
            browser.await(
                    "a short link without a label",
                    () -> browser.findAll(".link-label").size() == 1);

            // A device's page sends more requests at once than the limit allows.
            moved.click();
            browser.awaitText("Answered");
            browser.leavePage();
        }
    }

    @Test
    @Tag("long")
    void the_mesh_view_follows_the_live_state_of_a_link(ConsoleBrowser browser) {
        OpenDatabase till = connect("till");
        browser.open(site, "/mesh");
        browser.awaitText("1 of 1 device online");

        assertThat(animationsDuringTraffic(browser)).isPositive();
        browser.driver()
                .executeCdpCommand(
                        "Emulation.setEmulatedMedia",
                        Map.of("features", List.of(Map.of("name", "prefers-reduced-motion", "value", "reduce"))));
        assertThat(animationsDuringTraffic(browser)).isZero();
        browser.useTheme("light");
        browser.awaitGone(".flow");
        assertThat(browser.script("return document.getAnimations().length")).isEqualTo(0L);

        till.close();
        browser.find(".node.offline");
        site.execute("INSERT INTO cars DOCUMENTS ({'_id': 'a'}), ({'_id': 'b'})");
        browser.awaitText("documents behind");
        browser.resize(390, 800);
        browser.press("Links");
        browser.awaitText("Not connected");
        assertThat(browser.script("return document.documentElement.scrollWidth"))
                .isEqualTo(390L);
    }

    private long animationsDuringTraffic(ConsoleBrowser browser) {
        return browser.await("traffic", () -> {
            site.execute("INSERT INTO cars DOCUMENTS ({'color': 'blue'})");
            return (Long) browser.script("return document.querySelector('.flow')?.getAnimations().length");
        });
    }

    @Test
    @Tag("long")
    void only_the_demo_has_the_routes_of_the_demo() {
        assertThat(site.send(site.request("api/v5/demo")).statusCode()).isEqualTo(404);
    }

    @Test
    @Tag("long")
    void a_hidden_page_sends_no_request(ConsoleBrowser browser) {
        browser.open(site, "/mesh");
        browser.awaitText("No device has connected yet");

        browser.script("""
                Object.defineProperty(document, 'hidden', { value: true });
                document.dispatchEvent(new Event('visibilitychange'));
                """);

        assertNoPolling(browser);
    }

    private static void assertNoPolling(ConsoleBrowser browser) {
        assertThat(browser.script("""
                let requests = 0;
                const { fetch } = window;
                window.fetch = (...args) => (requests++, fetch(...args));
                await new Promise((resolve) => setTimeout(resolve, 1300));
                return requests;
                """)).as("requests").isEqualTo(0L);
    }

    @Test
    @Tag("long")
    void the_page_of_the_server_itself_runs_no_write(ConsoleBrowser browser) {
        site.execute("INSERT INTO spared DOCUMENTS ({'_id': 1})");
        browser.open(site, "/mesh");
        browser.press("Inspect this server");
        browser.press("Remote query");

        browser.fill("A SELECT to run on this device", "DELETE FROM spared WHERE true");
        browser.press("Run");

        browser.awaitText("Only a SELECT can run here");
        assertThat(site.execute("SELECT * FROM spared")).hasSize(1);
    }

    @Test
    @Tag("long")
    void a_key_that_reads_only_some_documents_is_told_why_it_sees_no_mesh(ConsoleBrowser browser) {
        Value.Struct created = site.call("POST", "api/v5/keys", """
                {"name": "shop", "role": "read", "permissions": {"read": {"queriesByCollection": {"cars": ["true"]}}}}""");

        browser.open(new Site(site.process(), site.url(), ((Value.Text) created.get("key")).value()), "/mesh");

        browser.awaitText("This key has no access");
        assertNoPolling(browser);
    }
}
