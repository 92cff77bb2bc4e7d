package io.ibid.acceptance.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files in the Data view: attachments, import and export. */
@InBrowser
class ConsoleFilesTest {
    /** One transparent pixel. */
    private static final String GIF = "R0lGODlhAQABAIAAAAAAAAAAACH5BAEAAAAALAAAAAABAAEAAAICRAEAOw==";

    @TempDir
    Path folder;

    private ConsoleBrowser browser;
    private Site site;
    private DataView data;

    @BeforeEach
    void start(ConsoleBrowser browser, Site site) {
        this.browser = browser;
        this.site = site;
        data = new DataView(browser, site);
    }

    private void chooseFile(Path file) {
        browser.find("dialog input[type=file]").sendKeys(file.toString());
    }

    private void attach(String field, Path file) {
        browser.press("Attach a file");
        browser.fill("Field", field);
        chooseFile(file);
        data.submit("Attach");
    }

    @Test
    void a_preview_renders_images_but_no_markup() throws IOException {
        String page = "<html><script>alert(1)</script></html>";
        String drawing = "<svg xmlns='http://www.w3.org/2000/svg' onload='alert(2)'/>";
        site.execute("INSERT INTO notes DOCUMENTS ({'_id': 'n'})");
        browser.open(site, "/data/notes?id=n");

        attach(
                "image",
                Files.write(folder.resolve("pixel.gif"), Base64.getDecoder().decode(GIF)));
        attach("page", Files.writeString(folder.resolve("page.html"), page));
        attach("drawing", Files.writeString(folder.resolve("drawing.png"), drawing));

        browser.awaitText(page);
        browser.awaitText(drawing);
        browser.await(
                "the image",
                () -> "1".equals(browser.find(".data-attachment img").getDomProperty("naturalWidth")));
        assertThat(browser.findAll(".data-attachment :is(img, iframe, object, embed, script)"))
                .hasSize(1);
        assertThat(data.rows("SELECT DISTINCT ARRAY t.type FOR t IN field_types(notes) END AS types FROM notes"))
                .isEqualTo("[{'types':['ATTACHMENT','ATTACHMENT','ATTACHMENT']}]");
        browser.press("Download page.html");
        assertThat(browser.awaitDownload("page\\.html")).hasContent(page);
        browser.assertAccessible();
    }

    @Test
    @Tag("long")
    void an_import_takes_its_ids_from_a_column() throws IOException {
        browser.open(site.createDatabase("stock"), "/data");
        browser.press("Import a file");

        chooseFile(Files.writeString(folder.resolve("stock.csv"), "sku,count,due\na1,2,02.11.2026\nb2,3,\n"));
        browser.awaitText("so ids will be generated");
        browser.fill("Take each id from the column or field --id", "sku");
        browser.awaitText("ids from sku");
        browser.fill("Columns of dates --dates", "due:dmy");
        browser.awaitText("2026-11-02");
        browser.press("Import");
        browser.awaitText("imported 2 documents into stock");
        data.submit("Done");
        data.awaitIds("a1", "b2");
    }

    @Test
    void an_imported_csv_table_keeps_its_values_in_an_export() throws IOException {
        browser.open(site.createDatabase("no-collections"), "/data");
        browser.press("Import a file");

        chooseFile(Files.writeString(folder.resolve("prices.csv"), "_id,price\n1,2\n2,3,4\n"));
        assertThat(browser.find("dialog [role=alert]").getText()).contains("prices.csv", "line 3");
        chooseFile(Files.writeString(
                folder.resolve("better.csv"), "_id;price;note\n1;2,5;=1+1\n2;9007199254740993;é\n3;0;x\n"));
        browser.awaitText("would import 3 documents");
        browser.assertAccessible();
        browser.screenshot("data-import");
        browser.press("Import");
        browser.awaitText("imported 3 documents into prices");
        data.submit("Done");
        data.awaitIds("1", "2", "3");

        data.go("/data/prices?filter=" + DataView.encode("price > 0"));
        data.awaitIds("1", "2");
        browser.press("Export");
        browser.choose("Format", "CSV");
        browser.press("Export");
        assertThat(Files.readString(browser.awaitDownload("prices\\.csv")))
                .isEqualTo("\uFEFF_id,note,price\r\n1,'=1+1,2.5\r\n2,é,9007199254740993\r\n");
        browser.awaitText("Exported prices.csv");
    }
}
