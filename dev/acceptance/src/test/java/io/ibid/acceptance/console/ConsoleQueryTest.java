package io.ibid.acceptance.console;

import static io.ibid.acceptance.console.ConsoleBrowser.HOSTILE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebElement;

@InBrowser
class ConsoleQueryTest {
    private static final CharSequence RUN = Keys.chord(Keys.CONTROL, Keys.ENTER);

    private static String viewOf(String statement) {
        return "/query?q=" + URLEncoder.encode(statement, StandardCharsets.UTF_8);
    }

    private static List<String> texts(ConsoleBrowser browser, String selector) {
        return browser.findAll(selector).stream().map(WebElement::getText).toList();
    }

    private static void complete(ConsoleBrowser browser, String typed, String expected) {
        browser.type(typed);
        browser.await(
                "the completion " + expected,
                () -> texts(browser, "li[aria-selected=true] .cm-completionLabel")
                        .contains(expected));
        browser.type(Keys.TAB);
    }

    @Test
    void a_result_keeps_the_order_of_its_projection(ConsoleBrowser browser, Site site) throws IOException {
        site.execute("""
                INSERT INTO lands DOCUMENTS ({'_id': 1, 'name': '=1+1', 'area': -1.0, '2': 'a,"b"'}),
                  ({'_id': 9007199254740993, 'name': '007', 'area': [1, 2], '2': ' @x;=y'})""");
        browser.open(site, viewOf("SELECT 'to be replaced'"));
        browser.find(".cm-content:focus");

        // Typing over coloured text must not violate the Content-Security-Policy.
        browser.type(
                Keys.chord(Keys.CONTROL, "a"),
                "SELECT name, coalesce(area, 0), lands.area, `2`, 1 AS `-a`, _id FROM lands ORDER BY _id",
                RUN);
        browser.awaitText("2 rows");
        assertThat(texts(browser, ".table th")).containsExactly("name", "($2)", "area", "2", "-a", "_id");
        assertThat(browser.find(".table td").getDomAttribute("title")).isEqualTo("=1+1");
        browser.screenshot("query-order");
        browser.press("Download as CSV");

        assertThat(Files.readAllLines(browser.awaitDownload("result\\.csv")))
                .containsExactly(
                        "\uFEFFname,($2),area,\"2\",'-a,_id",
                        "'=1+1,-1.0,-1.0,\"a,\"\"b\"\"\",1,1",
                        "\"007\",\"[1,2]\",\"[1,2]\",\"' @x;=y\",1,9007199254740993");
        browser.press("Columns");
        browser.click("[role=menuitemcheckbox]");
        browser.await("the hidden column", () -> !texts(browser, ".table th").contains("name"));
        browser.resize(390, 800);
        browser.screenshot("query-narrow");
    }

    @Test
    void the_editor_helps_to_compose_a_query(ConsoleBrowser browser, Site site) {
        site.execute(
                "INSERT INTO cars DOCUMENTS (:car)",
                "{\"car\": {\"_id\": 9007199254740993, \"engine\": {\"peak power\": 90.0}, %1$s: %1$s}}"
                        .formatted(Site.json(HOSTILE)));
        browser.open(site, "/query");
        browser.click(".cm-content");

        complete(browser, "SELECT * FROM ca", "cars");
        complete(browser, " WHERE eng", "engine");
        complete(browser, ".pea", "peak power");
        browser.type(" > :least");
        assertThat(browser.find(".cm-content").getText())
                .isEqualTo("SELECT * FROM cars WHERE engine.`peak power` > :least");
        browser.press("Add :least");
        browser.fill("Arguments", "{\"least\": 80");
        browser.awaitText("The arguments are not JSON");
        browser.type("}", RUN);

        browser.awaitText("1 row");
        assertThat(texts(browser, ".table th")).contains(HOSTILE);
        assertThat(texts(browser, ".table td")).contains("9007199254740993", "{\"peak power\":90.0}");
        browser.assertAccessible();

        browser.open(site, "/query");
        browser.click(".query-history-entry");
        browser.press("Run");
        browser.awaitText("9007199254740993");
    }

