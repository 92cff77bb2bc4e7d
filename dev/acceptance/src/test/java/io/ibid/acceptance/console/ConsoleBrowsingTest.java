package io.ibid.acceptance.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/** Reading in the Data view: the table and the trees, their order, filter and position, and the states without rows. */
@InBrowser
class ConsoleBrowsingTest {
    private ConsoleBrowser browser;
    private Site site;
    private DataView data;

    @BeforeEach
    void start(ConsoleBrowser browser, Site site) {
        this.browser = browser;
        this.site = site;
        data = new DataView(browser, site);
    }

    @Test
    void the_address_restores_the_view_of_a_collection() {
        data.insert("cars", 0, 4, i -> "{\"_id\":\"c%d\",\"year\":%d,\"engine\":{\"kw\":90}}".formatted(i, 2020 - i));
        browser.open(site, "/data/cars");
        data.awaitIds("c0", "c1", "c2", "c3");
        browser.assertAccessible();

        browser.press("year");
        data.awaitIds("c3", "c2", "c1", "c0");
        browser.fill("Filter", "year < 2020 -- older ones" + Keys.ENTER);
        data.awaitIds("c3", "c2", "c1");
        site.execute("UPDATE cars SET year = 1999 WHERE _id = 'c0'");
        site.execute("DELETE FROM cars WHERE _id = 'c2'");
        data.awaitIds("c0", "c3", "c1");

        browser.press("Tree");
        browser.find(".data-trees");
        browser.driver().navigate().refresh();
        browser.find(".data-trees");
        data.awaitIds("c0", "c3", "c1");
        browser.resize(390, 800);
        browser.assertAccessible();
        assertThat(browser.script("return document.documentElement.scrollWidth"))
                .isEqualTo(390L);

        browser.fill("Filter", "year = = 1" + Keys.ENTER);
        browser.awaitText("expected an expression");
        browser.screenshot("data-filter-error");
        browser.fill("Filter", "year =" + Keys.ENTER);
        browser.awaitText("The filter is incomplete");
        assertThat(browser.text()).doesNotContain("ORDER BY");
        browser.fill("Filter", "year = 1" + Keys.ENTER);
        browser.awaitText("No document matches");
        data.go("/data/nothing");
        browser.awaitText("This collection has no documents");
    }

    @Test
    void a_search_narrows_the_rows_while_it_is_typed() {
        site.execute("""
                INSERT INTO menu DOCUMENTS
                  ({'_id': 1, 'name': 'Crème brûlée', 'note': 'with tea', 'price': 7}),
                  ({'_id': 2, 'name': 'Café crème', 'tags': ['hot'], 'price': 3}),
                  ({'_id': 3, 'name': 'Green tea', 'tags': ['hot'], 'price': 2, 'shop': {'at': [{'city': 'Oslo'}]}})""");
        browser.open(site.withNewKey("searcher", "read"), "/data/menu?sort=price");
        data.awaitIds("3", "2", "1");

        browser.fill("Search documents", "cre");
        data.awaitIds("2", "1");
        browser.awaitText("Searching in name, note, shop, tags");
        browser.screenshot("search");
        browser.type("me bru");
        data.awaitIds("1");
        browser.type(" it's ')");
        browser.awaitText("No document matches");
        browser.type(Keys.ESCAPE);
        data.awaitIds("3", "2", "1");
        browser.type("\"oslo tea");
        data.awaitIds("3");
        browser.type(Keys.ESCAPE);
        data.awaitIds("3", "2", "1");
        browser.type("hot", Keys.TAB, "price > 2", Keys.ENTER);
        data.awaitIds("2");

        site.execute("CREATE FULLTEXT INDEX by_name ON menu (name)");
        data.go("/data/menu?search=tea");
        data.awaitIds("3");
        site.execute("INSERT INTO menu DOCUMENTS ({'_id': 4, 'name': 'Teacake'})");
        data.awaitIds("3", "4");
        site.execute("DROP INDEX by_name ON menu");
    }

    @Test
    @Tag("long")
    void the_pages_show_the_matches_of_the_latest_search() {
        data.insert("words", 0, 800, i -> "{\"_id\":%d,\"text\":\"%s\"}".formatted(i, i % 2 == 0 ? "even" : "odd"));
        browser.open(site, "/data/words?search=odd");
        data.awaitTop("1");
        browser.press("Next page");
        data.awaitTop("101");
        browser.press("Last documents");
        browser.await("the last match", () -> data.ids().contains("799"));

        browser.script("""
                const workingFetch = fetch;
                window.fetch = async (path, options) => {
                  if (!options.body?.includes('"od"')) return workingFetch(path, options);
                  const response = await workingFetch(path, { ...options, signal: undefined });
                  await new Promise((resolve) => (window.respond = resolve));
                  return response;
                };
                """);
        browser.fill("Search documents", "od");
        browser.await("the held response", () -> browser.script("return Boolean(window.respond)"));
        browser.fill("Search documents", "ev");
        data.awaitTop("0");
        browser.script("respond()");
        site.execute("DELETE FROM words WHERE _id = 0");
        data.awaitTop("2");
    }

