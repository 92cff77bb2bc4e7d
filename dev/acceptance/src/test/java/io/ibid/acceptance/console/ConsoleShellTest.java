package io.ibid.acceptance.console;

import static io.ibid.acceptance.console.ConsoleBrowser.HOSTILE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WindowType;

/** Signing in, the bars, the policy, and the modules that all views share. */
@InBrowser
class ConsoleShellTest {
    /** A page that sends no requests of its own. */
    private static final String NO_VIEW = "/none";

    @Test
    void a_typed_key_is_kept_until_signing_out(ConsoleBrowser browser, Site site) {
        browser.open(site.url() + "#/admin/keys");
        browser.fill("API key", "not the key" + Keys.ENTER);
        browser.awaitText("invalid API key");
        browser.assertAccessible();

        browser.fill("API key", site.key() + Keys.ENTER);
        browser.awaitText("The operator key is not listed");
        assertThat(browser.script("return localStorage.length")).isEqualTo(0L);
        browser.driver().navigate().refresh();
        browser.press("Signed in as operator");
        browser.press("Sign out");

        browser.awaitText("Sign in to Ibid");
        assertThat(browser.script("return sessionStorage.length")).isEqualTo(0L);
    }

    @Test
    void signing_out_leaves_no_secret_in_any_tab(ConsoleBrowser browser, Site site) {
        browser.open(site, "/query?q=SELECT+'secret'+AS+s");
        browser.press("Run");
        browser.find(".query-history-entry");
        String first = browser.driver().getWindowHandle();
        browser.driver().switchTo().newWindow(WindowType.TAB);
        try {
            browser.open(site, NO_VIEW);
            browser.press("Signed in as operator");
            browser.press("Sign out");
            browser.awaitText("Sign in to Ibid");
        } finally {
            browser.driver().close();
            browser.driver().switchTo().window(first);
        }

        browser.awaitText("Sign in to Ibid");
        assertThat(browser.script("return location.href + JSON.stringify([localStorage, sessionStorage])"))
                .asString()
                .doesNotContain("secret", site.key());
        browser.fill("API key", site.key() + Keys.ENTER);
        browser.press("Query");
        browser.awaitText("Statements that you run are kept here");
    }

    @Test
    @Tag("long")
    void a_revoked_key_leads_back_to_signing_in(ConsoleBrowser browser, Site site) {
        browser.open(site.withNewKey("leaving", "read"), NO_VIEW);

        site.call("DELETE", "api/v5/keys/leaving", "");
        browser.press("Admin");

        browser.awaitText("Sign in to Ibid");
        browser.awaitText("invalid API key");
    }

    @Test
    @Tag("long")
    void the_console_recovers_from_an_outage_of_its_proxy(ConsoleBrowser browser, Site site) throws IOException {
        try (PrefixProxy proxy = new PrefixProxy(site)) {
            String withoutSlash = proxy.site().link("/admin/indexes").replace("/#", "#");
            browser.open(withoutSlash);
            browser.awaitText("No indexes yet");
            assertThat(browser.driver().getCurrentUrl()).isEqualTo(proxy.site().url() + "#/admin/indexes");
            observeCounts(browser, "outage", 1);
            awaitCounts(browser, 1, 0);

            proxy.stop();
            browser.awaitText("The server cannot be reached");
            browser.press("API keys");
            browser.awaitText("Disconnected");
            site.execute("INSERT INTO outage DOCUMENTS ({'_id': 1})");
            site.withNewKey("made-meanwhile", "read");
            proxy.start();

            awaitCounts(browser, 1, 1);
            browser.awaitText("made-meanwhile");
            browser.awaitNoText("The server cannot be reached");

            browser.press("Database shell");
            browser.press("demo");
            browser.find("[aria-label='Database demo']");
            assertThat(browser.driver().getCurrentUrl()).endsWith("/ibid/demo/#/admin");
            assertThat(proxy.requested).noneMatch(url -> url.contains(site.key()));
            assertThat(site.process().log()).doesNotContain(site.key());
            browser.leavePage();
        }
    }

    @Test
    @Tag("long")
    void a_view_that_is_first_opened_during_an_outage_appears_after_it(ConsoleBrowser browser, Site site)
            throws IOException {
        try (PrefixProxy proxy = new PrefixProxy(site)) {
            browser.open(proxy.site(), NO_VIEW);
            proxy.stop();
            browser.press("Connect");
            browser.awaitText("Disconnected");

            proxy.start();

            browser.awaitText("Connect an app");
            browser.leavePage();
        }
    }

