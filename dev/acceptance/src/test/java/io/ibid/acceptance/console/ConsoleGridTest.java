package io.ibid.acceptance.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;
import org.openqa.selenium.Rectangle;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.interactions.Actions;

/** The grid of the Data view: its cells are edited in place, and its columns resized and hidden. */
@InBrowser
class ConsoleGridTest {
    private static final String EDITOR = ".data-cell-editor";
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

    private Actions person() {
        return new Actions(browser.driver());
    }

    private void keys(CharSequence... keys) {
        person().sendKeys(keys).perform();
    }

    /** Opens the editor of the focused cell, and replaces its text. */
    private void replace(String text) {
        keys(Keys.ENTER);
        browser.find(EDITOR + " textarea:focus");
        retype(text);
    }

    private void retype(String text) {
        browser.type(Keys.chord(Keys.CONTROL, "a"), text);
    }

    private void closeWith(Keys key) {
        keys(key);
        browser.awaitGone(EDITOR);
    }

    private List<String> headers() {
        return browser.findAll(".data-grid thead th").stream()
                .map(header -> header.getDomProperty("textContent").strip())
                .toList();
    }

    @Test
    void a_phone_shows_the_title_beside_a_generated_id() {
        site.execute("""
                INSERT INTO tasks DOCUMENTS
                  ({'assignee': 'Ann', 'createdAt': '2031-05-17T08:00:00Z', 'done': true, 'title': 'Count the trolleys'}),
                  ({'assignee': 'Bob', 'createdAt': '2031-05-17T09:30:00Z', 'done': false, 'title': 'Order milk'})""");
        browser.open(site, "/data/tasks");
        browser.awaitText("Order milk");

        assertThat(headers()).containsExactly("_id", "title", "assignee", "createdAt", "done");
        assertThat(browser.find(".json-false").getCssValue("color"))
                .isNotEqualTo(browser.find(".json-boolean:not(.json-false)").getCssValue("color"));
        browser.screenshot("grid-tasks");
        browser.resize(390, 800);
        Rectangle title = data.cell(0, "title").getRect();
        assertThat(title.x + title.width).isLessThanOrEqualTo(390);
        browser.screenshot("grid-tasks-narrow");
    }

    @Test
    void edited_cells_keep_their_types() {
        site.execute("""
                INSERT INTO COLLECTION parts (count COUNTER, file ATTACHMENT, map MAP (photo ATTACHMENT), register REGISTER) DOCUMENTS
                  ({'_id': 1, 'big': 9007199254740993, 'blob': base64_decode('AQID'), 'count': 10, 'done': false, 'file': %s,
                    'float': 2.0, 'map': {'n': 1, 'photo': %<s}, 'register': {'a': 1.0, 'key': base64_decode('AQID')}, 'text': 'old'}),
                  ({'_id': 2})""".formatted(TOKEN));
        String types = data.rows("SELECT field_types(parts) FROM parts WHERE _id = 1");
        String attachments = data.rows("SELECT siblings(file), siblings(map.photo) FROM parts");
        browser.open(site, "/data/parts");
        data.cell(0, "text").click();

        replace("discarded");
        closeWith(Keys.ESCAPE);
        keys("4");
        assertThat(browser.findAll(EDITOR)).as("the editor after a stray key").isEmpty();
        replace("42");
        closeWith(Keys.TAB);
        replace("many" + Keys.ENTER);
        browser.awaitText("big needs a number");
        retype("9223372036854775808" + Keys.ENTER);
        browser.awaitText("does not fit into a 64-bit integer");
        browser.assertAccessible();
        browser.screenshot("grid-edit");
        retype("9223372036854775807");
        closeWith(Keys.TAB);
        replace("BAUG");
        closeWith(Keys.TAB);
        replace("13");
        site.execute("UPDATE parts APPLY count INCREMENT BY 100 WHERE _id = 1");
        browser.awaitText("Meanwhile it is 110");
        closeWith(Keys.TAB);
        replace("yes" + Keys.ENTER);
        browser.awaitText("done needs true or false");
        retype("true");
        closeWith(Keys.TAB);
        keys("x", Keys.ARROW_RIGHT); // an attachment has no editor
        replace("3");
        closeWith(Keys.TAB);
        keys(Keys.F2);
        String map = browser.find(EDITOR + " textarea").getDomProperty("value");
        retype(map.replace("\"n\": 1", "\"n\": 2").replace("\n", ""));
        closeWith(Keys.TAB);
        replace("{\"a\": \"2\"}" + Keys.ENTER);
        browser.awaitText("register.a needs a number");
        retype("{\"a\": 2, \"key\": \"BAUG\"}");
        closeWith(Keys.ENTER);
        keys(Keys.ARROW_DOWN, Keys.HOME, Keys.ARROW_RIGHT.toString().repeat(2));
        replace("007");
        closeWith(Keys.ENTER);
        keys(Keys.HOME, Keys.ARROW_RIGHT.toString().repeat(5));
        replace("7");
        closeWith(Keys.ENTER);
        site.execute("UPDATE COLLECTION parts (count COUNTER) APPLY count INCREMENT BY 1 WHERE _id = 2");
        keys(Keys.ARROW_RIGHT.toString().repeat(3)); // which scrolls the cell into view
        person().doubleClick(data.cell(1, "float")).perform();
        browser.find(EDITOR + " textarea:focus");
        keys("5");
        browser.click("h1"); // a click elsewhere saves
        browser.awaitGone(EDITOR);

        assertThat(data.rows("SELECT parts.*, MISSING file, map.n AS map FROM parts ORDER BY _id"))
                .isEqualTo(
                        "[{'_id':1,'big':9223372036854775807,'blob':'BAUG','count':13,'done':true,'float':3.0,"
                                + "'map':2,'register':{'a':2.0,'key':'BAUG'},'text':'42'},{'_id':2,'count':8,'float':5.0,'text':'007'}]");
        assertThat(data.rows("SELECT field_types(parts) FROM parts WHERE _id = 1"))
                .isEqualTo(types);
        assertThat(data.rows("SELECT siblings(file), siblings(map.photo) FROM parts"))
                .isEqualTo(attachments);

        browser.resize(390, 800);
        data.cell(1, "float").sendKeys(Keys.END);
        replace("too late");
        browser.screenshot("grid-edit-narrow");
        site.execute("DELETE FROM parts WHERE _id = 2");
        browser.awaitText("The change of register was not saved.");

        browser.open(site.withNewKey("watcher", "read"), "/data/parts");
        data.cell(0, "big").click();
        keys("1", Keys.ENTER);
        browser.find(".data-pane");
        assertThat(browser.findAll(EDITOR)).isEmpty();
    }

