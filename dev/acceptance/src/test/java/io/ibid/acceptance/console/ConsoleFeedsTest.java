package io.ibid.acceptance.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@InBrowser
@Tag("long")
class ConsoleFeedsTest {
    @Test
    void an_admin_repairs_a_failing_feed(ConsoleBrowser browser, Site site) throws IOException {
        HttpServer webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        webhook.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(exchange.getRequestURI().getPath().equals("/right") ? 204 : 500, -1);
            }
        });
        webhook.start();
        try {
            String url = "http://127.0.0.1:" + webhook.getAddress().getPort();
            site.execute("INSERT INTO cars DOCUMENTS ({'_id':1,'name':'a'})");
            browser.open(site, "/admin/feeds");
            browser.press("New feed");
            browser.fill("Name", "fleet");
            browser.fill("Collection", "cars");
            browser.fill("Condition", "name != '<b>bold</b>'");
            browser.press("Also send the existing documents");
            browser.fill("URL", url + "/wrong");
            browser.assertAccessible();
            browser.press("Create feed");
            String secret = browser.find("dialog pre").getText();
            browser.press("Done");
            browser.awaitNoText(secret);

            browser.awaitText("the webhook responded with HTTP status 500");
            assertThat(browser.find("tbody").getText()).contains("<b>bold</b>", "Failing", "1 event");
            site.execute("INSERT INTO cars DOCUMENTS ({'_id':2,'name':'b'})");
            browser.press("Skip this event");
            browser.press("Skip event");
            browser.awaitText("at event 2");

            browser.press("Allowed hosts");
            browser.fill("Hosts", "127.0.0.1");
            browser.press("Save hosts");
            browser.awaitText("only to 127.0.0.1");

            browser.press("Change the sink of fleet");
            browser.fill("URL", url + "/right");
            browser.press("Save sink");
            browser.awaitText("Streaming");
            browser.awaitNoText("1 event");

            browser.press("Delete fleet");
            browser.press("Delete feed");
            browser.awaitText("No feeds yet");
        } finally {
            webhook.stop(0);
        }
    }
}
