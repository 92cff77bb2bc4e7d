package io.ibid.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.console.HeadlessChromium;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Reads;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.Dimension;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogType;

/** The site of {@code ./ibid docs}, built strictly. */
@Tag("slow")
@Reads({"ibid", "dev/site", "docs", "examples", "CHANGELOG.md", "CONTRIBUTING.md", "sdks/python/pyproject.toml"})
class ManualSiteTest {
    private static final Pattern LINK = Pattern.compile("<a [^>]*?href=\"(?![a-z]+:)([^\"#]+)");
    private static final Pattern ID = Pattern.compile("<\\w[^>]* id=\"([^\"]+)");
    private static final Pattern RESOURCE = Pattern.compile("<(?:img|link|script) [^>]*?(?:href|src)=\"([^\"]+)");

    /** The search lies in a shadow root. */
    private static final String SEARCH_RESULTS = """
            return [...document.body.children].flatMap((each) => [...each.shadowRoot?.querySelectorAll('a') ?? []]).join(' ');
            """;

    @TempDir
    private static Path site;

    @TempDir
    private Path folder;

    @BeforeAll
    static void build() throws Exception {
        Programs.requireSitePython();
        docs("--strict", "--out", site).output();
    }

    @Test
    void every_link_and_every_resource_is_a_file_of_the_site() throws IOException {
        assertThat(pages()).hasSizeGreaterThan(100);
        for (Path page : pages()) {
            String html = Files.readString(page);
            assertThat(Stream.of(LINK, RESOURCE)
                            .flatMap(pattern -> pattern.matcher(html).results())
                            .map(found -> found.group(1)))
                    .as("the addresses in %s", page)
                    .allMatch(address -> Files.isRegularFile(page.resolveSibling(address)));
        }
    }

    @Test
    void no_page_has_an_id_twice() throws IOException {
        for (Path page : pages()) {
            assertThat(ID.matcher(Files.readString(page)).results().map(found -> found.group(1)))
                    .as("the ids in %s", page)
                    .doesNotHaveDuplicates();
        }
    }

    @Test
    void a_heading_keeps_its_last_sign() {
        assertThat(site.resolve("guide/csharp.html")).content().containsPattern("<h1 id=\"c\">C(#|&#35;)");
    }

    @Test
    void the_search_leaves_out_the_design_pages() throws IOException {
        assertThat(site.resolve("internals/architecture.html")).exists();
        assertThat(Pattern.compile("\"location\":\"(\\w+)/")
                        .matcher(Files.readString(site.resolve("search.json")))
                        .results()
                        .map(found -> found.group(1)))
                .contains("guide", "operations", "reference")
                .doesNotContain("internals");
    }

