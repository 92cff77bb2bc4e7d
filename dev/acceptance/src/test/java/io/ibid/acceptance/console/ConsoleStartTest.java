package io.ibid.acceptance.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ibid.acceptance.UnpackedArchive;
import io.ibid.acceptance.processes.Child;
import io.ibid.testkit.Programs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.WebElement;

/** Takes the code of the first visit from the page, and runs it. {@code ConnectProgramsTest} has the other SDKs. */
@InBrowser
class ConsoleStartTest {
    private static final String TOKEN = "the-token-of-ann";

    private static Path launcherFolder;

    @TempDir
    private Path folder;

    @BeforeAll
    static void installIbid(@TempDir Path home) throws IOException {
        launcherFolder = UnpackedArchive.layOut(home);
    }

    @Test
    @Tag("long")
    void an_empty_database_shows_a_java_program_that_connects(ConsoleBrowser browser, Site site) throws Exception {
        site.acceptToken(TOKEN);
        browser.open(site, "/");
        browser.awaitText("No device online");
        browser.awaitText("No documents yet");
        assertThat(browser.fragment()).isEqualTo("#/start");
        browser.assertAccessible();
        browser.screenshot("start");
        assertThat(browser.findAll("[role=tab]"))
                .extracting(WebElement::getText)
                .containsExactly(
                        "JavaScript",
                        "Kotlin and Android",
                        "Java",
                        "Swift",
                        "Dart",
                        "Python",
                        "C#",
                        "Go",
                        "Rust",
                        "C++",
                        "C",
                        "Command line",
                        "HTTP");
        for (WebElement tab : browser.findAll("[role=tab]")) {
            tab.click();
            browser.await("the tab", () -> "true".equals(tab.getDomAttribute("aria-selected")));
            assertThat(browser.text()).contains(site.url().toString().replaceAll("/$", ""));
        }

        runJavaProgram(browser, site);

        browser.open(site, "/");
        browser.await("the mesh", () -> browser.fragment().equals("#/mesh"));
    }

    @Test
    @Tag("long")
    void the_commands_start_a_peer_whose_own_console_connects_an_app(ConsoleBrowser browser, Site shared)
            throws Exception {
        Programs.require("curl");
        Site site = shared.createDatabase("commands");
        site.acceptToken(TOKEN);
        browser.open(site, "/start?client=http");
        assertThat(bash(code(browser, "Command"), Map.of("KEY", site.key())).waitFor())
                .isZero();
        browser.press("Command line");
        browser.awaitText("ibid peer");
        // The words are split by the shell, as they are for a user. Only the data folder is the test's own.
        String command = code(browser, "Command").replace("ibid peer --data ditto-peer", "printf '%s\\n' peer");
        String[] arguments = bash(command + " --http 127.0.0.1:0", Map.of())
                .inputReader()
                .lines()
                .toArray(String[]::new);

        try (Child process = Site.start(folder, arguments)) {
            Site peer = Site.of(process);
            browser.await("the note on the peer", () -> hasNote(peer, "Hello from curl"));

            browser.open(peer, "/admin/databases");
            browser.awaitText("A peer has only one database");
            browser.press("Connect");
            browser.awaitText("the database commands of this peer");
            runJavaProgram(browser, peer);
            browser.leavePage();
        }
    }

    @Test
    @Tag("long")
    void with_a_provider_the_program_logs_in_with_its_token(ConsoleBrowser browser) throws Exception {
        HttpServer webhook = HttpServer.create(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", ConsoleStartTest::decideLogin);
        webhook.start();
        String origin = "http://127.0.0.1:" + webhook.getAddress().getPort();
        String options = "serve --http 127.0.0.1:0 --peer 127.0.0.1:0 --dev-token other --auth-webhook staff=" + origin;
        try (Child process = Site.start(folder, options.split(" "))) {
            Site site = Site.of(process);
            browser.open(site, "/admin/providers");
            browser.awaitText(origin);
            browser.awaitText("From the server");
            browser.assertAccessible();

            browser.press("Connect");
            browser.choose("Login provider", "staff");
            browser.awaitText("a token that the provider staff accepts");
            runJavaProgram(browser, site);
            browser.leavePage();
        } finally {
            webhook.stop(0);
        }
    }

    private static void decideLogin(HttpExchange exchange) throws IOException {
        try (exchange) {
            String request = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody()
                    .write("""
                    {"authenticated": %s, "userID": "ann", "expirationSeconds": 3600,
                     "permissions": {"read": {"everything": true}, "write": {"everything": true}}}
                    """.formatted(request.contains(TOKEN)).getBytes(StandardCharsets.UTF_8));
        }
    }

    private void runJavaProgram(ConsoleBrowser browser, Site site) throws IOException, InterruptedException {
        browser.press("Java");
        Files.writeString(folder.resolve("Hello.java"), code(browser, "Hello.java"));
        Process app = bash("exec " + code(browser, "Command"), Map.of("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1"));
        try {
            browser.await("the note of the app", () -> hasNote(site, "Hello from Java") || !app.isAlive());
            assertThat(app.isAlive()).as(Files.readString(errors())).isTrue();
            browser.awaitText("connected");
            browser.awaitText("1 collection");
            app.getOutputStream().close();
            assertThat(app.waitFor(1, TimeUnit.MINUTES)).isTrue();
            assertThat(app.exitValue()).isZero();
            assertThat(app.inputReader().lines()).anyMatch(line -> line.contains("Hello from Java"));
        } finally {
            app.destroyForcibly().waitFor();
        }
    }

    private static String code(ConsoleBrowser browser, String label) {
        return browser.find("pre[aria-label='" + label + "']").getDomProperty("textContent");
    }

    private static boolean hasNote(Site site, String text) {
        return !site.execute("SELECT * FROM notes WHERE text = " + Site.json(text))
                .isEmpty();
    }

    private Process bash(String command, Map<String, String> variables) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", command)
                .directory(folder.toFile())
                .redirectError(errors().toFile());
        Map<String, String> environment = builder.environment();
        environment.putAll(variables);
        environment.put("IBID_LAN_INTERFACES", "none");
        environment.put("IBID_BLUETOOTH_ADAPTER", "none");
        environment.put("TOKEN", TOKEN);
        environment.put("no_proxy", "127.0.0.1");
        String jdk = System.getProperty("java.home");
        environment.put("JAVA_HOME", jdk);
        environment.put("PATH", launcherFolder + ":" + jdk + "/bin:" + environment.get("PATH"));
        return builder.start();
    }

    private Path errors() {
        return folder.resolve("errors");
    }
}
