package io.ibid.acceptance.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.processes.Child;
import io.ibid.core.value.Value;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** An operator repairs things in the console: a mistaken statement, a restored server, and a failing login provider. */
@InBrowser
class ConsoleRecoveryTest {
    private static final String ANY_PORT = "127.0.0.1:0";

    @TempDir
    private Path folder;

    private Child serveWithArchive() {
        return Site.start(
                folder,
                "serve",
                "--http",
                ANY_PORT,
                "--peer",
                ANY_PORT,
                "--archive",
                folder.resolve("archive").toString());
    }

    @Test
    void without_an_archive_the_page_says_what_an_undo_needs(ConsoleBrowser browser, Site site) {
        browser.open(site, "/admin/undo");
        browser.awaitText("Start the server with --archive");
    }

    @Test
    @Tag("long")
    void an_admin_undoes_a_mistaken_deletion(ConsoleBrowser browser) {
        try (Child process = serveWithArchive()) {
            Site site = Site.of(process);
            DataView data = new DataView(browser, site);
            data.insert("orders", 0, 12, i -> "{\"_id\":%d,\"dish\":\"soup\",\"table\":%<d}".formatted(i));
            site.execute("UPDATE orders SET dish = 'tea' WHERE _id = 0");
            browser.open(site, "/data/orders");
            browser.press("Select the loaded documents");
            browser.press("Delete selected");
            browser.awaitText("An administrator can take it back");
            data.submit("Delete");

            browser.press("Admin");
            browser.press("Undo");
            browser.press("Find commits"); // while the page's own search runs
            browser.awaitText("The archive begins at");
            browser.assertAccessible();
            browser.screenshot("undo-commits");
            browser.click("tbody tr:first-child a.button");
            browser.awaitText("orders: 12 restored");
            browser.assertAccessible();
            browser.screenshot("undo-preview");
            assertThat(site.execute("SELECT * FROM orders")).isEmpty();
            browser.press("Apply the undo");
            data.submit("Undo");

            browser.awaitText("Undone in 12 documents");
            browser.resize(390, 800);
            browser.screenshot("undo-narrow");
            assertThat(data.rows("SELECT dish, COUNT(*) AS n FROM orders GROUP BY dish ORDER BY dish"))
                    .isEqualTo("[{'dish':'soup','n':11},{'dish':'tea','n':1}]");

            browser.resize(1280, 800);
            browser.open(site, "/admin/audit");
            browser.awaitText("complete true");
            assertThat(browser.text()).doesNotContain("[object");
            browser.leavePage();
        }
    }

    @Test
    @Tag("long")
    void the_result_of_an_update_leads_to_its_undo(ConsoleBrowser browser) {
        try (Child process = serveWithArchive()) {
            Site site = Site.of(process);
            site.execute("INSERT INTO orders DOCUMENTS ({'_id': 1, 'dish': 'soup'})");
            browser.open(site, "/query");
            browser.find(".cm-content").sendKeys("UPDATE orders SET dish = 0", Keys.chord(Keys.CONTROL, Keys.ENTER));
            browser.press("Run it");

            browser.press("Preview an undo");

            browser.awaitText("orders: 1 reverted");
            browser.leavePage();
        }
    }

    @Test
    @Tag("long")
    void a_held_restore_shows_what_its_release_brings_back(ConsoleBrowser browser) throws Exception {
        String backup = folder.resolve("monday.backup").toString();
        try (Child process = Site.start(folder, "serve", "--http", ANY_PORT, "--peer", ANY_PORT)) {
            Site site = Site.of(process);
            site.withNewKey("till", "write");
            // The collection stays empty, so the webhook is never called.
            site.call("POST", "api/v5/feeds", """
                    {"name": "fleet", "collection": "cars", "sink": {"type": "webhook", "url": "%shook"}}""".formatted(site.url()));
            assertThat(Child.run(folder, "backup", backup, "--url", site.url().toString(), "--api-key", site.key())
                            .code())
                    .isZero();
        }
        Path restored = folder.resolve("restored");
        Child.Ended restore = Child.run(
                folder, "restore", backup, "--data", restored.resolve("data").toString());
        assertThat(restore.code()).as(restore.err()).isZero();

        try (Child process = Site.start(restored, "serve", "--http", ANY_PORT, "--peer", ANY_PORT)) {
            Site site = Site.of(process);
            browser.open(site, "/data");
            browser.press("Review and release it");
            assertThat(browser.find("tbody").getText()).contains("fleet", "till", "Every login");
            browser.assertAccessible();
            browser.screenshot("hold");

            browser.press("Release all");
            new DataView(browser, site).submit("Release");

            browser.awaitGone(".banner");
            assertThat(site.call("GET", "api/v5/auth/hold", "").get("isHeld")).isEqualTo(Value.FALSE);
            browser.leavePage();
        }
    }

    @Test
    @Tag("long")
    void a_failing_provider_is_named_by_the_console_and_by_doctor(ConsoleBrowser browser, Site shared)
            throws Exception {
        Site site = shared.createDatabase("failing");
        // The server itself stands in for a webhook that responds with nonsense.
        site.call(
                "POST", "api/v5/auth/providers", """
                {"type": "webhook", "name": "staff", "url": "%shealth"}""".formatted(shared.process().url()));
        String url = site.url().toString();
        try (Child ignored = Site.start(
                folder,
                "peer",
                "--http",
                ANY_PORT,
                "--database",
                "failing",
                "--connect",
                url,
                "--login",
                "staff:token")) {
            browser.open(site, "/admin/providers");

            browser.awaitText("Logins with the provider staff fail");

            browser.screenshot("providers-failing");
            browser.open(site, "/mesh");
            browser.press("1 finding");
            browser.awaitText("Logins with the provider staff fail");
            browser.screenshot("doctor-provider");
            assertThat(Child.run(folder, "doctor", "--url", url, "--api-key", site.key())
                            .out())
                    .contains("provider_failing");
        }
    }
}