    @Test
    @Tag("long")
    void more_live_queries_than_connections_all_follow_a_commit(ConsoleBrowser browser, Site site) {
        browser.open(site, NO_VIEW);
        observeCounts(browser, "crowded", 8);
        awaitCounts(browser, 8, 0);

        browser.script("""
                const { execute } = await load('api.js');
                await execute("INSERT INTO crowded DOCUMENTS ({'_id': 1})");
                """);

        awaitCounts(browser, 8, 1);
        assertThat(browser.script("return (await navigator.locks.query()).held.length"))
                .isEqualTo(4L);
    }

    private static void observeCounts(ConsoleBrowser browser, String collection, int queries) {
        browser.script("""
                const { observe } = await load('live.js');
                window.counts = [];
                for (let i = 0; i < arguments[1]; i++) {
                  const onResult = ({ items }) => (counts[i] = items[0].n);
                  observe(`SELECT COUNT(*) AS n FROM ${arguments[0]}`, {}, { onResult, onError: () => {} });
                }
                """, collection, queries);
    }

    private static void awaitCounts(ConsoleBrowser browser, int queries, long count) {
        List<Long> expected = Collections.nCopies(queries, count);
        browser.await("the counts " + expected, () -> expected.equals(browser.script("return counts")));
    }

    @Test
    void numbers_travel_through_the_page_unchanged(ConsoleBrowser browser, Site site) {
        String numbers =
                "[1,1.0,-0.0,1.5,1e300,1e20,9007199254740993,-9223372036854775808,\"1.0\",{\"__proto__\":2.0}]";
        browser.open(site, NO_VIEW);

        browser.script("""
                const { execute } = await load('api.js');
                const { parse } = await load('json.js');
                const { items } = await execute('SELECT :numbers AS numbers', { numbers: parse(arguments[0]) });
                await execute('INSERT INTO samples DOCUMENTS (:document)', { document: items[0] });
                """, numbers);

        assertThat(Json.write(site.execute("SELECT numbers FROM samples").getFirst()))
                .isEqualTo(Json.write(Json.parse("{\"numbers\":" + numbers + "}")));
    }

    @Test
    void the_policy_blocks_markup_inline_code_and_other_origins(ConsoleBrowser browser, Site site) {
        browser.open(site, NO_VIEW);

        Object blocked = browser.script("""
                const directives = new Set();
                addEventListener('securitypolicyviolation', (event) => directives.add(event.effectiveDirective));
                const attempts = [
                  () => (document.body.innerHTML = arguments[0]),
                  () => document.body.setAttribute('style', 'color: red'),
                  () => document.head.append(Object.assign(document.createElement('style'), { textContent: 'p {}' })),
                  () => import('data:text/javascript,'),
                  () => fetch(`http://localhost:${location.port}/health`),
                ];
                await Promise.allSettled(attempts.map(async (attempt) => attempt()));
                while (directives.size < attempts.length) await new Promise((resolve) => setTimeout(resolve, 20));
                return [...directives].sort();
                """, HOSTILE);

        assertThat(blocked)
                .isEqualTo(List.of(
                        "connect-src",
                        "require-trusted-types-for",
                        "script-src-elem",
                        "style-src-attr",
                        "style-src-elem"));
        assertThat(browser.takeErrors())
                .as("what would fail any other test")
                .anyMatch(error -> error.contains("Content Security Policy"));
    }

    @Test
    @Tag("long")
    void the_keyboard_alone_operates_the_shell(ConsoleBrowser browser, Site site) {
        browser.open(site, "/admin/databases");
        browser.awaitText("Available");

        browser.type(Keys.TAB);
        assertThat(focused(browser)).isEqualTo("Skip to the content");
        browser.type(Keys.TAB, Keys.TAB, Keys.ENTER);
        browser.find("[role=menuitem]:focus");
        browser.type(Keys.ARROW_UP);
        assertThat(focused(browser)).isEqualTo("Manage databases");
        browser.type(Keys.ESCAPE);
        assertThat(focused(browser)).isEqualTo("shell");

        browser.find(".page-header button").sendKeys(Keys.ENTER);
        browser.find("dialog input:focus");
        browser.type(Keys.ESCAPE);
        browser.awaitGone("dialog");
        assertThat(focused(browser)).isEqualTo("New database");
    }

    private static Object focused(ConsoleBrowser browser) {
        return browser.script("return document.activeElement.textContent.trim()");
    }

    @Test
    @Tag("long")
    void the_chosen_theme_survives_a_reload(ConsoleBrowser browser, Site site) {
        browser.open(site, NO_VIEW);
        browser.awaitText("There is no such page");

        browser.press("Use the dark theme");
        browser.driver().navigate().refresh();

        browser.find("html[data-theme=dark]");
        assertThat(browser.find("body").getCssValue("background-color")).isEqualTo("rgba(20, 21, 24, 1)");
    }
}