    @Test
    void completes_the_names_of_the_schema_before_there_are_documents(ConsoleBrowser browser, Site site) {
        site.execute("ALTER SYSTEM SET schema = :text", "{\"text\": " + Site.json("""
                COLLECTION jobs (title STRING); -- a comment (with; symbols
                COLLECTION work (
                  status STRING REQUIRED CHECK (status IN ('open', ');')), steps LIST (text STRING), stock COUNTER,
                  rooms MAP OF (`floor area` NUMBER))""") + "}");
        browser.open(site, "/query");
        browser.click(".cm-content");

        complete(browser, "SELECT * FROM wo", "work");
        complete(browser, " WHERE roo", "rooms");
        complete(browser, ".hall.flo", "floor area");
        browser.type(" > 1 AND st");
        browser.await(
                "the declared types",
                () -> texts(browser, ".cm-completionDetail").containsAll(List.of("string", "list", "counter")));
        browser.screenshot("query-schema");
        site.execute("ALTER SYSTEM RESET schema");
    }

    @Test
    @Tag("long")
    void a_draft_outlasts_a_visit_to_another_view_and_a_reload(ConsoleBrowser browser, Site site) {
        browser.open(site, "/query");
        browser.fill("Statement", "SELECT 4711");
        browser.await("the draft in the address", () -> browser.fragment().contains("4711"));

        browser.press("Connect");
        browser.awaitText("Connect an app");
        browser.press("Query");
        browser.awaitText("SELECT 4711");
        browser.driver().navigate().refresh();
        browser.awaitText("SELECT 4711");

        browser.resize(390, 800);
        assertThat(browser.find(".toolbar select").isDisplayed()).isFalse();
    }

    @Test
    @Tag("long")
    void marks_an_error_at_its_place(ConsoleBrowser browser, Site site) {
        browser.open(site, viewOf("SELECT '\uD83D\uDE97' FROM FROM cars"));
        browser.press("Show plan");

        browser.awaitText("query/invalid at line 1, column 17");
        assertThat(browser.find(".cm-lintRange-error").getText()).isEqualTo("FROM");
        browser.assertAccessible();

        browser.fill("Statement", "SELECT * FROM cars\nWHERE 1 = ");
        browser.type(RUN);
        browser.awaitText("query/invalid at line 2");
        assertThat(browser.find(".notice").getText()).doesNotContain("LIMIT");
    }

    @Test
    @Tag("long")
    void the_plan_suggests_an_index_that_ends_a_full_scan(ConsoleBrowser browser, Site site) {
        String orders = IntStream.range(0, 1_200)
                .mapToObj(n -> "{\"_id\":" + n + ",\"shop\":" + n % 100 + ",\"total\":" + n % 7 + "}")
                .collect(Collectors.joining(",", "{\"orders\":[", "]}"));
        site.execute("INSERT INTO orders DOCUMENTS (:orders)", orders);
        browser.open(site, viewOf("SELECT * FROM orders; -- all"));
        browser.press("Run");
        browser.awaitText("Cut off at the limit");
        browser.press("Next page");
        browser.awaitText("Rows 101 to 200");

        browser.fill("Statement", "SELECT * FROM orders WHERE shop = 7 ");
        browser.press("Show plan");
        browser.awaitText("An index would help");
        assertThat(browser.find(".query-operator.full-scan").getText()).contains("1,200 out");
        browser.assertAccessible();
        browser.screenshot("query-plan");

        browser.press("Create index");
        browser.awaitText("indexScan");
        assertThat(browser.find(".query-operator").getText()).contains("12 out");
        assertThat(site.execute("SELECT * FROM system:indexes")).hasSize(1);
    }

    @Test
    @Tag("long")
    void a_live_result_follows_the_commits(ConsoleBrowser browser, Site site) {
        browser.open(site, viewOf("SELECT * FROM notes"));
        browser.press("Live");
        browser.awaitText("No rows");

        site.execute("INSERT INTO notes DOCUMENTS ({'_id': 'the first note'})");

        browser.awaitText("the first note");
        assertThat(browser.fragment()).contains("live=1");
    }

    @Test
    @Tag("long")
    void only_a_confirmed_run_with_a_write_key_deletes(ConsoleBrowser browser, Site site) {
        site.execute("INSERT INTO drafts DOCUMENTS ({'_id': 1})");
        String delete = viewOf("DELETE FROM drafts WHERE _id = 1") + "&live=1";

        browser.open(site.withNewKey("reader", "read"), delete);
        browser.press("Run");
        browser.awaitText("This key has no access");
        browser.open(site, delete);
        browser.press("Show plan");
        browser.awaitText("The statement was not run");
        browser.press("Run");
        browser.press("Cancel");
        assertThat(site.execute("SELECT * FROM drafts")).hasSize(1);

        browser.press("Run");
        browser.press("Run it");
        browser.awaitText("1 document changed");
        assertThat(site.execute("SELECT * FROM drafts")).isEmpty();
    }
}
