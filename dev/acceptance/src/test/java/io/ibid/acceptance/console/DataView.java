package io.ibid.acceptance.console;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.openqa.selenium.WebElement;

/** Helpers for the tests of the Data view. */
record DataView(ConsoleBrowser browser, Site site) {
    static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** Inserts a document, given as JSON, for each number of the range. */
    void insert(String collection, int from, int to, IntFunction<String> document) {
        String documents = IntStream.range(from, to).mapToObj(document).collect(Collectors.joining(","));
        site.execute("INSERT INTO " + collection + " DOCUMENTS (:all)", "{\"all\":[" + documents + "]}");
    }

    /** The rows of a statement as JSON, with apostrophes for quotes. */
    String rows(String statement) {
        return Json.write(new Value.Array(site.execute(statement))).replace('"', '\'');
    }

    /** Goes to an address without loading the page again. */
    void go(String view) {
        browser.script("location.hash = arguments[0]", view);
    }

    /** The ids of the rows that the page holds, as it shows them. */
    List<?> ids() {
        return (List<?>) browser.script(
                "return [...document.querySelectorAll('[data-row]')].map((row) => row.querySelector('a').textContent)");
    }

    void awaitIds(String... ids) {
        browser.await("the rows " + List.of(ids), () -> ids().equals(List.of(ids)));
    }

    /** The id of the row right below the table's header; null while there is none. */
    String topId() {
        return (String) browser.script("""
                const header = document.querySelector('.data-grid thead th')?.getBoundingClientRect();
                return header && document.elementFromPoint(header.left + 2, header.bottom + 8)?.closest('[data-row]')?.querySelector('a').textContent;
                """);
    }

    void awaitTop(String id) {
        browser.await("the top row " + id, () -> id.equals(topId()));
    }

    /** Scrolls by whole rows, as soon as the page holds enough of them. */
    void scrollBy(int rows) {
        browser.await("room to scroll by " + rows, () -> browser.script("""
                const scroller = document.querySelector('.data-rows');
                const target = scroller.scrollTop + arguments[0] * document.querySelector('[data-row]').offsetHeight;
                const fits = target >= 0 && target <= scroller.scrollHeight - scroller.clientHeight;
                if (fits) scroller.scrollTop = target;
                return fits;
                """, rows));
    }

    /** Replaces a part of the editor's text. */
    void edit(String before, String after) {
        browser.script("""
                const [content, before, after] = arguments;
                const view = (await load('@codemirror/view')).EditorView.findFromDOM(content);
                const from = view.state.doc.toString().indexOf(before);
                if (from < 0) throw new Error(`The editor does not have ${before}: ${view.state.doc}`);
                view.dispatch({ changes: { from, to: from + before.length, insert: after } });
                """, browser.find("dialog .cm-content"), before, after);
    }

    /** The cell of a field in the grid's row with this index. */
    WebElement cell(int row, String field) {
        return browser.await("the cell " + field, () -> (WebElement) browser.script("""
                const column = [...document.querySelectorAll('.data-grid thead th')].find((header) => header.textContent.trim() === arguments[1]);
                return document.querySelectorAll('[data-row]')[arguments[0]]?.cells[column?.cellIndex];
                """, row, field));
    }

    /** Presses the button of a dialog, and waits until the dialog has closed. */
    void submit(String button) {
        browser.find("dialog[open]");
        browser.press(button);
        browser.awaitGone("dialog");
    }
}