    @Test
    void a_whole_price_takes_a_fraction() {
        site.execute("INSERT INTO prices DOCUMENTS ({'_id': 1, 'price': 2})");
        browser.open(site, "/data/prices");
        data.cell(0, "price").click();

        replace("2.49");
        closeWith(Keys.ENTER);

        assertThat(data.rows("SELECT price FROM prices")).isEqualTo("[{'price':2.49}]");
    }

    @Test
    void the_browser_asks_before_it_drops_the_edit_of_a_cell() {
        String isReloadAllowed = "return dispatchEvent(new Event('beforeunload', { cancelable: true }))";
        site.execute("INSERT INTO memos DOCUMENTS ({'_id': 1, 'text': 'old'})");
        browser.open(site, "/data/memos");
        data.cell(0, "text").click();

        replace("new");
        assertThat(browser.script(isReloadAllowed)).isEqualTo(false);
        closeWith(Keys.ESCAPE);
        assertThat(browser.script(isReloadAllowed)).isEqualTo(true);
    }

    @Test
    @Tag("long")
    void the_grid_remembers_the_layout_of_its_columns() {
        String id = "warehouse-north/aisle-17/shelf-4/2031-05-17T08:00:00Z/item-";
        data.insert(
                "stock",
                0,
                30,
                i -> "{\"_id\":\"%s%d\",\"area\":%d,\"name\":\"part %<d\",\"note\":\"%s\"}"
                        .formatted(id, i, i * 7, "long ".repeat(20)));
        browser.open(site, "/data/stock");
        browser.resize(1600, 800); // the drag must stay in the window, whatever the fonts are
        WebElement firstId = data.cell(0, "_id");
        assertThat(firstId.getDomAttribute("title")).isEqualTo(id + 0);
        assertThat(firstId.getDomProperty("scrollWidth")).isEqualTo(firstId.getDomProperty("clientWidth"));
        assertThat(data.cell(0, "note").getDomAttribute("title")).isEqualTo("long ".repeat(20));

        int width = data.cell(0, "area").getRect().width;
        WebElement edge = browser.find("[aria-label='Width of area']");
        person().dragAndDropBy(edge, 100, 0).perform();
        browser.await("the dragged width", () -> data.cell(0, "area").getRect().width == width + 100);
        edge.sendKeys(Keys.ARROW_LEFT);
        browser.press("Columns");
        browser.click("[role=menuitemcheckbox]:last-child");
        browser.awaitText("1 hidden");
        browser.assertAccessible();
        browser.screenshot("grid-columns");

        browser.driver().navigate().refresh();
        assertThat(data.cell(0, "area").getRect().width).isEqualTo(width + 76);
        assertThat(headers()).containsExactly("_id", "name", "area");
        browser.resize(390, 800);
        browser.press("Columns 1 hidden");
        browser.screenshot("grid-columns-narrow");
        browser.press("Reset the columns");
        browser.await("all columns", () -> headers().contains("note"));
        assertThat(data.cell(0, "area").getRect().width).isEqualTo(width);
        assertThat(browser.script("return document.documentElement.scrollWidth"))
                .isEqualTo(390L);
    }
}
