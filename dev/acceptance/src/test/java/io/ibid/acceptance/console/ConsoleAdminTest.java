package io.ibid.acceptance.console;

import static io.ibid.acceptance.console.ConsoleBrowser.HOSTILE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.processes.Child;
import io.ibid.core.value.Json;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@InBrowser
class ConsoleAdminTest {
    @Test
    @Tag("long")
    void an_admin_manages_databases(ConsoleBrowser browser, Site site) {
        browser.open(site, "/admin/databases");
        browser.press("New database");
        browser.fill("Id", HOSTILE);
        browser.press("Create database");
        assertThat(browser.find("dialog [role=alert]").getText()).contains("<img src=x");
        browser.fill("Id", "short-lived");
        browser.press("Create database");

        browser.press("Open short-lived");
        browser.awaitText("Connect an app");
        browser.press("Database short-lived");
        browser.press("Manage databases");
        browser.press("Drop short-lived");
        assertThat(browser.find("dialog [type=submit]").isEnabled()).isFalse();
        browser.fill("Type short-lived to confirm", "short-lived");
        browser.assertAccessible();
        browser.press("Drop database");

        browser.find("[aria-label='Database demo']");
        assertThat(get(site, "api/v5/databases")).doesNotContain("short-lived");
    }

    @Test
    void a_new_key_is_valid_until_its_revocation_is_confirmed(ConsoleBrowser browser, Site site) {
        browser.open(site, "/admin/keys");
        browser.press("New key");
        browser.fill("Name", "till");
        browser.choose("Role", "write");
        browser.press("Restrict it to some documents");
        browser.assertAccessible();
        browser.press("Create key");
        Site till =
                new Site(site.process(), site.url(), browser.find("dialog pre").getText());
        browser.press("Done");
        browser.awaitNoText(till.key());
        assertThat(get(till, "api/v5/whoami")).contains("\"role\":\"write\"", "\"isRestricted\":true");

        browser.press("Revoke till");
        browser.press("Cancel");
        assertThat(status(till, "api/v5/whoami")).isEqualTo(200);
        browser.press("Revoke till");
        browser.press("Revoke key");

        browser.awaitText("Revoked the key till");
        assertThat(status(till, "api/v5/whoami")).isEqualTo(401);
    }

    @Test
    @Tag("long")
    void revoking_the_key_in_use_signs_out(ConsoleBrowser browser, Site site) {
        browser.open(site.withNewKey("own", "admin"), "/admin/keys");

        browser.press("Revoke own");
        browser.awaitText("You are signed in with it");
        browser.press("Revoke key");

        browser.awaitText("Sign in to Ibid");
    }

    @Test
    @Tag("long")
    void an_admin_revokes_the_logins_of_a_user_or_a_device(ConsoleBrowser browser, Site site) {
        site.acceptToken("token");
        browser.open(site, "/admin/providers");
        browser.awaitText("Development logins");

        browser.press("Revocations");
        browser.press("Revoke logins");
        browser.fill("User id", HOSTILE);
        browser.fill("Reason", HOSTILE);
        browser.press("Revoke");

        browser.awaitText("userID = :user");
        assertThat(browser.find("tbody").getText()).contains(HOSTILE);
        assertThat(get(site, "api/v5/auth/revocations")).contains("\"user\":" + Site.json(HOSTILE));
        browser.awaitText("matches no device");

        browser.press("Revoke logins");
        browser.press("One device");
        browser.fill("Peer key", "pkA" + "g".repeat(43));
        browser.assertAccessible();
        browser.press("Revoke");
        browser.awaitText("peerKey = :peerKey");
    }

    @Test
    @Tag("long")
    void a_users_sets_and_the_rule_for_a_document_are_shown(ConsoleBrowser browser, Site shared) {
        Site site = shared.createDatabase("teams");
        // Nobody logs in, so the issuer is never called.
        site.call("POST", "api/v5/auth/providers", """
                {"name": "sso", "type": "oidc", "issuer": "%s", "audience": "a", "permissions": {
                  "sets": [{"name": "mine", "query": "SELECT job FROM members WHERE who = :user"}],
                  "read": {"queriesByCollection": {"jobs": ["_id == 'public'", "_id IN {{mine}}"]}}}}
                """.formatted(site.url()));
        site.execute(
                "INSERT INTO members DOCUMENTS ({'who': :text, 'job': :text}), ({'who': :text})",
                "{\"text\":" + Site.json(HOSTILE) + "}");
        browser.open(site, "/admin/permissions");
        browser.fill("User id", HOSTILE);
        browser.fill("Collection", "jobs");
        browser.fill("Document id", "{job");
        browser.press("Check");
        browser.awaitText("the parameter id is invalid");
        browser.fill("Document id", HOSTILE);
        browser.press("Check");

        browser.awaitText("The rule _id IN {{mine}} holds.");
        assertThat(browser.text()).contains("May read", "May not write", "1 skipped", Site.json(HOSTILE));
        browser.assertAccessible();
        browser.screenshot("permissions");

        site.execute("DELETE FROM members WHERE true");
        browser.press("Check");
        browser.awaitText("May not read");
    }

