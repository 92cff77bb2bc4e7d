package io.ibid.acceptance.console;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@InBrowser
@Tag("long")
class ConsoleClusterTest {
    private static final String STATUS = """
            {"id": "c1", "kafka": {"brokers": "kafka:9092", "error": null}, "objectStore": null, "warnings": ["one broker is one copy"],
             "servers": [
               {"name": "<b>north</b>", "address": "a:1", "url": "http://a:4080", "version": "0.1.0", "self": true, "leads": ["demo"], "error": null},
               {"name": "south", "address": "b:1", "url": "http://b:4080", "version": "0.1.0", "self": false, "leads": [], "error": "no response"}],
             "databases": [
               {"id": "demo", "leader": "a:1", "replicas": [
                 {"server": "b:1", "role": "catching-up", "lag": 1200, "error": null}, {"server": "a:1", "role": "leader", "lag": 0, "error": null}]},
               {"id": "shop", "leader": null, "replicas": [{"server": "a:1", "role": "failed", "lag": 1, "error": "the disk is full"}]}]}
            """;

    /** Makes the page get this response from a path, in place of the server's. */
    private static void respond(ConsoleBrowser browser, String path, int status, String json) {
        browser.script("""
                const [path, status, json] = arguments;
                const real = window.fetch;
                window.fetch = async (url, options) =>
                  url === path ? new Response(json, { status, headers: { 'Content-Type': 'application/json' } }) : real(url, options);
                """, path, status, json);
    }

    @Test
    void the_page_shows_servers_leaders_and_lag_or_how_to_form_a_cluster(ConsoleBrowser browser, Site site) {
        browser.open(site, "/admin/cluster");
        browser.awaitText("This server is not in a cluster");

        respond(browser, "api/v5/cluster", 200, STATUS);
        browser.awaitText("No leader for shop");
        assertThat(browser.text())
                .contains(
                        "<b>north</b>",
                        "Unreachable",
                        "Catching up",
                        "1,200 records",
                        "the disk is full",
                        "one broker is one copy");
        browser.assertAccessible();
        browser.screenshot("cluster");
    }

    @Test
    void a_write_with_an_unknown_outcome_is_reported_as_such(ConsoleBrowser browser, Site site) {
        browser.open(site, "/admin/databases");
        browser.press("New database");
        respond(
                browser,
                "api/v5/databases",
                504,
                "{\"error\": {\"code\": \"cluster/outcome-unknown\", \"description\": \"lost\"}}");
        browser.fill("Id", "unsure");
        browser.press("Create database");
        browser.awaitText("This may or may not have taken effect");
    }
}