    @Test
    void a_taken_port_and_a_folder_with_files_are_refused() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(docs("--port", taken.getLocalPort()).run().output()).contains("choose another with --port");
        }
        assertThat(docs("--out", site).run().output()).contains("must be a new or an empty folder");
    }

    @Test
    void the_python_of_the_site_passes_all_its_checks() throws Exception {
        python("unittest");
        python("pip", "install", "--disable-pip-version-check", "--no-compile", "-r", "requirements-checks.txt");
        python("ruff", "format", "--no-cache", "--diff");
        python("ruff", "check", "--no-cache");
        python("mypy", "--strict", "--cache-dir=target/mypy", ".");
    }

    @Test
    @Tag("long")
    void the_search_and_the_tabs_work_from_files() {
        browse(browser -> searchAndChooseTab(browser, site.toUri()));
    }

    @Test
    @Tag("long")
    void the_search_and_the_tabs_work_from_the_server() throws Exception {
        Path log = folder.resolve("log");
        Process server = docs("--port", 0).outputTo(log).start();
        try {
            String printed = Wait.until(() -> Files.readString(log), text -> text.contains("Ctrl-C"));
            URI home = URI.create(printed.replaceFirst("(?s).*(http://127\\S+).*", "$1"));
            browse(browser -> searchAndChooseTab(browser, home));
        } finally {
            server.destroy();
            server.waitFor();
        }
    }

    @Test
    @Tag("long")
    void no_page_for_users_scrolls_sideways_on_a_phone() throws IOException {
        List<Path> pages = pages().stream()
                .filter(page -> !page.startsWith(site.resolve("source")) && !page.startsWith(site.resolve("internals")))
                .toList();
        browse(browser -> {
            browser.executeCdpCommand(
                    "Emulation.setDeviceMetricsOverride",
                    Map.of("width", 375, "height", 700, "deviceScaleFactor", 1, "mobile", true));
            assertThat(pages).allSatisfy(page -> {
                browser.get(page.toUri().toString());
                assertThat(browser.executeScript("return document.documentElement.scrollWidth"))
                        .isEqualTo(375L);
            });
        });
    }

    @Test
    @Tag("long")
    void the_search_answers_a_question_and_a_pasted_error() {
        Map<String, String> answers = Map.of(
                "how to save a form", "#saving-a-form",
                "login", "guide/logins.html",
                "unsupported", "reference/errors.html",
                "DittoError: query/invalid: expected end of statement, found 'b' (line 1, column 11)",
                        "#row-query-invalid");
        browse(browser -> answers.forEach((question, answer) -> {
            browser.get(site.toUri() + "index.html");
            search(browser, question);
            Wait.until(
                    () -> String.valueOf(browser.executeScript(SEARCH_RESULTS)),
                    links -> links.matches("\\S*" + answer + ".*"));
        }));
    }

    @Test
    @Tag("long")
    void the_page_of_a_language_selects_its_tabs() {
        browse(browser -> {
            browser.get(site.toUri() + "guide/rust.html");
            browser.get(site.toUri() + "guide/subscriptions.html");
            assertThat(selectedTab(browser)).isEqualTo("Rust");
        });
    }

    @Test
    @Tag("long")
    void a_choice_closes_the_contents_on_a_phone() {
        browse(browser -> {
            browser.manage().window().setSize(new Dimension(500, 800));
            browser.get(site.toUri() + "guide/rust.html");
            browser.findElement(By.className("md-sidebar-button")).click();
            WebElement link = browser.findElement(By.cssSelector(".md-sidebar--secondary a"));
            Wait.until(link::isDisplayed);
            browser.executeScript("arguments[0].click()", link);
            assertThat(browser.findElement(By.id("__toc")).isSelected()).isFalse();
        });
    }

    private static Object selectedTab(ChromeDriver browser) {
        return browser.executeScript("return document.querySelector('.tabbed-set > :checked').labels[0].textContent");
    }

    private static void search(ChromeDriver browser, String words) {
        browser.findElement(By.className("md-search__button")).click();
        Wait.until(
                () -> browser.executeScript("return document.activeElement.shadowRoot?.activeElement?.tagName"),
                "INPUT"::equals);
        new Actions(browser).sendKeys(words).perform();
    }

    private static void searchAndChooseTab(ChromeDriver browser, URI home) {
        browser.get(home + "guide/reading-and-writing.html");
        browser.findElement(By.xpath("//*[contains(@class, 'tabbed-labels')]/label[. = 'Python']"))
                .click();
        browser.get(home + "guide/subscriptions.html");
        assertThat(selectedTab(browser)).isEqualTo("Python");

        search(browser, "restore");
        Wait.until(
                () -> String.valueOf(browser.executeScript(SEARCH_RESULTS)),
                links -> links.contains(home + "operations/backup.html"));
    }

    /** The browser resolves no host name, so a request to another machine is among its errors. */
    private void browse(Consumer<ChromeDriver> visit) {
        ChromeDriver browser = HeadlessChromium.start(folder);
        try {
            browser.manage().window().setSize(new Dimension(1400, 900));
            visit.accept(browser);
            assertThat(browser.manage().logs().get(LogType.BROWSER)).isEmpty();
        } finally {
            browser.quit();
        }
    }

    private static List<Path> pages() throws IOException {
        try (Stream<Path> files = Files.walk(site)) {
            return files.filter(file -> file.toString().endsWith(".html")).toList();
        }
    }

    private static Command docs(Object... options) {
        return Command.of(Checkout.ROOT.resolve("ibid"), "docs").arguments(options);
    }

    private static void python(Object... module) throws Exception {
        Command.of(Checkout.ROOT.resolve(".ibid/site-tools/bin/python"), "-B", "-m")
                .arguments(module)
                .in(Checkout.ROOT.resolve("dev/site"))
                .output();
    }
}