    @Test
    @Tag("long")
    void an_admin_manages_an_index_with_hostile_names(ConsoleBrowser browser, Site site) {
        browser.open(site, "/admin/indexes");
        browser.press("New index");
        browser.fill("Collection", "cars");
        browser.fill("Field 1", "engine.fuel");
        browser.press("Add a field");
        browser.fill("Field 2", HOSTILE);
        browser.choose("Order of field 2", "Descending");
        browser.fill("Name", "<b>`x`");
        browser.assertAccessible();
        browser.press("Create index");

        browser.awaitText("engine.fuel, " + HOSTILE + " DESC");
        assertThat(Json.write(site.execute("SELECT fields FROM system:indexes").getFirst()))
                .contains("[\"engine\",\"fuel\"]", Site.json(HOSTILE));
        browser.press("Drop <b>`x`");
        browser.press("Drop index");

        browser.awaitText("No indexes yet");
        assertThat(site.execute("SELECT * FROM system:indexes")).isEmpty();
    }

    @Test
    void each_kind_of_inverted_index_can_be_managed(ConsoleBrowser browser, Site site) {
        browser.open(site, "/admin/indexes");
        for (String kind : List.of("Full-text", "Array")) {
            browser.press("New index");
            browser.fill("Collection", "cars");
            browser.choose("Kind", kind);
            browser.fill("Field 1", "tags");
            browser.fill("Name", "tagged");
            browser.press("Create index");
            browser.awaitGone("dialog");

            assertThat(browser.find("tbody tr").getText()).contains("tagged", kind, "tags");
            browser.press("Drop tagged");
            browser.press("Drop index");
            browser.awaitText("No indexes yet");
        }
    }

    @Test
    void a_changed_setting_holds_until_it_is_reset(ConsoleBrowser browser, Site site) {
        String name = "dql_slow_request_warn_seconds";
        browser.open(site, "/admin/settings");
        browser.press("All");
        browser.awaitText(String.valueOf(Long.MAX_VALUE));
        browser.screenshot("settings");
        browser.resize(390, 800);
        browser.screenshot("settings-narrow");
        assertThat(
                        browser.script(
                                "const box = document.querySelector('.admin-settings'); return box.scrollWidth <= box.clientWidth"))
                .as("the values are in sight")
                .isEqualTo(true);
        browser.fill("Search settings", "slow request");
        browser.awaitText("Seconds after which a running statement is logged as slow");
        browser.press("Edit " + name);
        assertThat(browser.find("dialog").getText()).contains("is logged as slow");
        assertThat(browser.fragment()).isEqualTo("#/admin/settings?show=all&search=slow+request");
        browser.fill("Value", "-1");
        browser.press("Save");
        browser.awaitText(name + " takes an integer from 0, not -1");
        browser.fill("Value", "1234");
        browser.press("Save");

        browser.find("td .badge.accent");
        assertThat(browser.find("tbody").getText()).contains("1234");
        assertThat(Json.write(site.execute("SHOW " + name).getFirst())).contains("1234");
        browser.assertAccessible();
        browser.press("Reset " + name);
        browser.press("Reset");

        browser.awaitGone("td .badge.accent");
        assertThat(Json.write(site.execute("SHOW " + name).getFirst())).contains(":60}");
    }

    @Test
    @Tag("long")
    void a_downloaded_backup_restores_its_database(ConsoleBrowser browser, Site site, @TempDir Path folder)
            throws Exception {
        browser.open(site, "/admin/backup");

        browser.press("Download");
        Path backup = browser.awaitDownload("admin-.*\\.backup");

        Path data = folder.resolve("data");
        Child.Ended restore = Child.run(folder, "restore", backup.toString(), "--data", data.toString());
        assertThat(restore.code()).as(restore.err()).isZero();
        assertThat(data.resolve("admin")).isNotEmptyDirectory();
        assertThat(data.resolve("demo")).doesNotExist();
    }

    @Test
    @Tag("long")
    void the_audit_log_pages_back_to_an_older_statement(ConsoleBrowser browser, Site shared) {
        Site site = shared.createDatabase("audited");
        String oldest = "EVICT FROM cars WHERE `<script>alert(1)</script>` = 1";
        site.execute(oldest);
        Site stranger = new Site(site.process(), site.url(), "wrong");
        for (int i = 0; i < 50; i++) {
            assertThat(status(stranger, "api/v5/keys")).isEqualTo(401);
        }
        browser.open(site, "/admin/audit");
        browser.awaitText("invalid API key");
        assertThat(browser.findAll("tbody tr")).hasSize(50);

        browser.press("Older");
        browser.press("Details of statement.evict");

        assertThat(browser.find("dialog").getText()).contains(oldest, "operator", "127.0.0.1");
        browser.assertAccessible();
    }

