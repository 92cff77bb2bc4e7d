package io.ibid.acceptance.console;

import static io.ibid.acceptance.console.ConsoleBrowser.HOSTILE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.transport.login.DevelopmentTokenFile;
import io.ibid.runtime.statement.ExecuteOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** Writing in the Data view: inserts, edits, deletions, and the choice between concurrent values. */
@InBrowser
class ConsoleEditingTest {
    private static final String TOKEN =
            "{'id': 'RUFdAkMfKkaMhMzamyWW5aoiLUw27PNfri8qI7FFu6c5lw', 'len': 5, 'metadata': {}}";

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
    void an_edit_writes_only_what_changed() {
        site.execute("""
                INSERT INTO COLLECTION parts (stock COUNTER, weight PN_COUNTER, size MAP (box REGISTER), photo ATTACHMENT) DOCUMENTS ({
                  '_id': {'shop': 9007199254740993}, 'name': 'bolt', 'owner': 'ann', 'stock': 10, 'weight': 1.5, 'photo': %s,
                  'size': {'box': {'a': 1, 'b': 2}, 'mm': 8, 'old': true}, 'serial': 9007199254740993, 'ratio': 2.0,
                  'blobs': [base64_decode('AQID'), 'first'], 'emptied': {'x': 1}, 'flattened': {'y': 1}, 'untouched': 1})""".formatted(TOKEN));
        String types = data.rows("SELECT field_types(parts) FROM parts");
        String untouched = data.rows("SELECT siblings(untouched), siblings(photo), siblings(size.mm) FROM parts");
        browser.open(site, "/data/parts");
        browser.click("[data-row] a");
        browser.press("Edit");

        data.edit("\"bolt\"", "bolt");
        browser.await(
                "the error",
                () -> !browser.find("dialog .field-error").getText().isEmpty());
        data.edit("bolt", "\"bolt\" 1");
        browser.find("dialog .cm-lintRange-error");
        data.edit("\"bolt\" 1", "\"bolt\"");
        data.edit("\"untouched\": 1", "\"untouched\": 9223372036854775808");
        browser.awaitText("does not fit into a 64-bit integer");
        data.edit("9223372036854775808", "1.0");
        browser.awaitText("integer becomes float");
        data.edit("\"untouched\": 1.0", "\"untouched\":1");
        browser.press("Format");
        data.edit("\"untouched\": 1", "\"untouched\": 1");
        data.edit("\"stock\": 10", "\"stock\": 1.5");
        browser.awaitText("stock is a counter and needs a whole number");
        data.edit("\"stock\": 1.5", "\"stock\": 13");
        data.edit("\"weight\": 1.5", "\"weight\": 2");
        data.edit("\"bolt\"", "\"nut\"");
        data.edit("\"a\": 1,", "");
        data.edit(",\n    \"old\": true", "");
        data.edit("\"serial\": 9007199254740993", "\"serial\": 9007199254740995");
        data.edit("\"ratio\": 2.0", "\"ratio\": 3.0");
        data.edit("\"first\"", "\"second\"");
        data.edit("\"x\": 1", "");
        data.edit("{\n    \"y\": 1\n  }", "null");
        site.execute("UPDATE parts APPLY stock INCREMENT BY 100 SET owner = 'bob', size.added = 1, name = 'screw'");
        browser.awaitText("overwrites a newer value");
        browser.assertAccessible();
        browser.screenshot("data-edit");

        browser.type(Keys.ESCAPE);
        browser.awaitText("Discard your changes?");
        browser.type(Keys.ESCAPE);
        browser.awaitNoText("Discard your changes?");
        data.submit("Save");
        assertThat(browser.script("""
                return document.querySelector('.toast').getBoundingClientRect().bottom <= document.querySelector('.data-pane > footer').getBoundingClientRect().top;
                """)).as("the toast leaves the buttons free").isEqualTo(true);

        assertThat(data.rows("SELECT parts.*, MISSING photo FROM parts"))
                .isEqualTo("[{'_id':{'shop':9007199254740993},'blobs':['AQID','second'],'emptied':{},'flattened':null,"
                        + "'name':'nut','owner':'bob','ratio':3.0,'serial':9007199254740995,"
                        + "'size':{'added':1,'box':{'b':2},'mm':8},'stock':13,'untouched':1,'weight':2.0}]");
        assertThat(data.rows("SELECT field_types(parts) FROM parts")).isEqualTo(types);
        assertThat(data.rows("SELECT siblings(untouched), siblings(photo), siblings(size.mm) FROM parts"))
                .isEqualTo(untouched);
        assertThat(data.rows("SELECT array_length(siblings(flattened)) AS n FROM parts"))
                .isEqualTo("[{'n':1}]");
    }