    @Test
    @Tag("long")
    void scrolling_keeps_its_place_in_a_bounded_window() {
        data.insert("numbers", 0, 1000, i -> "{\"_id\":" + i + "}");
        browser.open(site, "/data/numbers");
        data.awaitTop("0");
        for (int top = 20; top <= 240; top += 20) {
            data.scrollBy(20);
            data.awaitTop(String.valueOf(top));
        }
        assertThat(data.ids()).hasSize(150);

        site.execute("DELETE FROM numbers WHERE _id = 235");
        browser.await("the deletion", () -> !data.ids().contains("235"));
        assertThat(data.topId()).isEqualTo("240");

        browser.await("the position in the address", () -> browser.fragment().endsWith("at=240"));
        browser.driver().navigate().refresh();
        data.awaitTop("240");
        data.scrollBy(-20);
        data.awaitTop("219");
        browser.press("Next page");
        data.awaitTop("270");
        browser.press("Previous page");
        data.awaitTop("219");
        browser.press("Last documents");
        browser.await("the last row", () -> data.ids().contains("999"));
        browser.press("First documents");
        data.awaitTop("0");
    }

    @Test
    @Tag("long")
    void paging_by_keyset_neither_skips_nor_repeats_values_of_any_type() {
        List<String> ids = List.of(
                "true",
                "-1",
                "9007199254740993",
                "base64_decode('/w==')",
                "''",
                "'a'",
                "[1]",
                "{'k': base64_decode('AQ==')}",
                "{'z': 1}");
        List<String> values =
                List.of("NULL", "MISSING", "1", "NULL", "base64_decode('AA==')", "MISSING", "1.0", "{'a': 1}", "'x'");
        for (int i = 0; i < ids.size(); i++) {
            site.execute("INSERT INTO mixed DOCUMENTS ({'_id': %s, 'v': %s})".formatted(ids.get(i), values.get(i)));
        }
        browser.open(site, "/data/mixed");

        Object mistakes = browser.script("""
                const { execute } = await load('api.js');
                const { toRow } = await load('data/rows.js');
                const { cursorOf, selectBackwards, selectForwards } = await load('data/statements.js');
                const read = async (statement) => (await execute(...statement)).items.map((item) => toRow(item));
                const keys = (rows) => rows.map(({ key }) => key).join();
                const mistakes = [];
                for (const sort of ['_id', 'v']) {
                  const selection = { collection: 'mixed', filter: '', sort, isDescending: false };
                  const all = await read(selectForwards(selection, null, 99));
                  if (all.length !== 9) mistakes.push(`${all.length} rows`);
                  for (const [index, row] of all.entries()) {
                    const after = await read(selectForwards(selection, cursorOf(row, sort), 99));
                    const before = await read(selectBackwards(selection, cursorOf(row, sort), 99));
                    if (keys(after) !== keys(all.slice(index))) mistakes.push(`${sort} after ${row.key}`);
                    if (keys(before) !== keys(all.slice(0, index + 1).reverse())) mistakes.push(`${sort} before ${row.key}`);
                  }
                }
                return mistakes;
                """);

        assertThat((List<?>) mistakes).isEmpty();
    }

    @Test
    @Tag("long")
    void the_keyboard_controls_the_document_pane() {
        data.insert("keys", 1, 4, i -> "{\"_id\":" + i + ",\"name\":\"n" + i + "\"}");
        browser.open(site, "/data/keys");
        browser.script("arguments[0].focus()", browser.find("[data-row] a"));

        browser.type(Keys.ARROW_DOWN);
        browser.type(Keys.ENTER);
        browser.await("the document", () -> browser.find(".data-pane").getText().contains("\"n2\""));
        browser.type(Keys.ESCAPE);
        browser.awaitGone(".data-pane");

        assertThat(browser.driver().switchTo().activeElement().getText()).isEqualTo("2");
    }

    @Test
    void a_key_is_offered_only_what_its_rights_allow() {
        data.insert("shops", 1, 3, i -> "{\"_id\":" + i + ",\"town\":\"Bern\"}");
        Value.Struct created = site.call("POST", "api/v5/keys", """
                {"name": "one", "role": "read", "permissions": {"read": {"queriesByCollection": {"shops": ["_id == 1"]}}}}""");
        browser.open(
                new Site(site.process(), site.url(), ((Value.Text) created.get("key")).value()), "/data/shops?id=1");
        data.awaitIds("1");
        browser.find(".data-pane .json-tree");

        assertThat(browser.text()).contains("Export").doesNotContain("Insert", "Import", "Edit", "Delete", "Attach");
        assertThat(browser.findAll(".data-rows input, [aria-label='New collection']"))
                .isEmpty();

        browser.fill("Search documents", "ber");
        browser.awaitText("Searching in town");
        browser.awaitGone(".data-busy");
        data.awaitIds("1");
        data.go("/data/shops?id=2");
        browser.awaitText("There is no such document");
        site.call("DELETE", "api/v5/keys/one", "");
        browser.find(".sign-in");
    }

    @Test
    @Tag("long")
    void the_rows_catch_up_after_an_outage() {
        data.insert("offline", 1, 2, i -> "{\"_id\":" + i + "}");
        browser.open(site, "/data/offline");
        data.awaitIds("1");

        // A page that becomes visible opens its streams again, and these requests then fail as they do without a
        // network.
        browser.script("""
                window.workingFetch = fetch;
                window.fetch = () => Promise.reject(new TypeError('Failed to fetch'));
                document.dispatchEvent(new Event('visibilitychange'));
                """);
        browser.awaitText("Reconnecting");
        site.execute("INSERT INTO offline DOCUMENTS ({'_id': 2})");
        data.awaitIds("1");
        browser.script("window.fetch = workingFetch");

        data.awaitIds("1", "2");
        browser.awaitNoText("Reconnecting");
    }
}