    @Test
    @Tag("long")
    void the_plots_show_the_statements_of_their_database(ConsoleBrowser browser, Site site) {
        browser.open(site, "/admin");
        browser.find("canvas");

        browser.await("a throughput and a latency", () -> {
            site.execute("INSERT INTO load DOCUMENTS ({})");
            return legend(browser, "Throughput").matches("(?s).*Commits\n(?!0\n)\\d.*")
                    && legend(browser, "Latency").matches("(?s)Median\n\\d.*");
        });

        assertThat(legend(browser, "Devices")).isEqualTo("Connected\n0");
        assertThat(legend(browser, "Lag")).isEqualTo("Commits behind\n0");
        browser.assertAccessible();
        browser.screenshot("admin-monitoring");
        browser.resize(390, 800);
        browser.await(
                "a page that does not scroll sideways",
                () -> browser.script("return [...document.querySelectorAll('html, .page-scroller')]"
                        + ".every((box) => box.scrollWidth <= box.clientWidth)"));
    }

    private static String legend(ConsoleBrowser browser, String plot) {
        return browser.find("[aria-label='" + plot + "'] ul").getText();
    }

    @Test
    @Tag("long")
    void rates_and_percentiles_come_from_the_difference_of_two_scrapes(ConsoleBrowser browser, Site site) {
        browser.open(site, "/none");

        Object figures = browser.script("""
                const { latency, parseScrape, rate } = await load('admin/metrics.js');
                const bucket = (route, le, count) => `http_request_duration_seconds_bucket{database="a",route="${route}",le="${le}"} ${count}`;
                const scrape = (time, commits, fast, all) => parseScrape([
                  `commits_total{database="a"} ${commits}`, `commits_total{database="b"} ${time}`,
                  bucket('/execute', '0.01', fast), bucket('/execute', '0.11', all), bucket('/execute', '+Inf', all),
                  bucket('/api/v5/store/observe', '+Inf', time),
                ].map((line) => `ibid_server_${line}`).join('\\n'), 'a', time);
                const [first, second] = [scrape(10, 5, 7, 7), scrape(12, 25, 87, 107)];
                return [rate('commits_total', first, second), rate('commits_total', second, scrape(14, 0, 0, 0)),
                  Math.round(latency(0.4, first, second)), Math.round(latency(0.9, first, second)), latency(0.5, second, second)].map(String);
                """);

        assertThat(figures).isEqualTo(List.of("10", "null", "5", "60", "null"));
    }

    @Test
    void a_read_only_key_can_change_nothing(ConsoleBrowser browser, Site shared) {
        Site site = shared.createDatabase("read-only");
        site.execute("CREATE INDEX by_color ON cars (color)");
        browser.open(site.withNewKey("viewer", "read"), "/admin/indexes");
        browser.awaitText("by_color");
        assertThat(browser.text()).contains("Read-only");
        assertThat(browser.findAll("main button")).isEmpty();
        for (String page :
                List.of("Audit log", "Backup", "Databases", "Settings", "API keys", "Permissions", "Revocations")) {
            browser.press(page);
            browser.awaitText("This key has no access");
            assertThat(browser.findAll("main button")).isEmpty();
        }
        browser.assertAccessible();

        Object outcomes = browser.script("""
                const { execute, request } = await load('api.js');
                const outcomes = await Promise.allSettled([
                  ...['INSERT INTO cars DOCUMENTS ({})', 'DROP INDEX by_color ON cars', 'ALTER SYSTEM SET dql_strict_mode = true'].map((each) => execute(each)),
                  request('api/v5/keys', { body: { name: 'mine', role: 'admin' } }),
                  request('api/v5/keys/viewer', { method: 'DELETE' }),
                  request('api/v5/auth/revocations', { body: { filter: 'true' } }),
                  request('api/v5/databases/read-only', { method: 'DELETE' }),
                ]);
                return outcomes.map(({ status }) => status);
                """);

        assertThat(outcomes).isEqualTo(Collections.nCopies(7, "rejected"));
        assertThat(site.execute("SELECT * FROM cars")).isEmpty();
        browser.press("Indexes");
        browser.awaitText("by_color"); // still there, and still signed in
    }

    private static String get(Site site, String path) {
        return Json.write(site.call("GET", path, ""));
    }

    private static int status(Site site, String path) {
        return site.send(site.request(path)).statusCode();
    }
}