    @Test
    @Tag("long")
    void an_edit_inside_a_list_keeps_its_types_and_a_concurrent_move() {
        String checks = "COLLECTION checks (items LIST (n COUNTER))";
        site.execute(
                "INSERT INTO " + checks + " DOCUMENTS ({'_id': 1, 'items': [{'_id': 'a', 'text': 'valve', 'n': 1}]})");
        browser.open(site, "/data/checks?id=1");
        browser.press("Edit");
        data.edit("valve", "pump");
        data.edit("\"n\": 1", "\"n\": 3");
        site.execute("UPDATE " + checks + " SET items = array_append(items, {'_id': 'b'})");
        site.execute("UPDATE " + checks + " SET items = array_move(items, 'a', NULL)");
        data.submit("Save");

        assertThat(data.rows("SELECT items FROM " + checks))
                .isEqualTo("[{'items':[{'_id':'b'},{'_id':'a','n':3,'text':'pump'}]}]");
    }

    @Test
    void any_name_is_treated_as_plain_text() {
        String collection = "a.b/" + HOSTILE;
        String select = "SELECT * FROM `" + collection.replace("`", "``") + "`";
        String document = "{\"_id\":%1$s,%1$s:%1$s,%2$s:{\"\":1},\"__proto__\":{\"constructor\":2},\"a.b\":3}"
                .formatted(Site.json(HOSTILE), Site.json(collection));
        browser.open(site, "/data/none");

        browser.press("New collection");
        browser.fill("Collection", collection);
        data.edit("{\n  \n}", document);
        data.submit("Insert");
        data.awaitIds(HOSTILE);
        assertThat(site.execute(select)).containsExactly(Json.parse(document));

        browser.press("Edit");
        data.edit("\"\": 1", "\"\": 11");
        data.edit("\"constructor\": 2", "\"constructor\": 12, \"__proto__\": 14");
        data.edit("\"a.b\": 3", "\"a.b\": 13");
        data.submit("Save");
        assertThat(site.execute(select))
                .containsExactly(Json.parse(document.replace(":1}", ":11}")
                        .replace(":2}", ":12,\"__proto__\":14}")
                        .replace(":3}", ":13}")));

        browser.press(HOSTILE);
        browser.await(
                "the order by that field",
                () -> browser.find("[aria-sort]").getText().equals(HOSTILE));
        data.awaitIds(HOSTILE);
        browser.press("Insert");
        data.edit("{\n  \n}", document);
        browser.press("Insert");
        assertThat(browser.find("dialog [role=alert]").getText()).contains("Identifier conflict", "<script>");
        assertThat(browser.findAll("body img[src=x], body script, a[href^=javascript]"))
                .isEmpty();
    }

    @Test
    @Tag("long")
    void an_increment_whose_response_is_lost_counts_once() throws IOException {
        site.execute("INSERT INTO COLLECTION tallies (n COUNTER) DOCUMENTS ({'_id': 1, 'n': 10})");
        try (PrefixProxy proxy = new PrefixProxy(site)) {
            browser.open(proxy.site(), "/data/tallies?id=1");
            browser.press("Edit");
            data.edit("10", "13");
            proxy.loseResponseTo("INCREMENT");

            browser.press("Save");

            browser.awaitText("This may or may not have taken effect");
            browser.awaitText("is now 13");
            browser.press("Save");
            browser.awaitText("Saved 1 change");
            assertThat(data.rows("SELECT n FROM tallies")).isEqualTo("[{'n':13}]");
            browser.leavePage();
        }
    }

    @Test
    @Tag("long")
    void typed_text_outlasts_the_back_button_and_any_number_of_escapes() {
        browser.open(site, "/none");
        data.go("/data/drafts");
        browser.press("Insert");
        browser.find("dialog .cm-content:focus");
        browser.type("\"_id\": \"kept\"");

        browser.script("history.back()");
        browser.awaitText("Discard your changes?");
        browser.type(Keys.ESCAPE);
        browser.awaitNoText("Discard your changes?");
        for (int round = 0; round < 3; round++) {
            browser.type(Keys.ESCAPE);
            browser.awaitText("Discard your changes?");
            browser.type(Keys.ESCAPE);
            browser.awaitNoText("Discard your changes?");
        }

        data.submit("Insert");
        data.awaitIds("kept");
    }

