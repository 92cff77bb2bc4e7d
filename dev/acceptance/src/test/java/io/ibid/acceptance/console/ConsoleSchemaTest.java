package io.ibid.acceptance.console;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/** The editors of the Data view under the server's schema. */
@InBrowser
class ConsoleSchemaTest {
    private static final String UNDECLARED = "/*+ {\"#undeclared\": true} */ ";
    private static final String SCHEMA = """
            COLLECTION jobs (
              status STRING REQUIRED CHECK (status IN ('open', 'done')), price NUMBER, visits COUNTER, spot REGISTER (x INTEGER),
              items LIST (text STRING REQUIRED, n COUNTER, code BINARY), tags LIST OF STRING)""";

    private ConsoleBrowser browser;
    private Site site;
    private DataView data;

    @BeforeEach
    void start(ConsoleBrowser browser, Site site) {
        this.browser = browser;
        this.site = site;
        data = new DataView(browser, site);
        site.execute("ALTER SYSTEM SET schema = :schema", "{\"schema\":" + Site.json(SCHEMA) + "}");
    }

    private void openEditor(int id) {
        browser.open(site, "/data/jobs?id=" + id);
        browser.press("Edit");
    }

    private void assertRefused(String before, String after, String problem) {
        data.edit(before, after);
        browser.press("Save");
        browser.awaitText(problem);
        assertThat(browser.text()).doesNotContain("UPDATE");
        data.edit(after, before);
    }

    private String job(int id) {
        return data.rows("SELECT * FROM jobs WHERE _id = " + id);
    }

    @Test
    void the_server_refuses_an_edit_that_breaks_the_schema() {
        site.execute("INSERT INTO jobs DOCUMENTS ({'_id': 1, 'status': 'open', 'price': 2})");
        openEditor(1);

        assertRefused("\"open\"", "\"dnoe\"", "status fails CHECK");
        assertRefused("\"status\": \"open\"", "\"tags\": []", "status is REQUIRED, and cannot be removed");
        assertRefused("\"price\": 2", "\"price\": \"2\"", "price must be a NUMBER");
        assertRefused("\"price\": 2", "\"price\": 2, \"prize\": 3", "prize is not declared in jobs");

        assertThat(job(1)).isEqualTo("[{'_id':1,'price':2,'status':'open'}]");
    }

    @Test
    void a_new_value_gets_its_declared_type() {
        site.execute("INSERT INTO jobs DOCUMENTS ({'_id': 2, 'status': 'open'})");
        openEditor(2);

        data.edit("\"open\"", "\"open\", \"visits\": 3, \"spot\": {\"x\": 1}, \"tags\": [\"roof\"]");
        data.submit("Save");

        assertThat(job(2)).isEqualTo("[{'_id':2,'spot':{'x':1},'status':'open','tags':['roof'],'visits':3}]");
        assertThat(data.rows("SELECT field_types(jobs) AS types FROM jobs WHERE _id = 2"))
                .contains("{'path':['visits'],'type':'COUNTER'}");
    }

    @Test
    void a_list_is_edited_as_an_array() {
        site.execute("""
                INSERT INTO jobs DOCUMENTS ({'_id': 3, 'status': 'open', 'tags': [],
                  'items': [{'_id': 'a', 'text': 'valve', 'n': 1, 'code': base64_decode('AQID')}, {'_id': 'b', 'text': 'hose'}]})""");
        site.execute("UPDATE jobs SET items = array_move(items, 'a', NULL) WHERE _id = 3");
        openEditor(3);
        assertThat(browser.find("dialog .cm-content").getText())
                .containsSubsequence("hose", "valve", "\"tags\": []")
                .doesNotContain("\"at\"");
        assertRefused("\"hose\"", "707", "must be a STRING");

        site.execute(
                "UPDATE jobs SET items = array_append(array_update(items, 'a', {'n': 5}), {'_id': 'c', 'text': 'new'}) WHERE _id = 3");
        data.edit("valve", "pump");
        data.edit("\"n\": 1", "\"n\": 3");
        data.edit("[]", "[\"roof\"]");
        data.edit("open", "done");
        browser.awaitText("keeps newer edits");
        browser.screenshot("data-list-edit");
        data.submit("Save");
        browser.screenshot("data-list");

        assertThat(job(3))
                .isEqualTo("[{'_id':3,'items':[{'_id':'b','text':'hose'},{'_id':'a','code':'AQID','n':3,'text':'pump'},"
                        + "{'_id':'c','text':'new'}],'status':'done','tags':['roof']}]");
    }

    @Test
    void the_filter_sees_a_list_as_an_array() {
        site.execute("""
                INSERT INTO jobs DOCUMENTS ({'_id': 'listed', 'status': 'open', 'tags': ['attic']}),
                  ({'_id': 'skipped', 'status': 'open', 'tags': ['cellar']})""");

        browser.open(site, "/data/jobs?sort=tags&filter=" + DataView.encode("array_contains(tags, 'attic')"));

        browser.awaitText("listed");
        assertThat(browser.text()).doesNotContain("skipped");
        assertThat(browser.find("th[aria-sort]").getText()).contains("_id");
    }

    @Test
    void a_document_that_does_not_fit_the_schema_can_be_repaired() {
        site.execute(UNDECLARED
                + "INSERT INTO jobs DOCUMENTS ({'_id': 4, 'stauts': 'open', 'price': {'a': 1}, 'tags': ['x']})");
        openEditor(4);

        data.edit("stauts", "status");
        data.edit("\"price\": {\n    \"a\": 1\n  },", "");
        data.edit("\"x\"", "\"y\"");
        data.submit("Save");

        assertThat(job(4)).isEqualTo("[{'_id':4,'status':'open','tags':['y']}]");
        assertThat(data.rows("SELECT " + UNDECLARED + "stauts, price FROM jobs WHERE _id = 4"))
                .isEqualTo("[{}]");
    }

    @Test
    @Tag("long")
    void a_cell_obeys_the_schema() {
        site.execute("INSERT INTO jobs DOCUMENTS ({'_id': 5, 'status': 'open'})");
        browser.open(site, "/data/jobs?filter=" + DataView.encode("_id = 5"));
        data.cell(0, "status").sendKeys(Keys.ENTER);
        browser.find(".data-cell-editor textarea:focus");

        browser.type("dnoe", Keys.ENTER);

        browser.awaitText("status fails CHECK");
        browser.screenshot("grid-check");
        browser.type(Keys.ESCAPE);
        assertThat(job(5)).isEqualTo("[{'_id':5,'status':'open'}]");
    }
}