    @Test
    @Tag("long")
    void the_back_button_withdraws_a_question() {
        site.execute("INSERT INTO spared DOCUMENTS ({'_id': 'only'})");
        browser.open(site, "/data/spared");
        browser.press("only");
        browser.press("Delete");
        browser.awaitText("This deletes only from spared");

        browser.driver().navigate().back();

        browser.awaitGone("dialog");
        assertThat(site.execute("SELECT * FROM spared")).hasSize(1);
    }

    @Test
    @Tag("long")
    void deleting_asks_first() {
        site.execute(
                "INSERT INTO old DOCUMENTS ([{'_id': 1}, {'_id': base64_decode('AQID')}, {'_id': '1'}, {'_id': [2]}])");
        browser.open(site, "/data/old?id=1");
        data.awaitIds("1", "AQID", "1", "[2]");
        assertThat(browser.findAll("[data-row] a .json-number")).hasSize(1);

        browser.press("Delete");
        data.submit("Cancel");
        assertThat(site.execute("SELECT * FROM old")).hasSize(4);
        browser.press("Delete");
        data.submit("Delete");
        data.awaitIds("AQID", "1", "[2]");
        browser.awaitGone(".data-pane");

        browser.press("Select AQID");
        browser.press("Select [2]");
        browser.press("Delete selected");
        browser.awaitText("Delete 2 documents?");
        data.submit("Delete");
        assertThat(data.rows("SELECT * FROM old")).isEqualTo("[{'_id':'1'}]");
    }

    @Test
    void a_selected_document_that_has_left_the_filter_is_not_deleted() {
        site.execute("INSERT INTO orders DOCUMENTS ({'_id': 1, 'state': 'done'}), ({'_id': 2, 'state': 'done'})");
        browser.open(site, "/data/orders?filter=" + DataView.encode("state = 'done'"));
        browser.press("Select the loaded documents");
        browser.press("Delete selected");
        browser.awaitText("Delete 2 documents?");

        site.execute("UPDATE orders SET state = 'open' WHERE _id = 2");
        data.submit("Delete");

        assertThat(data.rows("SELECT _id FROM orders")).isEqualTo("[{'_id':2}]");
    }

    @Test
    void one_of_several_concurrent_values_can_be_kept(@TempDir Path folder) {
        Site main = Site.of(site.process()); // only the main database has a TCP port
        DataView seats = new DataView(browser, main);
        try (OpenDatabase device = OpenDatabase.open(DatabaseOptions.peer(folder, "demo"))) {
            device.execute(
                            "INSERT INTO seats DOCUMENTS ({'_id': 1, 'guest': {'code': base64_decode('AQID')}, 'place': {'row': 7}})",
                            Value.Struct.EMPTY,
                            ExecuteOptions.STANDARD)
                    .close();
            main.execute(
                    "INSERT INTO seats DOCUMENTS ({'_id': 1, 'guest': {'code': 'text'}, 'place': 'aisle'}), ({'_id': 2})");
            browser.open(main, "/data/seats?conflicts=only");
            browser.awaitText("No document matches");
            device.sync().presentToken(DevelopmentTokenFile.ofThisProcess()::find);
            device.sync().start(List.of(), List.of(main.process().peerAddress()));
            seats.awaitIds("1");
        }
        browser.click("[data-row] a");
        browser.awaitText("This server");
        assertThat(browser.findAll(".data-values > li"))
                .hasSize(4)
                .allSatisfy(value -> assertThat(value.getText())
                        .containsPattern("\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d")
                        .doesNotContain("Author "));
        browser.assertAccessible();
        browser.screenshot("data-conflict");

        for (String field : List.of("guest.code", "place")) {
            browser.click(".data-conflict li:last-child > button");
            seats.submit("Keep this value");
            browser.await(
                    "the end of the conflict in " + field,
                    () -> browser.findAll(".data-conflict h3 code").stream()
                            .noneMatch(name -> name.getText().equals(field)));
        }

        browser.awaitText("No document matches");
        assertThat(seats.rows("SELECT guest, type(guest.code) AS type, place FROM seats WHERE _id = 1"))
                .isEqualTo("[{'guest':{'code':'AQID'},'place':{'row':7},'type':'binary'}]");
        main.execute("DELETE FROM seats");
    }
}
